using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace MySqlHa.Transport;

/// <summary>The cluster's certificate authorities. Thread-safe.</summary>
public sealed partial class Authorities(string pem)
{
    // Each login would build the chain again.
    private readonly ConcurrentDictionary<string, bool> _issued = new();

    public string Pem => pem;

    public static SslClientAuthenticationOptions Verifying(string serverName, Func<X509Certificate2, bool> isTrusted) => new()
    {
        TargetHost = serverName,
        CertificateChainPolicy = Policy(),
        RemoteCertificateValidationCallback = (_, shown, _, _) =>
            shown is X509Certificate2 certificate && isTrusted(certificate),
    };

    /// <summary>Each certificate of these PEM texts once, and nothing else.</summary>
    public static string Joined(params IEnumerable<string?> texts) =>
        string.Concat(CertificatePattern().Matches(string.Concat(texts)).Select(match => match.Value + "\n").Distinct());

    public bool Issued(X509Certificate2 shown, string subject)
    {
        var key = shown.GetCertHashString(HashAlgorithmName.SHA256) + subject;
        if (_issued.ContainsKey(key))
        {
            return true;
        }

        using var chain = new X509Chain { ChainPolicy = Policy() };
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(pem);
        if (shown.GetNameInfo(X509NameType.SimpleName, forIssuer: false) != subject)
        {
            return false;
        }

        var isIssued = chain.Build(shown);
        if (isIssued)
        {
            _issued[key] = true;
        }

        return isIssued;
    }

    [GeneratedRegex("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")]
    private static partial Regex CertificatePattern();

    /// <summary>As between nodes, a wrong clock does not make a certificate invalid.</summary>
    internal static X509ChainPolicy Policy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
        VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid,
    };
}
