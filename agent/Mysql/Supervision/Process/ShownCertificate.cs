using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MySqlHa.Supervision;

/// <summary>The certificate files that the agent writes and mysqld shows to clients.</summary>
/// <param name="CertificateFile">Absolute; certificate and private key, in one file, so that the two never differ.</param>
/// <param name="AuthorityFile">Absolute; the CAs against which mysqld verifies its own and clients' certificates.</param>
public sealed record ShownCertificate(string CertificateFile, string AuthorityFile)
{
    private const string Authority = "ca.pem";
    private const string Key = "server-key.pem";

    // Part of the CA name in certificates that mysqld or the older mysql_ssl_rsa_setup generate if there is no other.
    private const string MadeByMysql = "_Auto_Generated_CA_Certificate";

    /// <summary>The file in the data directory that mysqld uses unless another one is configured.</summary>
    public const string Usual = "server-cert.pem";

    /// <summary>An agent reads the file every second, and parsing a certificate is costly.</summary>
    private static ParsedFile _lastAuthority = new("", "");

    /// <summary>
    /// Whether somebody else gave this mysqld its certificate: by its settings, or by files in the data directory that MySQL did not make.
    /// </summary>
    public static bool IsOwners(MysqldOptions options) =>
        options.Settings.Keys.Any(MysqldSettings.NamesCertificate) || IsOwners(options.DataDirectory);

    private static bool IsOwners(string directory)
    {
        // mysqld takes all three or none.
        if (!File.Exists(Path.Combine(directory, Key)) || !File.Exists(Path.Combine(directory, Authority)))
        {
            return false;
        }

        using var certificate = Parse(TextOf(Path.Combine(directory, Usual))).FirstOrDefault();
        return certificate is not null && !certificate.Issuer.Contains(MadeByMysql, StringComparison.Ordinal);
    }

    /// <summary>
    /// Returns the CA that verifies clients of accounts with <c>REQUIRE X509</c>: the one in the settings, otherwise the one in the data
    /// directory. As PEM; empty: none.
    /// </summary>
    public static string AuthorityOfClients(MysqldOptions options)
    {
        var text = TextOf(Path.Combine(options.DataDirectory, MysqldSettings.AuthorityIn(options) ?? Authority));
        var last = _lastAuthority;
        if (last.Text != text)
        {
            last = new ParsedFile(text, string.Concat(Parse(text).Select(certificate => certificate.ExportCertificatePem() + "\n")));
            _lastAuthority = last;
        }

        return last.Certificates;
    }

    /// <summary>Empty if the file is missing or unreadable; mysqld reports such problems itself.</summary>
    private static string TextOf(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>Empty if the text is damaged.</summary>
    private static X509Certificate2Collection Parse(string text)
    {
        var found = new X509Certificate2Collection();
        try
        {
            found.ImportFromPem(text);
        }
        catch (CryptographicException)
        {
            found.Clear();
        }

        return found;
    }

    private sealed record ParsedFile(string Text, string Certificates);
}
