using System.Diagnostics;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>
/// One fault of each kind on an overloaded machine. The leader may change, but no row may be lost and no healthy mysqld killed.
/// </summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(FaultCollection.Name)]
[Trait(Lane.Name, Lane.Busy)]
public sealed class OverloadTests(FaultCluster cluster)
{
    private const double Within = 240;

    private static readonly string[] UnhealthyLeader =
        ["the leader's mysqld is frozen", "the leader's disk is full", "the leader's disk is read-only", "the leader's disk stands still"];

    private static readonly string[] Others =
    [
        "the leader's mysqld is killed", "the leader's node is killed", "a follower's agent is frozen", "the agent of the leader restarts",
        "a switchover", "the leader is cut off", "no mysqld hears the leader's", "a follower's links flap",
        "a fifth of all packets between nodes is lost for six seconds", "a follower's disk is slow",
        "the leader's clock jumps an hour ahead", "the leader is killed when a follower is 30 s behind",
    ];

    public static TheoryData<string> Kinds => [.. Others, .. UnhealthyLeader];

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_fault_costs_no_row_and_no_healthy_server(string name)
    {
        var fault = InjectedFault.OrSkip(name);
        using var load = BusyMachine.Overloaded();
        var killed = new KilledServers();
        var leader = (await cluster.ReadyAsync(Within)).LeaderNumber;
        var followers = SandboxCluster.Numbers.Where(n => n != leader).ToArray();
        await using var probe = await WritersProbe.StartAsync(
            cluster.ConnectAsync, SandboxCluster.Numbers, leader, pause: TimeSpan.FromMilliseconds(40), timeout: 5);
        await fault.Inject(cluster, leader, followers);
        cluster.DelayEachSyncOfSlowDisks();

        // A frozen or silent leader keeps its lease for some seconds.
        await probe.ProgressAsync(Stopwatch.GetTimestamp() + (4 * Stopwatch.Frequency), Within);
        await fault.Alarm.CheckAsync();

        _ = await cluster.ReadyAsync(Within);
        await probe.EveryRowIsEverywhereAsync(cluster, Within);
        var needless = killed.Needless(UnhealthyLeader.Contains(name) ? followers : null);
        await cluster.AssertAsync(needless.Count == 0, string.Join('\n', needless));
        await StackAlarms.OfSandbox.AllEndAsync();
    }
}
