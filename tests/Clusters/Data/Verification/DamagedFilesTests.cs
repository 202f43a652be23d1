using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Verification.RepairCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxProgram;

namespace MySqlHa.Tests.Clusters.Verification;

/// <summary>One node has damaged files, and the others have sound copies. L leads, F and G follow.</summary>
[Collection(RepairCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class DamagedFilesTests(RepairCluster cluster)
{
    private const int Page = 16384;

    [Theory]
    [InlineData("zeroed")]
    [InlineData("cut_off")]
    [InlineData("misplaced")]
    [InlineData("no_system_file")]
    public async Task A_damaged_follower_is_repaired_without_an_operator(string damage)
    {
        var (l, f, _) = await cluster.RolesAsync();
        var (contents, file) = (await cluster.FillAsync(l, damage), DataFile(f, $"{damage}/t.ibd"));
        await cluster.WhileDownAsync(f, damage switch
        {
            "zeroed" => () => Overwrite(file, 20 * Page, new byte[Page]),
            "cut_off" => () => File.WriteAllBytes(file, File.ReadAllBytes(file)[..(30 * Page)]),
            "misplaced" => () => Overwrite(file, 20 * Page, File.ReadAllBytes(file)[(10 * Page)..(11 * Page)]),
            _ => () => File.Delete(DataFile(f, "ibdata1")),
        });
        await cluster.UntilEventAsync(f, "repaired", "replaced");
        await cluster.AllHaveAsync(contents, damage);
    }

    [Fact]
    public async Task A_damaged_page_survives_no_clone()
    {
        var (l, f, g) = await cluster.RolesAsync();
        _ = await cluster.FillAsync(l, "page");
        await cluster.WhileDownAsync(f, () => Overwrite(DataFile(f, "page/t.ibd"), (20 * Page) + 900, [.. "damaged!"u8]));
        await cluster.UntilAsync("F follows", l, view => view.Members[f - 1].ReceiverRunning);
        _ = await RunAsync("reinit", $"{g}", "--yes", "--no-wait");
        await cluster.UntilEventAsync(f, "repaired", "replaced");
        await cluster.UntilAsync(
            "all pages are checked", l, view => view.Members.All(m => m is { Defect: null, Checks.PagesAt: not null }));
        await cluster.SqlAsync((await cluster.RolesAsync()).L, "UPDATE page.t SET v = REVERSE(v)");
        await cluster.AllHaveAsync(await cluster.ContentsAsync(l, "page"), "page");
    }

    [Fact]
    public async Task A_node_that_lacks_a_tables_file_leads_only_after_its_repair()
    {
        var (l, f, _) = await cluster.RolesAsync();
        var contents = await cluster.FillAsync(l, "deleted");
        await cluster.WhileDownAsync(f, () => File.Delete(DataFile(f, "deleted/t.ibd")));
        await cluster.UntilAsync("the switchover succeeds", async () => (await TryAsync("switchover", $"{f}")).Exit == 0);
        Assert.Equal(contents, await cluster.ContentsAsync(f, "deleted"));
    }

    [Fact]
    public async Task A_damaged_leader_hands_over_and_is_repaired_under_writes()
    {
        var (l, _, _) = await cluster.RolesAsync();
        var contents = await cluster.FillAsync(l, "leaders");
        await using var writers = await WritersProbe.StartAsync(cluster, l);
        writers.Slow(TimeSpan.FromMilliseconds(100));
        Overwrite(DataFile(l, "leaders/t.ibd"), (20 * Page) + 900, [.. "damaged!"u8]);
        await cluster.UntilEventAsync(l, "repaired", "replaced; the defect was: page 20 of leaders/t.ibd");
        await cluster.AllHaveAsync(contents, "leaders");
        await writers.EveryRowIsEverywhereAsync(cluster);
    }

    [Theory]
    [InlineData("log_zeroed")]
    [InlineData("log_deleted")]
    public async Task A_leader_with_a_damaged_binary_log_is_replaced(string damage)
    {
        var (l, f, g) = await cluster.RolesAsync();
        _ = await RunAsync("kill-node", $"{f}", "--machine");
        await cluster.SqlAsync(l, $"CREATE SCHEMA {damage}; USE {damage}; CREATE TABLE t (id INT PRIMARY KEY, v TEXT);"
            + $" INSERT t SELECT n, REPEAT('x', 1000) FROM {PlantedDifference.Numbers(1000)}");
        var (contents, log) = (await cluster.ContentsAsync(l, damage), Directory.GetFiles(DataFile(l, ""), "binlog.0*").Max()!);
        if (damage == "log_zeroed")
        {
            Overwrite(log, new FileInfo(log).Length - 500_000, new byte[20_000]);
            _ = Signal.Send(Node(g).Processes.Mysqlds.Single(), Signal.Kill);
        }
        else
        {
            await AsAgentAsync(l, "FLUSH BINARY LOGS");
            File.Delete(log);
        }

        await cluster.StartAsync(f);
        var next = (await cluster.OtherLeaderAsync(l, Patience)).LeaderNumber;
        await cluster.AllHaveAsync(contents, damage);
        await cluster.SqlAsync(next, $"DELETE FROM {damage}.t WHERE id > 1");
        await cluster.AllHaveAsync(await cluster.ContentsAsync(next, damage), damage);
    }

    [Fact]
    public async Task Reinit_replaces_data_on_which_mysqld_cannot_start()
    {
        var (l, _, g) = await cluster.RolesAsync();
        var contents = await cluster.FillAsync(l, "unstartable");
        _ = await CommandAsync("pause"); // or the node would be repaired without the request
        await cluster.WhileDownAsync(g, () => File.Delete(DataFile(g, "mysql.ibd")));
        await cluster.UntilAsync(
            "reinit is advised", l, view => view.Reasons.Any(r => r.Text.Contains($"reinit node{g}", StringComparison.Ordinal)));
        _ = await RunAsync("reinit", $"{g}", "--yes", "--no-wait");
        await cluster.AllHaveAsync(contents, "unstartable");
        _ = await CommandAsync("resume");
    }
}
