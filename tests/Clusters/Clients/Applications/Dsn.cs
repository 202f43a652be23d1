using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>Passes the output of <c>mysqlha dsn</c> to programs.</summary>
internal static class Dsn
{
    /// <summary>Sets the variable <c>DSN</c>, with the application's password. It verifies only with <c>--write-ca</c>.</summary>
    public static async Task SetDsnAsync(this Terminal terminal, SandboxCluster cluster, string driver, params string[] more)
    {
        var client = cluster.Client!;
        (terminal["MYSQL_PWD"], terminal["ASKED"]) = (client.Password, "SHOW STATUS LIKE 'Ssl_cipher'");
        more = more.Contains("--write-ca") ? more : [.. more, "--unverified"];
        var (exit, printed, errors) = await MysqlhaProgram.RunAsync(["dsn", "--driver", driver, "--user", client.User, .. more]);
        Assert.True(exit == 0, errors);
        // MySQL's client would prompt for the password; without the option it reads the environment.
        terminal["DSN"] = printed.Trim().Replace(" --password", "", StringComparison.Ordinal)
            .Replace("PASSWORD", client.Password, StringComparison.Ordinal)
            .Replace($"\"{client.Password}\":", "\"PASSWORD\":", StringComparison.Ordinal) // Django's key
            .Replace($"DB_{client.Password}", "DB_PASSWORD", StringComparison.Ordinal); // WordPress' constant
    }

    /// <summary>The options with which <c>dsn</c> prints this port of the leader: 6446, or its default 6450.</summary>
    public static string[] OptionsFor(int port) => port == 6450 ? [] : ["--read-write"];

    public static string AnotherAuthority()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=another", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        return certificate.ExportCertificatePem();
    }
}
