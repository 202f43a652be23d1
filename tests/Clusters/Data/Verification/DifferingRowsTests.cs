using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Verification.RepairCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxProgram;

namespace MySqlHa.Tests.Clusters.Verification;

/// <summary>Followers whose rows are not the leader's. L leads, F and G follow.</summary>
[Collection(RepairCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class DifferingRowsTests(RepairCluster cluster, ITestOutputHelper output)
{
    /// <summary>The statement stops the appliers of MySQL 8.4.2 (bug 106113). The row that only the leader has stops any other.</summary>
    internal static async Task StopAppliersAsync(RepairCluster cluster, int leader, string schema)
    {
        await cluster.SqlAsync(leader, $"CREATE SCHEMA {schema}; USE {schema}; CREATE TABLE state (k INT UNIQUE, v CHAR(9));"
            + " INSERT state VALUES (1, 'on')");
        await AsAgentAsync(leader, $"SET sql_log_bin = 0; INSERT {schema}.state VALUES (2, 'on')");
        await cluster.SqlAsync(
            leader, $"INSERT {schema}.state VALUES (1, 'off'), (1, 'on'), (1, 'gone'), (2, 'gone') ON DUPLICATE KEY UPDATE v = VALUES(v)");
    }

    [Fact]
    public async Task A_switchover_right_after_a_key_was_added_loses_no_row()
    {
        var (l, f, _) = await cluster.RolesAsync();
        await cluster.SqlAsync(l, "CREATE SCHEMA added; CREATE TABLE added.tags (name CHAR(9))");
        await using (var session = await cluster.ConnectAsync(l, Patience))
        {
            await session.ExecuteAsync("BEGIN; INSERT added.tags VALUES ('ann')");
            await cluster.SqlAsync(l, "INSERT added.tags VALUES ('bob')");
            await session.ExecuteAsync("COMMIT; ALTER TABLE added.tags ADD id INT AUTO_INCREMENT PRIMARY KEY");
            await session.ExecuteAsync("DELETE FROM added.tags WHERE name = 'ann'");
        }

        await cluster.UntilAsync("the switchover succeeds", async () => (await TryAsync("switchover", $"{f}")).Exit == 0);
        Assert.Equal([1], await cluster.ReadAsync(f, "SELECT name = 'bob' FROM added.tags"));
        await cluster.AllHaveAsync(await cluster.ContentsAsync(f, "added"), "added");
        await cluster.UntilEventAsync(f, "rows-archived", "replaced-rows.sql.gz");
    }

    [Fact]
    public async Task A_migration_over_2000_schemas_compares_only_the_tables_that_it_rebuilt()
    {
        var (l, _, _) = await cluster.RolesAsync();
        var schemas = Enumerable.Range(0, 2000).Select(n => $"customer{n}").ToList();
        try
        {
            foreach (var some in schemas.Chunk(100))
            {
                await cluster.SqlAsync(l, string.Concat(some.Select(s => $"CREATE SCHEMA {s}; CREATE TABLE {s}.t (id INT PRIMARY KEY);")));
            }

            await Migration.AssertOnlyRebuiltTablesAreComparedAsync(cluster, [.. schemas.Select(schema => $"{schema}.t")]);
        }
        finally
        {
            await cluster.RecreateAsync();
        }
    }

    [Fact]
    public async Task An_upsert_that_stops_both_appliers_costs_no_clone_and_no_change_of_leader()
    {
        var (l, _, _) = await cluster.RolesAsync();
        var servers = (await cluster.StatusAsync()).Nodes.Select(n => n.MysqldPid).ToList();
        await using var writers = await WritersProbe.StartAsync(cluster, l);
        writers.Slow(TimeSpan.FromMilliseconds(20));
        await StopAppliersAsync(cluster, l, "upsert");
        await cluster.AllHaveAsync(await cluster.ContentsAsync(l, "upsert"), "upsert");
        await writers.EveryRowIsEverywhereAsync(cluster);
        Assert.Equal(servers, (await cluster.StatusAsync()).Nodes.Select(n => n.MysqldPid));
        await cluster.UntilEventAsync(l, "no-key", "upsert.state");
    }

    [Fact]
    public async Task A_tablespace_that_only_the_leader_could_import_reaches_the_followers()
    {
        var (l, _, _) = await cluster.RolesAsync();
        var contents = await cluster.FillAsync(l, "imported");
        var file = await File.ReadAllBytesAsync(DataFile(l, "imported/t.ibd"));
        await cluster.SqlAsync(l, "ALTER TABLE imported.t DISCARD TABLESPACE");
        await File.WriteAllBytesAsync(DataFile(l, "imported/t.ibd"), file);
        var servers = (await cluster.StatusAsync()).Nodes.Select(n => n.MysqldPid).ToList();
        await cluster.SqlAsync(l, "ALTER TABLE imported.t IMPORT TABLESPACE");
        await cluster.AllHaveAsync(contents, "imported");
        Assert.Equal(servers, (await cluster.StatusAsync()).Nodes.Select(n => n.MysqldPid));
    }

    [Fact]
    public async Task If_no_survivor_can_apply_the_advised_command_leads_to_writes_and_the_rest_is_archived()
    {
        var (l, f, _) = await cluster.RolesAsync();
        await StopAppliersAsync(cluster, l, "resort");
        Node(l).Processes.All.ToList().ForEach(process => Signal.Send(process, Signal.Kill));
        var advice = "";
        await cluster.UntilAsync(
            "the status has an advice", f, view => (advice = view.Reasons.First(r => r.Code == "way-out").Text).Length > 0);
        _ = await CommandAsync([.. advice.Split('\'')[1].Split(' ')[1..], "--yes"]);
        var next = (await cluster.OtherLeaderAsync(l, Patience)).LeaderNumber;
        await cluster.UntilAsync("a write succeeds", async () => await cluster.DoAsync(next, "REPLACE resort.state VALUES (3, 'new')") > 0);
        await cluster.UntilAsync("the history names the archive", f, view => view.History[^1].Archived.Any(a => Directory.Exists(a.Path)));
        await cluster.StartAsync(l);
        await cluster.AllHaveAsync(await cluster.ContentsAsync(next, "resort"), "resort");
    }

    [Fact]
    public async Task Planted_differences_are_named_shut_the_node_out_and_are_repaired()
    {
        var (l, f, _) = await cluster.RolesAsync();
        var schemas = PlantedDifference.OfTables.Select(p => p.Schema).ToList();
        await cluster.SqlAsync(l, string.Join("; ", PlantedDifference.OfTables.Select(p => p.CreateAll)));
        Assert.Contains($"node{f} equals node{l}", await CommandAsync("compare"), StringComparison.Ordinal);
        Assert.Equal(4, (await MysqlhaProgram.RunAsync("compare", "changed.nothing")).Exit);

        // Only the leader's agent can tell its stop words. The pause keeps the followers from rebuilding the table.
        _ = await CommandAsync("pause");
        await cluster.SqlAsync(
            l, "SET innodb_ft_enable_stopword = OFF; CREATE SCHEMA words; CREATE TABLE words.t (id SERIAL, t TEXT, FULLTEXT (t))");
        await cluster.SqlAsync(l, "ANALYZE TABLE words.t UPDATE HISTOGRAM ON t");
        await cluster.AllHaveAsync(await cluster.ContentsAsync(l, "words"), "words");
        var words = await MysqlhaProgram.RunAsync("compare", "words");
        Assert.Equal((1, 2), (words.Exit, words.Output.Split("table words.t has other stop words").Length - 1));
        Assert.Contains("no histograms, so plans may differ for words.t;", words.Output, StringComparison.Ordinal);
        _ = await CommandAsync("resume");
        await cluster.UntilAsync("the indexes are rebuilt", l, view => view.Members.All(m => m.Defect is null));
        Assert.Contains($"node{f} equals node{l}", await CommandAsync("compare", "words"), StringComparison.Ordinal);
        await cluster.SqlAsync(l, "DROP SCHEMA words");

        var (contents, server) = (await cluster.ContentsAsync(l, schemas), Node(f).Processes.Mysqlds.Single().Pid);
        _ = await CommandAsync("pause");
        await PlantAsync(f, PlantedDifference.OfTables);

        var (exit, found, _) = await MysqlhaProgram.RunAsync("compare");
        output.WriteLine(found + await CommandAsync("status"));
        Assert.Equal((1, schemas.Count), (exit, found.Split("\n  table ").Length - 1));
        Assert.All(PlantedDifference.OfTables, planted => Assert.Contains(planted.Named, found, StringComparison.Ordinal));
        await StackAlarms.OfSandbox.RaisesAsync("defect");
        Assert.Contains("[differs-from-leader]", (await MysqlhaProgram.RunAsync("switchover", $"{f}")).Errors, StringComparison.Ordinal);
        Assert.Contains(
            "no failover is possible", (await MysqlhaProgram.RunAsync("wait", "--timeout", "1")).Errors, StringComparison.Ordinal);
        foreach (var proxy in Numbers.Concat(Numbers))
        {
            await using var reader = await cluster.ConnectThroughAsync(proxy, 6447, Patience);
            Assert.NotEqual(f, await NodeOfAsync(reader));
        }

        _ = await CommandAsync("resume");
        await cluster.AllHaveAsync(contents, schemas);
        Assert.Equal(server, Node(f).Processes.Mysqlds.Single().Pid);
        await cluster.SqlAsync(l, string.Concat(schemas.Select(s => $"DROP SCHEMA `{s}`;")));
    }

    [Fact]
    public async Task A_comparison_does_not_report_the_tables_that_a_clone_drops()
    {
        var (l, f, _) = await cluster.RolesAsync();
        // The clone drops the oldest table first, so it meets the comparison, which goes by name.
        var tables = Enumerable.Range(100, 300).Reverse().Select(n => $"CREATE TABLE many.t{n} (id INT PRIMARY KEY);");
        await cluster.SqlAsync(l, $"CREATE SCHEMA many; {string.Concat(tables)}");
        await cluster.AllHaveAsync(await cluster.ContentsAsync(l, "many"), "many");

        var comparison = MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(10), "compare", "many");
        await Task.Delay(1000);
        _ = await RunAsync("reinit", $"{f}", "--yes", "--no-wait");
        Assert.False(comparison.IsCompleted, "the comparison ended before the clone began; create more tables");

        var (exit, found, errors) = await comparison;
        Assert.True(exit == 0, found + errors);
        await cluster.SqlAsync(l, "DROP SCHEMA many");
    }

    /// <summary>MySQL logs the labels of this table as question marks.</summary>
    [Fact]
    public async Task A_statement_that_stops_the_appliers_leaves_a_listed_gap_in_the_backups_and_causes_a_base_copy()
    {
        using var backups = new TemporaryDirectory();
        await cluster.RecreateAsync("--backup", backups.Path);
        try
        {
            var (l, _, _) = await cluster.RolesAsync();
            await cluster.SqlAsync(
                l, "CREATE SCHEMA s; CREATE TABLE s.b (id SERIAL, e ENUM('ok', '👍', '👎') COLLATE utf8mb4_bin); INSERT s.b VALUES (1, 3)");
            _ = await CommandAsync("backup", "now", "--queue");
            await cluster.SqlAsync(l, "INSERT s.b VALUES (2, 2); DO SLEEP(3)");
            var servers = (await cluster.StatusAsync()).Nodes.Select(n => n.MysqldPid).ToList();
            await cluster.SqlAsync(l, "CREATE TABLE s.c SELECT id, e FROM s.b");
            await cluster.AllHaveAsync(await cluster.ContentsAsync(l, "s"), "s");
            Assert.Equal(servers, (await cluster.StatusAsync()).Nodes.Select(n => n.MysqldPid));
            Assert.Contains("could not apply", await CommandAsync("backup", "list"), StringComparison.Ordinal);
            await cluster.UntilAsync("a second period can be restored", async () =>
                (await CommandAsync("backup", "list")).AsSpan().Count("can be restored\n") == 2);
            await RunAsync("restore-schema", "s");
            Assert.Equal(await cluster.ContentsAsync(l, "s"), await cluster.ContentsAsync(l, "s_restored"));
        }
        finally
        {
            await cluster.RecreateAsync();
        }
    }

    [Fact]
    public async Task Other_objects_that_differ_are_found_in_the_background_and_repaired_without_a_clone()
    {
        // A pass works for 1 % of the time, so the tables of earlier tests would add minutes.
        await cluster.RecreateAsync();
        var (l, f, _) = await cluster.RolesAsync();
        var schemas = PlantedDifference.OfOthers.Select(p => p.Schema).ToList();
        await cluster.SqlAsync(l, string.Join("; ", PlantedDifference.OfOthers.Select(p => p.CreateAll)));
        var contents = await cluster.ContentsAsync(l, schemas);
        await cluster.AllHaveAsync(contents, schemas);
        var server = (await cluster.StatusAsync()).Nodes[f - 1].MysqldPid;
        await PlantAsync(f, PlantedDifference.OfOthers);
        await cluster.AllHaveAsync(contents, schemas);
        Assert.Equal(server, (await cluster.StatusAsync()).Nodes[f - 1].MysqldPid);
        await cluster.UntilAsync("all nodes are verified", l, view => view.Members.All(m => m.VerifiedAt() is not null));
    }
}
