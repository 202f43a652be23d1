using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Supervision;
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
        await using var server = await ArchivedServer.StartAsync(template, 85, recordsZone: false);
        _ = await server.DoAsync("CREATE DATABASE s", "CREATE TABLE s.early (id INT PRIMARY KEY)");
        await server.Node.KillAsync();
        var settings = server.Node.Options.Settings.Add("ngram_token_size", "3").Add("innodb_default_row_format", "compact")
            .Add(SettingsRecord.ZoneKey, "Asia/Seoul");
        server.Node.Options = server.Node.Options with { Settings = settings };
        await server.Node.StartAgainAsync();
        await server.Node.LeadAsync(0);
        server.Lead(2);
        _ = await server.DoAsync(
            "CREATE TABLE s.late (id INT PRIMARY KEY, t TEXT, FULLTEXT (t) WITH PARSER ngram)",
            "INSERT s.late VALUES (1, '数据库管理'), (2, '数据库'), (3, '管理')", "ALTER TABLE s.late FORCE",
            "CREATE TABLE s.times (at DATETIME)", "INSERT s.times VALUES ('2026-07-01 21:00:00')",
            "ALTER TABLE s.times MODIFY at TIMESTAMP");

        var unknown = await Assert.ThrowsAsync<RestoreFailedException>(
            async () => await server.RestoreAsync(await server.PlanAsync("latest")));
        Assert.Contains("'ALTER TABLE s.times' in the log depends on the time zone", unknown.Message, StringComparison.Ordinal);
        server.AssumedZone = "Asia/Seoul";
        var (named, _) = await server.RestoreAsync(await server.PlanAsync("latest"));
        Assert.Equal("1782907200", (await server.QueryAsync(named, "SELECT CONCAT(UNIX_TIMESTAMP(at)) FROM s.times"))[0].First);
        server.AssumedZone = null;

        // After an upgrade the cluster records its zone, which also counts for the older objects. The last change has no commit after it.
        server.Record = SettingsRecord.Empty with { Defaults = SettingValues.Empty.Add(SettingsRecord.ZoneKey, "Asia/Seoul") };
        _ = await server.ArchiveAsync();
        var values = SettingValues.Empty.Add("sql_mode", "ANSI").Add("max_connections", "99").Add("dropped_in_this_series", "1");
        server.Record = server.Record with { Values = values };
        _ = await server.ArchiveAsync();
        var (directory, notes) = await server.RestoreAsync(await server.PlanAsync("latest"));

        Assert.Equal(
            ["innodb_default_row_format=compact", "ngram_token_size=3", "sql_mode=ANSI", "system_time_zone=Asia/Seoul"],
            CarriedSettings.Read(directory).Select(one => $"{one.Key}={one.Value}"));
        var rows = await server.QueryAsync(directory, "SELECT CONCAT(COUNT(*)) AS v FROM s.late WHERE MATCH (t) AGAINST ('数据库')"
            + " UNION ALL SELECT CONCAT(UNIX_TIMESTAMP(at)) FROM s.times"
            + " UNION ALL SELECT CONCAT(NAME, ' ', ROW_FORMAT) FROM information_schema.INNODB_TABLES WHERE NAME IN ('s/early', 's/late')");
        Assert.Equal(["1782907200", "2", "s/early Dynamic", "s/late Compact"], rows.Select(row => row.Text("v")).Order());
        Assert.Collection(
            notes,
            note => Assert.Contains("left out (dropped_in_this_series", note, StringComparison.Ordinal),
            note => Assert.Contains("the sizes max_connections=99;", note, StringComparison.Ordinal));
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
