using System.Diagnostics;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>
/// A crash of the leader's agent has no effect if the agent restarts within its lease. The lease is long enough for slow machines.
/// </summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class CrashedAgentTests : OwnCluster
{
    private static readonly int[] Lasts = [167, 168, 169];

    public override ValueTask InitializeAsync()
    {
        AddNodes(Lasts, "timing: {lease: 8s}");
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_leaders_mysqld_is_not_touched_by_a_crash_of_its_agent_that_is_shorter_than_the_lease()
    {
        var leader = await StartAllAsync();
        var before = await MysqldAsync(leader);
        var epoch = await leader.EpochAsync();

        var crashed = Stopwatch.GetTimestamp();
        _ = Signals.TrySend(leader.Pid, Signal.Kill);
        _ = await leader.WaitForExitAsync(within: 10);
        leader.Start();
        await leader.UntilAsync("it still leads", async () => await leader.LeaderAsync() == leader.Host, within: 60);

        // Outlast the lease that was held at the time of the crash.
        await leader.UntilAsync(
            "two leases are over", () => Task.FromResult(Stopwatch.GetElapsedTime(crashed) > TimeSpan.FromSeconds(16)), within: 60);
        Assert.Equal(before, await MysqldAsync(leader));
        Assert.Equal(leader.Host, await leader.LeaderAsync());
        Assert.Equal(epoch, (await leader.ViewAsync()).GetProperty("epoch").GetInt64());
    }

    /// <summary>Identifies the node's mysqld by its pid and start time.</summary>
    private static async Task<(int Pid, string StartTime)> MysqldAsync(AgentNode node)
    {
        var self = (await node.ViewAsync()).GetProperty("members").EnumerateArray()
            .Single(m => m.GetProperty("address").GetProperty("host").GetString() == node.Host);
        var pid = self.GetProperty("mysqldPid").GetInt32();
        return (pid, (await File.ReadAllTextAsync($"/proc/{pid}/stat")).Split(") ")[1].Split(' ')[19]);
    }
}
