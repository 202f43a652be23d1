using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Model;

namespace MySqlHa.Transport;

/// <summary>How agents and commands verify the servers of members before they send a password.</summary>
public static class MemberTrust
{
    /// <summary>A longer chain would burden each report.</summary>
    private const int LongestChain = 16_000;

    /// <summary>Accepts a mysqld's certificate of the cluster, and the owner's certificates that these members have named.</summary>
    /// <param name="authority">The cluster's certificate authorities, as PEM.</param>
    /// <param name="members">Those that the connection may reach, as a verified agent has described them.</param>
    public static RemoteCertificateValidationCallback Of(string authority, params IReadOnlyList<MemberView> members)
    {
        if (members.Any(member => member is { Certificate: MemberView.OfOwner, Identity: null }))
        {
            return (_, shown, _, _) => shown is not null; // 0.6.0 does not tell which certificate that is
        }

        var identities = members.Select(member => member.Identity).OfType<ServerIdentity>().ToList();
        var authorities = new Authorities(authority + string.Concat(identities.Where(i => i.Sha256.Length == 0).Select(i => i.Authority)));
        return (_, shown, _, _) => shown is X509Certificate2 certificate
            && (identities.Exists(i => i.Sha256 == certificate.GetCertHashString(HashAlgorithmName.SHA256))
                || authorities.Issued(certificate, MysqldCertificate.Subject));
    }

    /// <summary>Describes a certificate of the cluster.</summary>
    public static ServerIdentity OfCluster(string pem, RingKeys keys, string address)
    {
        var identity = OfOwner(pem + keys.AuthorityPem, address);
        return identity with { Sha256 = "", Authority = keys.All.Length > 1 ? keys.AuthorityPem : "" };
    }

    /// <summary>Describes a certificate of the owner.</summary>
    /// <param name="pem">The server's certificate first, and then any others. Private keys in it are ignored.</param>
    public static ServerIdentity OfOwner(string pem, string address)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(pem);
        var shown = all[0];
        using var chain = new X509Chain { ChainPolicy = Authorities.Policy() };
        _ = chain.ChainPolicy.ApplicationPolicy.Add(new Oid(HostCertificate.ServerUse));
        chain.ChainPolicy.CustomTrustStore.AddRange(all);
        X509Certificate2[] path = chain.Build(shown) ? [.. chain.ChainElements.Select(element => element.Certificate)] : [];
        var authority = string.Concat(path.Skip(path.Length > 1 ? 1 : 0).Select(issuer => issuer.ExportCertificatePem() + "\n"));
        return new ServerIdentity
        {
            Sha256 = shown.GetCertHashString(HashAlgorithmName.SHA256),
            Authority = authority.Length <= LongestChain ? authority : "",
            NamesAddress = shown.MatchesHostname(address, allowCommonName: false),
            From = path.Append(shown).Max(certificate => certificate.NotBefore.ToUniversalTime()),
            Until = path.Append(shown).Min(certificate => certificate.NotAfter.ToUniversalTime()),
        };
    }
}
