using System.Diagnostics;
using System.Text.RegularExpressions;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Faults;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Clusters.Verification;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.PowerCuts;

/// <summary>R24: with one flush, a power cut loses no acknowledged commit and changes no row. Each test has its own cluster.</summary>
[Collection(AgentCollection.Name)]
[Trait(Lane.OnDisk, "yes")]
public sealed partial class PowerCutTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const string Needs = "needs root, loop devices and a C compiler";

    private static readonly string[] Kinds = ["leader", "follower", "two", "all"];

    private readonly JudgedCluster _cluster = new();
    private readonly Random _random = new(Scale.Seed);

    public static bool CanRun => LoopDisk.SkipReason is null && NodeClock.SkipReason is null;

    public async ValueTask InitializeAsync()
    {
        output.WriteLine($"TEST_SEED={Scale.Seed}");
        await _cluster.StartAsync();
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact(Skip = Needs, SkipUnless = nameof(CanRun))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task One_flush_is_switched_under_load_and_survives_a_cut_of_all_nodes()
    {
        int[] all = [.. SandboxCluster.Numbers];
        await StatusShowsAsync(inForce: 0);
        await _cluster.BeginWritesAsync();
        await _cluster.SwitchOnAsync();
        await StatusShowsAsync(inForce: all.Length);

        await _cluster.WriteUnsyncedAsync();
        await _cluster.CutAsync(all);
        Array.ForEach(all, _cluster.Faults.Launch);
        var afterCut = await _cluster.JudgeAsync();
        output.WriteLine(Describe(afterCut));
        Assert.All(afterCut, recovery => Assert.NotEmpty(recovery.Replays));
        Assert.Contains(afterCut, recovery => recovery.Replays.Sum() > 0);

        await _cluster.BeginWritesAsync();
        await _cluster.WriteUnsyncedAsync();
        _cluster.Faults[_cluster.Leader].SendSignal(Signal.Kill, mysqld: true);
        Assert.All(await _cluster.JudgeAsync(), recovery => Assert.Empty(recovery.Replays));

        // This precedes the restarts below: a restarted leader's agent keeps ten leases for some seconds.
        await StallTheLeadersDiskAsync();

        // The sandbox would start the agents with the host's boot id, which is no longer that of their servers.
        await _cluster.BeginWritesAsync();
        foreach (var node in all)
        {
            _cluster.Files[node].Configure(oneFlush: false);
            await _cluster.Faults.RestartAsync(node);
            await StatusShowsAsync(inForce: all.Length - node);
            _ = await _cluster.Faults.HealthyAsync(JudgedCluster.Patience);
        }

        await _cluster.WriteAsync(100);
        _ = await _cluster.JudgeAsync(oneFlush: false);
        await _cluster.AssertNoWriteFailedAsync();
        Assert.DoesNotContain(_cluster.Files.Values, files => files.NeedsReplay);
    }

    [Fact(Skip = Needs, SkipUnless = nameof(CanRun))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Repeated_cuts_leave_the_rows_of_an_independent_server()
    {
        // The writers' account may not flush logs. With this size, about every second round has a rotation.
        _ = await RepairCluster.CommandAsync("config", "set", "max_binlog_size=262144");
        await _cluster.SwitchOnAsync();
        var cuts = Scale.Number("TEST_CUTS") ?? Scale.Of(nightly: 8, soak: 100);
        var recoveries = new List<NodeRecovery>();
        var commits = 0;
        for (var cut = 0; cut < cuts; cut++)
        {
            recoveries.AddRange(await SurviveAsync(cut));
            commits += _cluster.Acknowledged;
        }

        var replays = recoveries.SelectMany(recovery => recovery.Replays).ToList();
        var withTransactions = replays.Count(count => count > 0);
        output.WriteLine(
            $"{cuts} cuts, {Enumerable.Range(0, cuts).Count(HasSecondCut)} with a second one; {commits} acknowledged commits;"
            + $" {replays.Sum()} transactions in {withTransactions} of {replays.Count} replays;"
            + $" {recoveries.Count(r => r.IsCloned)} clones, {recoveries.Count(r => r.IsClonedForXa)} of them for XA");
        Assert.True(withTransactions * 2 >= cuts, "too few cuts took commits from InnoDB: find what syncs the redo log");
    }

    [Fact(Skip = Needs, SkipUnless = nameof(CanRun))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_follower_whose_log_cannot_be_replayed_is_reported_and_cloned()
    {
        var follower = await CutFollowerAsync();
        var log = _cluster.Files[follower].LastBinlog;
        RepairCluster.Overwrite(log, new FileInfo(log).Length / 2, [.. "damaged!"u8]);
        _cluster.Faults.Launch(follower);

        var recovery = (await _cluster.JudgeAsync(damaged: follower))[follower - 1];
        var defects = string.Join('\n', await _cluster.Faults[follower].EventsAsync("data-defect"));
        Assert.Contains($"{Path.GetFileName(log)} is damaged", defects, StringComparison.Ordinal);
        Assert.True(recovery.Logged(NodeRecovery.ReplayFailed), recovery.Log);
        Assert.True(recovery.IsCloned, recovery.Log);
        Assert.Empty(recovery.Replays);
    }

    /// <summary>The lease of 3 s is renewed until the disk has completed nothing for 4 s. That is noticed within 2 s.</summary>
    private async Task StallTheLeadersDiskAsync()
    {
        var epoch = await _cluster.Faults[_cluster.Follower].EpochAsync();
        await _cluster.BeginWritesAsync();
        _cluster.Faults.Disk(_cluster.Leader).Stall();
        var stalled = Stopwatch.StartNew();
        await FaultCluster.ReactionAsync(
            "another node leads", within: 20, async () => await _cluster.Faults[_cluster.Follower].EpochAsync() > epoch);
        output.WriteLine($"another node leads {stalled.Elapsed.TotalSeconds:0.0} s after the disk stood still");
        Assert.InRange(stalled.Elapsed.TotalSeconds, 5, 20);
        await _cluster.Faults.HealAsync();
        _ = await _cluster.JudgeAsync();
    }

    /// <summary>Every second cut of each kind, and half of each four.</summary>
    private static bool HasSecondCut(int cut) => (cut + (cut / Kinds.Length)) % 2 == 1;

    private static Task StatusShowsAsync(int inForce) => Eventually.HoldsAsync(
        $"status shows one flush on {inForce} nodes",
        async () => await MysqlhaProgram.RunAsync("status", "--json") is (0, var json, _) && InForce().Count(json) == inForce,
        every: TimeSpan.FromMilliseconds(500));

    [GeneratedRegex(@"""inForce"":\s*true")]
    private static partial Regex InForce();

    private string Describe(IEnumerable<NodeRecovery> recoveries) =>
        $"{_cluster.Acknowledged} commits; {string.Join(", ", recoveries)}; all rows are equal";

    private async Task<int> CutFollowerAsync()
    {
        await _cluster.SwitchOnAsync();
        await _cluster.BeginWritesAsync();
        await _cluster.WriteUnsyncedAsync();
        await _cluster.CutAsync(_cluster.Follower);
        return _cluster.Follower;
    }

    private async Task<NodeRecovery[]> SurviveAsync(int cut)
    {
        var clock = Stopwatch.StartNew();
        var kind = Kinds[cut % Kinds.Length];
        var nodes = NodesOf(kind);
        var line = $"cut {cut + 1}, {kind} ({string.Join(", ", nodes)}; node {_cluster.Leader} led)";
        var outcome = "FAILED";
        try
        {
            await _cluster.BeginWritesAsync();
            await _cluster.WriteAsync(_random.Next(150, 350));
            await _cluster.CutAsync(nodes);
            Assert.All(nodes, node => Assert.True(_cluster.Files[node].NeedsReplay, $"node {node} has lost its note"));
            if (HasSecondCut(cut))
            {
                line += await CutRecoveryAsync(nodes);
            }

            Array.ForEach(nodes, _cluster.Faults.Launch);
            var recoveries = await _cluster.JudgeAsync();
            outcome = Describe(recoveries.Where(recovery => nodes.Contains(recovery.Node) || recovery.IsCloned));
            return recoveries;
        }
        finally
        {
            output.WriteLine($"{line}: {outcome}; {clock.Elapsed.TotalSeconds:0} s");
        }
    }

    private int[] NodesOf(string kind)
    {
        int[] shuffled = [.. SandboxCluster.Numbers];
        _random.Shuffle(shuffled);
        return kind switch
        {
            "leader" => [_cluster.Leader],
            "follower" => [shuffled.First(node => node != _cluster.Leader)],
            "two" => shuffled[..2],
            _ => shuffled,
        };
    }

    /// <summary>Starts the nodes, and cuts them again soon after the first one reaches a random phase. Returns what was hit.</summary>
    private async Task<string> CutRecoveryAsync(int[] nodes)
    {
        var phases = Enum.GetValues<RecoveryPhase>();
        var phase = phases[_random.Next(phases.Length)];
        var delay = _random.Next(phase is RecoveryPhase.PrivateStart or RecoveryPhase.NormalStart ? 1500 : 150);
        var since = DateTime.UtcNow;
        Array.ForEach(nodes, _cluster.Faults.Launch);
        await Eventually.HoldsAsync(
            $"a node reaches {phase}", () => nodes.Any(node => _cluster.Files[node].HasReached(phase, since)), JudgedCluster.Patience);
        await Task.Delay(delay);
        _cluster.Faults.CutPower(nodes);
        await _cluster.Faults.HealAsync();
        return $", again {delay} ms after {phase} with {nodes.Count(node => _cluster.Files[node].NeedsReplay)} replays unfinished";
    }
}
