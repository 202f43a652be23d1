using MySqlHa.Api;
using MySqlHa.Configuration;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>The program loads the system's CA certificates only if it may need them to verify a server.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class SystemCertificatesTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task A_command_loads_system_CAs_unless_the_ring_key_verifies_all_its_servers()
    {
        var key = RingKey.Create("cli");
        key.Save(_directory.File("ring.key"));
        await File.WriteAllTextAsync(_directory.File("system.pem"), key.AuthorityPem);
        await File.WriteAllTextAsync(_directory.File("other.pem"), RingKey.Create("other").AuthorityPem);
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, new AccessOptions
        {
            RingTokens = [key.ApiToken],
            RingCertificate = ApiCertificate.Mint(key, ["127.0.61.10"]),
        });
        string[] at = ["--address", api.Address.Authority];
        string[] wait = ["wait", "--self"]; // 'status' gives a node 3 s, which the first request of a busy process may exceed

        Assert.Equal((0, false), await RunAsync([.. wait, .. at, "--ring-key", "ring.key"]));
        Assert.Equal((0, true), await RunAsync([.. wait, .. at, "--ca", "other.pem"]));
        // This command queries the cluster first, then fails because it has no account.
        string[] restore = ["restore-schema", "shop", "--backups", "backups", "--key", "none", "--temp", "new", "--mysqld", "other.pem"];
        Assert.True((await RunAsync([.. restore, .. at, "--ring-key", "ring.key"])).WereRead);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("backup: {to: /backups, key: backup.key}", false)]
    [InlineData("backup: {to: 's3://bucket/shop', key: backup.key}", true)]
    [InlineData("webhooks: [{url: 'https://a.example/', events: '*'}]", true)]
    [InlineData("telemetry: {otlp: 'https://c.example:4318/'}", true)]
    [InlineData("api: {certificate: api.crt, key: api.key}", true)]
    public void An_agent_needs_system_CAs_for_anything_outside_its_ring(string line, bool needed)
    {
        var text = $"listen: 127.0.61.1\ndata: data\nring-key: ring.key\npeers: [127.0.61.2, 127.0.61.3]\n{line}";

        var options = AgentOptionsFile.Read(text, "/etc/mysqlha/agent.yaml", new Dictionary<string, IReadOnlyList<string>>());

        Assert.Equal(needed, options.NeedsSystemCertificates);
    }

    private async Task<(int Code, bool WereRead)> RunAsync(string[] words)
    {
        var (read, seen) = (false, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        await File.WriteAllTextAsync(_directory.File("last"), "Events come in order, so that of this file ends the watch.");
        using var watcher = new FileSystemWatcher(_directory.Path) { NotifyFilter = NotifyFilters.LastAccess };
        watcher.Changed += (_, change) =>
        {
            read |= change.Name == "system.pem";
            _ = change.Name == "last" && seen.TrySetResult();
        };
        watcher.EnableRaisingEvents = true;
        var (exit, _, _) = await new ProgramCall("dotnet", [Path.Combine(AppContext.BaseDirectory, "mysqlha.dll"), .. words])
        {
            Folder = _directory.Path,
            Variables = { ["SSL_CERT_FILE"] = _directory.File("system.pem") },
        }.TryAsync();
        _ = await File.ReadAllTextAsync(_directory.File("last"));
        await seen.Task.WaitAsync(TimeSpan.FromSeconds(30));
        return (exit, read);
    }
}
