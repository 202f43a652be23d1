using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Clusters.Verification;

/// <summary>A migration over many tables. Rows that only one follower has show which tables it compares.</summary>
internal static class Migration
{
    /// <param name="tables">Empty tables with the key <c>id INT</c>. So many objects keep a background pass from the last schema.</param>
    internal static async Task AssertOnlyRebuiltTablesAreComparedAsync(RepairCluster cluster, IReadOnlyList<string> tables)
    {
        var (leader, marked, next) = await cluster.RolesAsync();
        await cluster.SqlAsync(leader, "CREATE SCHEMA zz; CREATE TABLE zz.t (id INT PRIMARY KEY, st ENUM('a', 'b'), v VARCHAR(9))");
        await LetLeaderSeeNewTablesAsync(cluster, leader, marked, tables[0]);
        await RepairCluster.PlantAsync(marked, [new("zz", "", $"INSERT t (id) VALUES (1); INSERT {tables[^1]} (id) VALUES (1)", "")]);

        await cluster.SqlAsync(leader, "ALTER TABLE zz.t MODIFY st ENUM('a', 'b', 'c'); ALTER TABLE zz.t CHANGE v w VARCHAR(20)");
        await cluster.SqlAsync(leader, "ALTER TABLE zz.t ADD deleted_at TIMESTAMP NULL");
        foreach (var some in tables.Skip(1).Chunk(100))
        {
            await cluster.SqlAsync(leader, string.Concat(some.Select(Rebuild)));
        }

        // Each step shows progress, however long all of them take.
        var checks = await ChecksAsync(cluster, leader);
        while (checks.Unlisted > 0)
        {
            var unlisted = checks.Unlisted;
            await cluster.UntilAsync("the queue moves", async () => (checks = await ChecksAsync(cluster, leader)).Unlisted != unlisted);
        }

        await cluster.UntilAsync("the last table is repaired", async () => await CountAsync(tables[^1]) == 0);
        await cluster.UntilAsync("all tables are compared", leader, view => view.Member(view.Self)!.Checks!.Altered.IsEmpty);
        Assert.Equal(1, await CountAsync("zz.t"));
        await cluster.SqlAsync(leader, "DROP SCHEMA zz");
        await cluster.UntilAsync("a switchover succeeds", async () => (await SandboxProgram.TryAsync("switchover", $"{next}")).Exit == 0);

        async Task<long> CountAsync(string table) => (await cluster.ReadAsync(marked, $"SELECT COUNT(*) FROM {table}")).Single();
    }

    /// <summary>The leader has read the files of all tables when it has decided about a later statement.</summary>
    private static async Task LetLeaderSeeNewTablesAsync(RepairCluster cluster, int leader, int follower, string table)
    {
        var before = (await ChecksAsync(cluster, follower)).Confirmed;
        await cluster.SqlAsync(leader, Rebuild(table));
        await cluster.UntilAsync($"{table} is compared", follower, view => view.Member(view.Self)!.Checks!.Confirmed.Except(before).Any());
    }

    private static async Task<DataChecks> ChecksAsync(RepairCluster cluster, int node)
    {
        var view = await cluster[node].ClusterViewAsync();
        return view.Member(view.Self)!.Checks!;
    }

    private static string Rebuild(string table) => $"ALTER TABLE {table} MODIFY id BIGINT;";
}
