using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MySqlHa.Transport;

/// <summary>
/// What a proxy shows to a mysqld for a client whose own certificate it has verified. It has the client's subject, so
/// <c>REQUIRE X509</c> and <c>REQUIRE SUBJECT</c> decide as they would without the proxy. Its key never leaves the process.
/// </summary>
public static class StandInCertificate
{
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    /// <summary>The clocks of nodes may differ.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromDays(1);

    public static X509Certificate2 Mint(RingKey key, X500DistinguishedName subject, DateTimeOffset now)
    {
        using var own = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject, own, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ClientUse)], false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(key.Authority, true, false));
        using var issued = key.Issue(request, now - Margin, now + Margin);
        return issued.CopyWithPrivateKey(own);
    }
}
