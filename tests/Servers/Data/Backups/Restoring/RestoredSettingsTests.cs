using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

public sealed class RestoredSettingsTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Each_part_of_the_log_is_replayed_with_the_settings_that_it_was_written_with()
    {
        await using var server = await ArchivedServer.StartAsync(template, 85);
        _ = await server.DoAsync("CREATE DATABASE s", "CREATE TABLE s.early (id INT PRIMARY KEY)");
        await server.Node.KillAsync();
        var settings = server.Node.Options.Settings.Add("ngram_token_size", "3").Add("innodb_default_row_format", "compact");
        server.Node.Options = server.Node.Options with { Settings = settings };
        await server.Node.StartAgainAsync();
        await server.Node.LeadAsync(0);
        server.Lead(2);
        _ = await server.DoAsync(
            "CREATE TABLE s.late (id INT PRIMARY KEY, t TEXT, FULLTEXT (t) WITH PARSER ngram)",
            "INSERT s.late VALUES (1, '数据库管理'), (2, '数据库'), (3, '管理')", "ALTER TABLE s.late FORCE");

        var (directory, notes) = await server.RestoreAsync(await server.PlanAsync("latest"));

        var rows = await server.QueryAsync(directory, "SELECT CONCAT(COUNT(*)) AS v FROM s.late WHERE MATCH (t) AGAINST ('数据库')"
            + " UNION ALL SELECT CONCAT(NAME, ' ', ROW_FORMAT) FROM information_schema.INNODB_TABLES WHERE NAME IN ('s/early', 's/late')");
        Assert.Equal(["2", "s/early Dynamic", "s/late Compact"], rows.Select(row => row.Text("v")).Order());
        Assert.Contains("ngram_token_size=3", Assert.Single(notes), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_transactions_of_a_damaged_last_object_are_archived_again()
    {
        await using var server = await ArchivedServer.StartAsync(template, 86);
        _ = await server.DoAsync("CREATE DATABASE s", "CREATE TABLE s.t (n INT)", "INSERT s.t VALUES (1)");
        foreach (var epoch in (int[])[1, 2])
        {
            await File.WriteAllBytesAsync(Path.Combine(server.Store, ArchivedServer.Cluster, await server.LastObjectAsync()), [1]);
            server.Lead(epoch);
            var all = await server.DoAsync("UPDATE s.t SET n = n + 1");

            var plan = await server.PlanAsync("latest");
            Assert.Equal(all, plan.Transactions);
            Assert.Empty(plan.DataSettings); // the defaults in DataSettings are this server's
        }
    }
}
