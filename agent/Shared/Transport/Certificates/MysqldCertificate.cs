using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MySqlHa.Transport;

/// <summary>
/// The certificate of a node's mysqld, issued by the ring's certificate authority. It is valid for the names of all members, because a
/// client that connects to one node's proxy may reach another node's server.
/// </summary>
public sealed class MysqldCertificate
{
    /// <summary>No other certificate of the ring has this subject, so a client with the ring key never takes a mysqld for an API.</summary>
    public const string Subject = "mysqlha mysqld";

    // Clients check the dates, and clocks differ. The total is below the 825 days that some systems allow for a server's certificate.
    private static readonly TimeSpan Before = TimeSpan.FromDays(90);
    private static readonly TimeSpan After = TimeSpan.FromDays(700);

    private readonly X509Certificate2 _certificate;
    private readonly HashSet<string> _names;

    /// <summary>The key that was last verified as the issuer. An agent asks every second, and verifying a signature is costly.</summary>
    private RingKey? _issuer;

    private MysqldCertificate(X509Certificate2 certificate, string pem)
    {
        _certificate = certificate;
        Pem = pem;
        _names = [.. HostCertificate.NamesOf(certificate)];
    }

    /// <summary>The certificate and its private key, which mysqld reads from one file. Secret.</summary>
    public string Pem { get; }

    public static MysqldCertificate Mint(RingKey key, IEnumerable<string> hosts, DateTimeOffset now)
    {
        using var made = HostCertificate.Mint(key, Subject, hosts, now - Before, now + After);
        using var own = made.GetECDsaPrivateKey()!;
        return Parse($"{made.ExportCertificatePem()}\n{own.ExportPkcs8PrivateKeyPem()}\n")!;
    }

    /// <summary>Reads the text of <see cref="Pem"/>; null: it is damaged, or something else.</summary>
    public static MysqldCertificate? Parse(string pem)
    {
        try
        {
            using var whole = X509Certificate2.CreateFromPem(pem, pem); // this checks that key and certificate belong together
            return whole.GetNameInfo(X509NameType.SimpleName, forIssuer: false) == Subject
                ? new MysqldCertificate(X509CertificateLoader.LoadCertificate(whole.RawData), pem)
                : null;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns the ring key whose authority should issue the node's certificate. The present authority is kept for as long as the ring
    /// accepts its key, so that clients have the whole rotation to get the new authority's certificate.
    /// </summary>
    /// <param name="present">The present certificate; null: there is none yet.</param>
    public static RingKey IssuerFor(RingKeys keys, MysqldCertificate? present) =>
        (present is null ? null : keys.All.FirstOrDefault(present.IsFrom)) ?? keys.First;

    /// <summary>
    /// Whether the certificate can be kept: this authority issued it, it contains at least these hosts, and it does not expire soon. It is
    /// also replaced if the clock has jumped.
    /// </summary>
    public bool Serves(RingKey key, IEnumerable<string> hosts, DateTimeOffset now) =>
        IsFrom(key) && HostCertificate.Plain(hosts).All(_names.Contains)
        && now - _certificate.NotBefore > Before / 3 && _certificate.NotAfter - now > After / 2;

    private bool IsFrom(RingKey key)
    {
        var isIssuer = ReferenceEquals(key, _issuer) || key.Vouches(_certificate);
        if (isIssuer)
        {
            _issuer = key;
        }

        return isIssuer;
    }
}
