using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace MySqlHa.Model;

/// <summary>Verifies a server outside of the cluster.</summary>
public static class SourceTrust
{
    private static readonly ConcurrentDictionary<(string Host, string Authority), RemoteCertificateValidationCallback> Known = [];

    /// <summary>Equal arguments give the same callback, so that callers can tell whether their connections are still right.</summary>
    /// <param name="host">It has to be in the certificate, unless it is an address.</param>
    /// <param name="authority">The trusted certificates, as PEM.</param>
    public static RemoteCertificateValidationCallback Of(string host, string authority) =>
        Known.GetOrAdd((host, authority), key => Verifying(key.Host, key.Authority));

    private static RemoteCertificateValidationCallback Verifying(string host, string authority)
    {
        var roots = new X509Certificate2Collection();
        roots.ImportFromPem(authority);
        return (_, shown, chain, errors) =>
        {
            chain!.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
            chain.ChainPolicy.CustomTrustStore.AddRange(roots);
            var hasName = IPAddress.IsValid(host) || !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch);
            return hasName && shown is X509Certificate2 certificate && chain.Build(certificate);
        };
    }
}
