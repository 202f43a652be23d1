using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MySqlHa.Sessions;

/// <summary>The certificate that the proxy shows to clients.</summary>
public static class ProxyCertificate
{
    /// <param name="pem">The certificate, its chain and its private key.</param>
    public static SslStreamCertificateContext Of(string pem)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(pem);
        var certificate = X509Certificate2.CreateFromPem(pem, pem);
        return SslStreamCertificateContext.Create(certificate, chain, offline: true);
    }

    /// <summary>Some drivers send a password only over TLS, even to their own machine, and do not verify the certificate.</summary>
    public static SslStreamCertificateContext SelfSigned()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=mysqlha proxy", key, HashAlgorithmName.SHA256);
        var now = DateTimeOffset.UtcNow;
        var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(10));
        return SslStreamCertificateContext.Create(certificate, null, offline: true);
    }
}
