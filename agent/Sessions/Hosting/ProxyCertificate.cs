using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MySqlHa.Sessions;

/// <summary>The certificate that the proxy shows to clients.</summary>
internal static class ProxyCertificate
{
    /// <param name="pem">The certificate, its chain and its private key.</param>
    public static SslStreamCertificateContext Of(string pem)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(pem);
        return SslStreamCertificateContext.Create(X509Certificate2.CreateFromPem(pem, pem), chain, offline: true);
    }

    /// <summary>Some drivers send a password only over TLS, even to their own machine, and do not verify the certificate.</summary>
    public static SslStreamCertificateContext SelfSigned()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, now) = (new CertificateRequest("CN=mysqlha proxy", key, HashAlgorithmName.SHA256), DateTimeOffset.UtcNow);
        return SslStreamCertificateContext.Create(request.CreateSelfSigned(now.AddDays(-1), now.AddYears(10)), null, offline: true);
    }
}
