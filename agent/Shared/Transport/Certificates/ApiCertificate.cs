using System.Security.Cryptography.X509Certificates;

namespace MySqlHa.Transport;

/// <summary>
/// The certificate of a node's API. The ring's certificate authority issues it at each start, and its private key is never on disk. It
/// names no node, so it gives no access to the ring.
/// </summary>
public static class ApiCertificate
{
    /// <summary>A client that requests this server name (SNI) gets this certificate, even if the node has another one.</summary>
    public const string ServerName = "api.mysqlha-ring";

    public const string Subject = "mysqlha api";

    /// <param name="hosts">Names and IP addresses by which clients reach the node.</param>
    public static X509Certificate2 Mint(RingKey key, IEnumerable<string> hosts)
    {
        var now = DateTimeOffset.UtcNow;
        return HostCertificate.Mint(key, Subject, hosts, now.AddDays(-1), now.AddYears(10));
    }
}
