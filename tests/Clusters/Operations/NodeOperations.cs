using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Failover;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Fixtures.Standbys;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>Operations on the nodes of one region, which may be the primary or its standby.</summary>
internal static class NodeOperations
{
    public static Task CrashAsync(Year year, Random random) =>
        LeaderCrash.AfterAsync(year, year.Running[random.Next(year.Running.Length)], random, () => Task.CompletedTask);

    public static async Task SwitchOverAsync(Year year, Random random)
    {
        var region = WithThreeNodes(year);
        _ = await year.RunAsync(region, "switchover", "--to", (await FollowerAsync(region, random)).Name);
        await region.UntilWholeAsync();
    }

    public static async Task RepairAsync(Year year, Random random)
    {
        var region = WithThreeNodes(year);
        await region.UntilRowAsync("SELECT COUNT(*) FROM app.prices", "3");
        var follower = await FollowerAsync(region, random);
        await PlantAsync(year, follower, "UPDATE app.prices SET name = 'planted' WHERE id = 1");
        await region.UntilAsync("the row is repaired", async () =>
        {
            _ = await year.TryAsync(region, "compare", "app.prices");
            return await region.ReadAsync("SELECT name FROM app.prices WHERE id = 1", follower) is ["tea"];
        });
        await region.UntilWholeAsync();
    }

    public static async Task ReplaceAsync(Year year, Random random)
    {
        var region = WithThreeNodes(year);
        var follower = await FollowerAsync(region, random);
        _ = year.Machines.Remove(follower.Host);
        await year.RunOnAsync(year.MachineOf(follower.Host), region, "replace", follower.Name, "--yes");

        // The old member leaves and the new one begins to acknowledge. Each of these changes closes the connections to port 6446.
        await region.UntilViewAsync("the new node has the old one's place", HasOnlyAckers);
        await region.UntilWholeAsync();

        bool HasOnlyAckers(ClusterView view) => view.Members.Length == region.Nodes.Count
            && view.Members.All(member => member.Id == view.Leader || view.Ackers.Contains(member.Id));
    }

    public static async Task UpgradeAsync(Year year, Random random)
    {
        var candidates = year.Running.Except(year.Upgraded).ToList();
        var region = candidates[random.Next(candidates.Count)];
        string[] alone = region.Nodes.Count > 1 ? [] : ["--interrupt-writes"];
        _ = await year.RunAsync(region, ["upgrade", "--mysqld", MysqldOnThisMachine.Mysqld, .. alone]);
        _ = year.Upgraded.Add(region);
        await region.UntilWholeAsync();
    }

    private static Region WithThreeNodes(Year year) => year.Running.First(region => region.Nodes.Count > 1);

    private static async Task<ClusterNode> FollowerAsync(Region region, Random random)
    {
        var leader = await region.LeaderAsync();
        return region.Nodes.Where(node => node != leader).ElementAt(random.Next(region.Nodes.Count - 1));
    }

    /// <summary>The agent is frozen meanwhile, because it kills a follower that it finds writable.</summary>
    private static async Task PlantAsync(Year year, ClusterNode follower, string sql)
    {
        year.Note($"only on {follower.Host}, without the binary log: {sql};");
        var agent = follower.Processes.Agents.Single();
        await using var connection = (await RewindStoryTests.ConnectAsAgentAsync(follower.MysqlDirectory)).Item1;
        _ = Signal.Send(agent, Signal.Stop);
        try
        {
            await connection.ExecuteAsync($"SET GLOBAL super_read_only = OFF; SET sql_log_bin = 0; {sql}; SET GLOBAL super_read_only = ON");
        }
        finally
        {
            _ = Signal.Send(agent, Signal.Continue);
        }
    }
}
