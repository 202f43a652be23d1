using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Verification.RepairCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxCluster;

namespace MySqlHa.Tests.Clusters.Verification;

/// <summary>The binary log has no rows of cascades, so each follower has to compute them, also right after its start.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class CascadeTests(SandboxCluster cluster)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_follower_applies_the_cascades_that_it_missed(bool adoptedInItsStart)
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var follower = (leader % 3) + 1;
        _ = await cluster.DoAsync(leader, $"{RelatedTables.Drop}; {RelatedTables.Create}", Patience);
        await CatchUpAsync(leader, follower);
        var starting = 0;
        if (adoptedInItsStart)
        {
            starting = await KillAgentInStartAsync(follower);
        }
        else
        {
            _ = await SandboxProgram.RunAsync("kill-node", $"{follower}", "--machine");
        }

        await new RelatedTables().ChangeParentsAsync(() => cluster.ConnectAsync(leader, Patience));
        var began = DateTime.UtcNow;
        await cluster.StartAsync(follower);
        await AssertCascadedAsync(leader, follower, began);
        Assert.Equal(adoptedInItsStart, Node(follower).Processes.MysqldPid == starting);
    }

    [Fact]
    public async Task A_former_leader_applies_the_cascades_of_its_successor()
    {
        var former = (await cluster.ReadyAsync()).LeaderNumber;
        _ = await cluster.DoAsync(former, $"{RelatedTables.Drop}; {RelatedTables.Create}", Patience);
        _ = await SandboxProgram.RunAsync("kill-node", $"{former}", "--machine");
        var leader = (await cluster.OtherServingLeaderAsync(former, Patience)).LeaderNumber;

        await new RelatedTables().ChangeParentsAsync(() => cluster.ConnectAsync(leader, Patience));
        var began = DateTime.UtcNow;
        await cluster.StartAsync(former);
        await AssertCascadedAsync(leader, former, began);
    }

    /// <summary>The parents change while the cloned server starts.</summary>
    [Fact]
    public async Task A_clone_applies_the_cascades_that_follow_it()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var follower = (leader % 3) + 1;
        _ = await cluster.DoAsync(leader, $"{RelatedTables.Drop}; {RelatedTables.Create}", Patience);
        await Task.WhenAll(SandboxCluster.Numbers.Select(node => CatchUpAsync(leader, node)));
        var recipient = Node(follower).Processes.Mysqlds.Single();
        var began = DateTime.UtcNow;
        var cloning = SandboxProgram.RunAsync("reinit", $"{follower}", "--yes", "--no-wait");
        await Eventually.HoldsAsync("the clone has ended", () => !recipient.Alive, Patience);

        await new RelatedTables().ChangeParentsAsync(() => cluster.ConnectAsync(leader, Patience));
        _ = await cloning;
        await AssertCascadedAsync(leader, follower, began);
        Assert.Equal("Completed", await AskAsync(follower, "SELECT STATE FROM performance_schema.clone_status"));
    }

    private async Task AssertCascadedAsync(int leader, int follower, DateTime began)
    {
        await CatchUpAsync(leader, follower);
        Assert.Equal("", await AskAsync(follower, RelatedTables.Orphans));
        var archives = new DirectoryInfo(Node(follower).Directory).GetFiles("*replaced-rows*", SearchOption.AllDirectories);
        Assert.DoesNotContain(archives, file => file.LastWriteTimeUtc > began); // a repair would hide the fault
        _ = await cluster.DoAsync(leader, RelatedTables.Drop, Patience);
    }

    /// <summary>Returns the process id of the mysqld that is left.</summary>
    private static async Task<int> KillAgentInStartAsync(int node)
    {
        var before = Node(node).Processes;
        _ = Signal.Send(before.Mysqlds.Single(), Signal.Kill);
        await Eventually.HoldsAsync("the next mysqld has opened its data", () =>
            Node(node).Processes.MysqldPid is > 0 and var pid && pid != before.MysqldPid && HasThreads(pid));
        _ = Signal.Send(before.Agents.Single(), Signal.Kill);
        return Node(node).Processes.MysqldPid;

        static bool HasThreads(int pid) => Directory.GetDirectories($"/proc/{pid}/task").Length > 1;
    }

    private async Task CatchUpAsync(int leader, int follower)
    {
        var executed = await AskAsync(leader, "SELECT @@global.gtid_executed");
        await Eventually.HoldsAsync("the follower has applied everything", async () =>
        {
            try
            {
                return await AskAsync(follower, $"SELECT WAIT_FOR_EXECUTED_GTID_SET('{executed}', 5)") == "0";
            }
            catch (DbException)
            {
                await Task.Delay(200); // it does not let clients in yet
                return false;
            }
        }, Patience);
    }

    private async Task<string> AskAsync(int node, string query)
    {
        await using var connection = await cluster.ConnectAsync(node, Patience);
        return (await connection.RowAsync(query)).First;
    }
}
