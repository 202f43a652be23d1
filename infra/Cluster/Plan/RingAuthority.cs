using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MySqlHa.Infra.Plan;

/// <summary>The public part of the ring key: the CA certificate that clients use to verify the servers.</summary>
internal static class RingAuthority
{
    private const string FirstLine = "MYSQLHA-RING-KEY-1";

    /// <summary>Zero-based index among the key's non-empty lines.</summary>
    private const int LineOfCertificate = 4;

    /// <summary>
    /// Returns each key's certificate as PEM, and never anything else. Empty if none is found, as with a key of a later release.
    /// </summary>
    /// <param name="keys">The file of the ring's keys.</param>
    public static string Of(string keys)
    {
        var lines = keys.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return string.Concat(lines.Index().Where(line => line.Item == FirstLine && line.Index + LineOfCertificate < lines.Length)
            .Select(line => Pem(lines[line.Index + LineOfCertificate])));
    }

    private static string Pem(string line)
    {
        try
        {
            using var certificate = X509CertificateLoader.LoadCertificate(Convert.FromBase64String(line));
            return certificate.ExportCertificatePem() + "\n";
        }
        catch (Exception e) when (e is FormatException or CryptographicException)
        {
            return "";
        }
    }
}
