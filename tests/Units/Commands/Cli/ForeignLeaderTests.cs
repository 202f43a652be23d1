using MySqlHa.Backups;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>Commands that log in to MySQL, while a foreign server answers at the leader's address.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class ForeignLeaderTests
{
    [Theory]
    [InlineData("election status")]
    [InlineData("import ./dump.sql")]
    [InlineData("drill --yes")]
    [InlineData("restore-schema shop --temp ./work --mysqld /bin/false --backups ./backups --key ./backup.key")]
    [InlineData("undo 3f0c9a52-7b1e-11f0-9d44-0242ac110002:7 --backups ./backups --key ./backup.key")]
    public async Task Only_a_leader_with_a_certificate_of_the_ring_gets_the_password(string command)
    {
        await using var server = new FalseMember();
        var view = SampleCluster.SeenByLeader;
        await using var api = await RunningApi.StartAsync(
            view.With(view.Leader!.Value, m => m with { Address = m.Address with { Host = FalseMember.Host, MysqlPort = server.Port } }));
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder.File("password"), "secret");
        await File.WriteAllTextAsync(folder.File("dump.sql"), "CREATE SCHEMA shop;");
        _ = Directory.CreateDirectory(folder.File($"backups/{view.ClusterId}/{ObjectNames.Logs}"));
        BackupKeyFile.Create(folder.File("backup.key"), new BackupKeys([BackupKey.Make()]));
        RingKey.Create("cluster").Save(folder.File("ours.key"));
        server.Key.Save(folder.File("its.key"));

        Assert.False(await server.GetsLoginAsync(() => RunAsync("ours.key")));
        Assert.True(await server.GetsLoginAsync(() => RunAsync("its.key")));

        async Task RunAsync(string key)
        {
            var run = await CommandLineRun.AgainstAsync(
                api,
                [
                    .. command.Split(' ').Select(word => word is ['.', '/', .. var name] ? folder.File(name) : word),
                    "--user", "app", "--password-file", folder.File("password"), "--plain", "--ring-key", folder.File(key),
                ]);
            Assert.NotEqual(0, run.Code);
        }
    }

    [Theory]
    [InlineData("check")]
    [InlineData("start")]
    public async Task A_link_needs_a_CA_or_the_word_that_its_source_is_not_verified(string action)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        var run = await CommandLineRun.AgainstAsync(api, "link", action, "admin@127.0.61.9", "--password-file", "/dev/null");
        run.Expect(2);
        Assert.Contains("pass either --source-ca FILE, which verifies it, or --source-unverified", run.Error, StringComparison.Ordinal);
    }
}
