using System.Runtime.Versioning;
using MySqlHa.Configuration;
using MySqlHa.Linux;
using Xunit;

namespace MySqlHa.Tests.Units.Configuration;

[SupportedOSPlatform("linux")]
public sealed class StartChecksTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mysqlha-start-checks-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void A_node_with_a_local_address_a_key_and_a_mysqld_may_start() => Assert.Empty(StartChecks.Problems(Options()));

    [Fact]
    public void An_address_of_another_machine_is_refused()
    {
        // 192.0.2.0/24 is reserved for documentation, so no machine has these addresses.
        var problems = StartChecks.Problems(Options() with { Listen = "192.0.2.7", HttpListen = "192.0.2.8" });

        Assert.Equal(["listen", "http-listen"], problems.Select(p => p.Key));
        Assert.Contains("'192.0.2.7' is not an address of this machine", problems[0].ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_key_and_a_missing_mysqld_are_reported()
    {
        var problems = StartChecks.Problems(Options() with { RingKeyPath = $"{_directory}/no.key", Mysqld = $"{_directory}/no-mysqld" });

        Assert.Equal([("ring-key", $"{_directory}/no.key"), ("mysqld", $"{_directory}/no-mysqld")], problems.Select(p => (p.Key, p.Value)));
    }

    [Fact]
    public void More_memory_than_the_machine_has_is_refused()
    {
        var options = Options();
        // An eighth more than the machine has.
        Assert.Single(StartChecks.Problems(options with { Memory = new MysqldMemory(MachineMemory.Read() / 8 * 9) }));
        var problem = Assert.Single(StartChecks.Problems(options with { Memory = new MysqldMemory(1L << 50) }));
        Assert.Equal("memory", problem.Key);
        Assert.Contains("is more than this machine has", problem.ToString(), StringComparison.Ordinal);
        Assert.Empty(StartChecks.Problems(options with { Memory = new MysqldMemory(640 << 20) }));
    }

    [Fact]
    public void A_mysqld_that_is_not_executable_is_refused()
    {
        var options = Options();
        File.SetUnixFileMode(options.Mysqld!, UnixFileMode.UserRead);

        Assert.Equal("mysqld", Assert.Single(StartChecks.Problems(options)).Key);
    }

    [Fact]
    public void A_secret_is_refused_if_missing_too_short_or_readable_by_others()
    {
        var file = Path.Combine(_directory, "hook.secret");
        var options = Options() with { Webhooks = [new WebhookSettings(new Uri("http://a/"), [], file)] };
        Assert.Contains("does not exist", Assert.Single(StartChecks.Problems(options)).Wrong, StringComparison.Ordinal);

        File.WriteAllText(file, "0123456789abcdef");
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        Assert.Contains("others", Assert.Single(StartChecks.Problems(options)).Wrong, StringComparison.Ordinal);

        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Assert.Empty(StartChecks.Problems(options));
        File.WriteAllText(file, "short");
        Assert.Equal("webhooks[0].secret-file", Assert.Single(StartChecks.Problems(options)).Key);
    }

    private AgentOptions Options()
    {
        var key = Path.Combine(_directory, "ring.key");
        var mysqld = Path.Combine(_directory, "mysqld");
        File.WriteAllText(key, "");
        File.WriteAllText(mysqld, "");
        File.SetUnixFileMode(mysqld, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return AgentOptionsFile.Read(
            $"{{listen: 127.0.61.1, data: {_directory}, ring-key: {key}, mysqld: {mysqld}, peers: [127.0.61.2]}}",
            Path.Combine(_directory, "agent.yaml"),
            new Dictionary<string, IReadOnlyList<string>>());
    }
}
