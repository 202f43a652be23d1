using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MySqlHa.Transport;

/// <summary>
/// Issues certificates for servers that clients know by name or address, with the ring's certificate authority. Their subject is not the id
/// of a node, so they give no access to the ring. The certificates that nodes use on the ring have no host names, so no client accepts them
/// for a server.
/// </summary>
internal static class HostCertificate
{
    public const string ServerUse = "1.3.6.1.5.5.7.3.1";

    /// <param name="hosts">Names and IP addresses. Anything else is left out.</param>
    public static X509Certificate2 Mint(RingKey key, string subject, IEnumerable<string> hosts, DateTimeOffset from, DateTimeOffset until)
    {
        using var own = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={subject}", own, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerUse)], false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(key.Authority, true, false));
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in Plain(hosts))
        {
            if (IPAddress.TryParse(host, out var ip))
            {
                names.AddIpAddress(ip);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        request.CertificateExtensions.Add(names.Build());
        using var issued = key.Issue(request, from, until);
        return issued.CopyWithPrivateKey(own);
    }

    /// <summary>Returns each host once, in the form that certificates use.</summary>
    public static IEnumerable<string> Plain(IEnumerable<string> hosts) => hosts.Select(Plain).OfType<string>().Distinct();

    /// <summary>Returns the hosts of a certificate, in the form of <see cref="Plain(IEnumerable{string})"/>.</summary>
    public static IEnumerable<string> NamesOf(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(names => names.EnumerateIPAddresses().Select(ip => ip.ToString()).Concat(names.EnumerateDnsNames()));

    /// <summary>Returns null if this is neither a host name nor an address.</summary>
    private static string? Plain(string host) => IPAddress.TryParse(host, out var ip) ? ip.ToString()
        : Uri.CheckHostName(host) == UriHostNameType.Dns && host.All(char.IsAscii) ? host.TrimEnd('.').ToLowerInvariant() : null;
}
