using MySqlHa.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

public sealed class AuthorityBundleTests
{
    [Theory]
    [InlineData("5ad8a5d6.0", null, null, "/dev/null")]
    [InlineData("5ad8a5d6.0", "/etc/ssl/certs/ca-certificates.crt", "/etc/ssl/certs", "/dev/null")]
    [InlineData("5ad8a5d6.0", "/opt/company.pem", null, "/opt/company.pem")]
    [InlineData("5ad8a5d6.0", null, "/opt/company", null)]
    [InlineData("ca-bundle.crt", null, null, null)]
    public void The_bundle_is_skipped_only_if_mysqld_finds_the_same_authorities_without_it(
        string inDirectory, string? file, string? directory, string? expected)
    {
        using var certificates = new TemporaryDirectory();
        File.WriteAllText(certificates.File(inDirectory), "");
        var environment = new Dictionary<string, string?> { ["SSL_CERT_FILE"] = file, ["SSL_CERT_DIR"] = directory }
            .Where(variable => variable.Value is not null).ToDictionary(variable => variable.Key, variable => variable.Value!);

        AuthorityBundle.Skip(environment, [certificates.File("missing"), certificates.Path]);

        Assert.Equal(expected, environment.GetValueOrDefault("SSL_CERT_FILE"));
    }
}
