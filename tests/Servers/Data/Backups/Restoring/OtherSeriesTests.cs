using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

/// <summary>The newest series replays the log of this machine's server, which is the judge.</summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class OtherSeriesTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact(Skip = "needs micromamba and the newest MySQL", SkipUnless = nameof(Has.ThreeMysqlVersions), SkipType = typeof(Has))]
    public async Task A_replay_makes_the_foreign_keys_that_the_writer_of_the_log_made()
    {
        const string Keys = "GROUP_CONCAT(TABLE_NAME, '.', COLUMN_NAME ORDER BY TABLE_NAME, COLUMN_NAME)"
            + " FROM information_schema.KEY_COLUMN_USAGE WHERE REFERENCED_TABLE_NAME = 'p'";
        await using var server = await ArchivedServer.StartAsync(template, 79);
        _ = await server.DoAsync(
            "CREATE DATABASE s", "USE s", "CREATE TABLE p (id INT PRIMARY KEY)",
            "CREATE TABLE c (a INT COMMENT 'é' REFERENCES s.p (id) ON DELETE CASCADE, b INT, FOREIGN KEY (b) REFERENCES p (id))",
            "ALTER TABLE c ADD d INT /*!80000 REFERENCES `p` (id) ON DELETE SET NULL */ FIRST",
            "INSERT p VALUES (1)", "INSERT c (a, d) VALUES (1, 1)", "DELETE FROM p");
        var expected = await server.Node.ClientReadsAsync($"CONCAT((SELECT {Keys}), ' ', (SELECT COUNT(d) FROM s.c))");

        var run = new RestoreRun(new ArchiveReader(server.Vault()), Programs.NewestMysql!, Path.Combine(server.Restored, "newest"));
        var found = "";
        _ = await run.VisitAsync(await server.PlanAsync("latest"), async access =>
        {
            await using var restored = MysqlDriver.Local(access.Socket, access.User, access.Password);
            await MysqlDriver.OpenAsync(restored);
            found = (await restored.RowAsync($"SELECT CONCAT((SELECT {Keys}), ' ', (SELECT COUNT(d) FROM s.c))")).First;
        }, new Progress<RestoreProgress>(), TestNode.Within(600));

        Assert.Equal(expected, found);
    }
}
