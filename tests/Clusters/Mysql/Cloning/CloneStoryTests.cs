using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Cloning;

/// <summary>Clones that are blocked, with real agents and servers under write load.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class CloneStoryTests(ITestOutputHelper output) : OwnCluster
{
    private static readonly int[] Lasts = [184, 185, 186];
    private AgentNode _leader = null!;

    public override async ValueTask InitializeAsync()
    {
        AddNodes(Lasts);
        _leader = await StartAllAsync();
    }

    /// <summary>Commits wait for the node that needs the clone, and the clone waits for each commit.</summary>
    [Fact]
    public async Task A_new_machine_is_cloned_and_acknowledges_while_the_only_other_follower_is_in_maintenance()
    {
        var (maintained, replaced) = (Followers()[0], Followers()[1]);
        await using var probe = await WritersProbe.StartAsync((_, within) => ConnectAsync(within), [1], leader: 1);
        await _leader.RunCliAsync("maintenance", maintained.Host, "--for", "1h", "--reason", "a new disk");
        await CrashAsync(maintained);
        await replaced.KillAsync();
        Directory.Delete(replaced.Data, recursive: true);
        var since = Stopwatch.GetTimestamp();
        replaced.Start();

        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 300);
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"rows are acknowledged after {Stopwatch.GetElapsedTime(since).TotalSeconds:0.0} s"));
        await _leader.RunCliAsync("maintenance", maintained.Host, "--end");
        var (user, password) = _leader.Account();
        await probe.EveryRowIsEverywhereAsync([.. Nodes.Select(n => n.Host)], user, password, within: 60);
    }

    /// <summary>
    /// The leader is the donor because the other follower is unreachable. That follower then returns, but acknowledges nothing.
    /// </summary>
    [Fact]
    public async Task A_clone_that_waits_for_the_commits_of_the_leader_is_given_up_and_the_leader_is_not_killed()
    {
        var (silent, cloned) = (Followers()[0], Followers()[1]);
        var epoch = await _leader.EpochAsync();
        await silent.StopAsync();
        await File.AppendAllTextAsync(silent.ConfigFile, "tags: {nosync: true}\n");
        silent.Start();
        await _leader.UntilAsync(
            "an epoch counts on one follower",
            async () => await _leader.EpochAsync() > epoch && await _leader.FollowersAsync() == 2
                && (await _leader.ViewAsync()).GetProperty("established").GetBoolean(),
            within: 60);
        await using var probe = await WritersProbe.StartAsync((_, within) => ConnectAsync(within), [1], leader: 1);
        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 60);
        epoch = await _leader.EpochAsync();

        await silent.StopAsync();
        await cloned.UntilAsync("its agent is missed", async () => (await cloned.ViewAsync()).GetProperty("members").EnumerateArray()
            .Any(m => m.GetProperty("liveness").GetString() == "confirmed"), within: 60);
        await _leader.RunCliAsync("reinit", cloned.Host, "--yes", "--no-wait");
        silent.Start();

        await cloned.UntilPrintedAsync("waits for commits that no follower acknowledges", within: 120);
        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 120);
        Assert.Equal(epoch, await _leader.EpochAsync());
        var (user, password) = _leader.Account();
        await probe.EveryRowIsEverywhereAsync([.. Nodes.Select(n => n.Host)], user, password, within: 60);
    }

    private List<AgentNode> Followers() => [.. Nodes.Where(n => n != _leader)];

    private static async Task CrashAsync(AgentNode node)
    {
        var pid = 0;
        await node.UntilAsync("it reports the pid of its mysqld", async () => (pid = (await node.ViewAsync()).GetProperty("members")
            .EnumerateArray().Single(m => m.GetProperty("address").GetProperty("host").GetString() == node.Host)
            .GetProperty("mysqldPid").GetInt32()) > 0, within: 60);
        _ = Signals.TrySend(pid, Signal.Kill);
    }

    /// <summary>Uses a long timeout: the test checks only that writes resume, however slow the machine is.</summary>
    private async Task<DbConnection> ConnectAsync(double within)
    {
        return await _leader.ConnectAsync(ClusterNode.LeaderPort, Math.Max(within, 30));
    }
}
