using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Sessions;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>Both sides of TLS for the logins that the forwarding ports check. Thread-safe.</summary>
internal sealed class RelayTls(NodeCertificate certificate)
{
    private volatile Tuple<string, SslStreamCertificateContext>? _shown;
    private volatile Tuple<string, X509Certificate2Collection>? _ofClients;

    /// <summary>Shows what this node's mysqld shows, and trusts the same authorities.</summary>
    public SslServerAuthenticationOptions ForClient()
    {
        var pem = certificate.Shown ?? throw new AuthenticationException("the node's certificate is not known yet");
        var shown = _shown is { } known && known.Item1 == pem ? known : _shown = new(pem, ProxyCertificate.Of(pem));
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(AuthoritiesOfClients());
        return new SslServerAuthenticationOptions { ServerCertificateContext = shown.Item2, CertificateChainPolicy = policy };
    }

    /// <param name="access">Says how that server is verified.</param>
    /// <param name="client">The client's verified certificate. A link's source would not accept a stand-in for it.</param>
    public SslClientAuthenticationOptions ForServer(RouteTarget target, ServerAccess access, X509Certificate2? client)
    {
        var options = target.IsSource()
            ? new SslClientAuthenticationOptions { TargetHost = target.Name }
            : Authorities.Verifying($"{target.Node.Hex}.mysqlha", _ => false);
        options.RemoteCertificateValidationCallback = access.Trust ?? ((_, shown, _, _) => shown is not null);

        // A resumed session would bring along the certificate of another client.
        options.AllowTlsResume = false;
        if (client is not null && !target.IsSource())
        {
            var standIn = StandInCertificate.Mint(certificate.Keys.First, client.SubjectName, DateTimeOffset.UtcNow);
            options.ClientCertificateContext = SslStreamCertificateContext.Create(standIn, null, offline: true);
        }

        return options;
    }

    private X509Certificate2Collection AuthoritiesOfClients()
    {
        var pem = File.ReadAllText(certificate.Files.AuthorityFile);
        if (_ofClients is { } known && known.Item1 == pem)
        {
            return known.Item2;
        }

        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(pem);
        _ofClients = new(pem, authorities);
        return authorities;
    }
}
