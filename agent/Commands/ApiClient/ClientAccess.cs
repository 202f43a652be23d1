using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Configuration;
using MySqlHa.Transport;

namespace MySqlHa.ApiClient;

/// <summary>
/// The credentials of a command, and how it verifies servers. The ring key is enough for both: the ring's token is derived from it, and it
/// verifies every node's own certificate. A token is never sent over a network without TLS, nor to a server that was not verified.
/// </summary>
public sealed class ClientAccess
{
    private readonly RingKeys? _key;
    private readonly X509Certificate2Collection? _authorities;
    private readonly bool _plain;

    public ClientAccess(RingKeys? key, string? token, X509Certificate2Collection? authorities, bool plain)
    {
        _key = key;
        _authorities = authorities;
        _plain = plain;
        Token = plain ? null : token ?? key?.First.ApiToken;
    }

    /// <summary>The token to send; null: there is none.</summary>
    public string? Token { get; }

    /// <summary>The CA certificate of the nodes' APIs and MySQL servers, as PEM; null: no ring key is available.</summary>
    public string? Authority => _key?.AuthorityPem;

    /// <summary>The certificates of <c>--ca</c>, as PEM; null: none.</summary>
    public string? NamedAuthorities => _authorities is null ? null : _authorities.ExportCertificatePems() + "\n";

    /// <summary>Whether the certificate of the last server was rejected.</summary>
    public bool CertificateRejected { get; private set; }

    /// <summary>
    /// Uses TLS if the server can be verified, or if a token would be sent over a network. Otherwise, and with --plain, uses plain HTTP.
    /// </summary>
    public Uri UrlOf(PeerAddress address, string path) => new($"{(UsesTls(address) ? "https" : "http")}://{address}/{path}");

    /// <summary>Whether nobody on the network can forge an answer from this address.</summary>
    public bool IsAuthentic(PeerAddress address) => UsesTls(address) || IsLoopback(address);

    private static bool IsLoopback(PeerAddress address) => IPAddress.TryParse(address.Host, out var ip) && IPAddress.IsLoopback(ip);

    private bool UsesTls(PeerAddress address) =>
        !_plain && (_key is not null || _authorities is not null || (Token is not null && !IsLoopback(address)));

    /// <summary>
    /// The server name to request in the TLS handshake, so that the node shows the certificate that the ring key can verify; null: the name
    /// in the address.
    /// </summary>
    public string? ServerName => VerifiesByRingKey ? ApiCertificate.ServerName : null;

    [MemberNotNullWhen(true, nameof(_key))]
    private bool VerifiesByRingKey => _key is not null && _authorities is null;

    public SslClientAuthenticationOptions Tls()
    {
        if (VerifiesByRingKey)
        {
            SystemCertificates.Ignore();
        }

        return new()
        {
            RemoteCertificateValidationCallback = (_, shown, sent, errors) =>
            {
                CertificateRejected = !IsTrusted(shown as X509Certificate2, sent, errors);
                return !CertificateRejected;
            },
        };
    }

    private bool IsTrusted(X509Certificate2? shown, X509Chain? sent, SslPolicyErrors errors)
    {
        if (shown is null)
        {
            return false;
        }

        if (VerifiesByRingKey)
        {
            return _key.Vouches(shown) && shown.GetNameInfo(X509NameType.SimpleName, forIssuer: false) != MysqldCertificate.Subject;
        }

        if (errors == SslPolicyErrors.None || _authorities is null || errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
        {
            return errors == SslPolicyErrors.None;
        }

        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(_authorities);
        foreach (var between in sent?.ChainElements.ToArray() ?? [])
        {
            _ = chain.ChainPolicy.ExtraStore.Add(between.Certificate);
        }

        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        return chain.Build(shown);
    }
}
