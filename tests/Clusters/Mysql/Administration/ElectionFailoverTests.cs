using System.Collections.Concurrent;
using System.Diagnostics;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ApplicationLeases;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Administration;

/// <summary>Applications that elect a leader among themselves, by port 6446 of any node, while the cluster changes its own.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ElectionFailoverTests(SandboxCluster cluster, ITestOutputHelper output)
{
    private const int ReadWrite = 6446;

    [Fact]
    public async Task At_most_one_candidate_leads_across_failovers_and_switchovers_and_one_soon_leads_again()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var (exit, _, errors) = await MysqlhaProgram.RunAsync("election", "install");
        Assert.True(exit == 0, errors);
        var lease = TimeSpan.FromSeconds(3);
        var beliefs = new ConcurrentQueue<Belief>();
        using var stop = new CancellationTokenSource();
        var candidates = Enumerable.Range(0, 10)
            .Select(i => new Candidate(
                "jobs", $"c{i}", lease, timeout: lease, () => cluster.ConnectThroughAsync((i % 3) + 1, ReadWrite, within: 3), beliefs,
                seed: i))
            .ToList();
        var running = candidates.Select(c => Task.Run(() => c.RunAsync(stop.Token))).ToList();
        _ = await WaitForLeaderAsync(beliefs, since: 0, within: 15);
        string[] crash = ["kill-node", "leader", "--mysqld"];
        foreach (var fault in (string[][])[crash, ["switchover"], crash, ["switchover"]])
        {
            var injected = Stopwatch.GetTimestamp();
            await SandboxProgram.RunAsync(fault);
            leader = (await cluster.OtherLeaderAsync(leader, within: 40)).LeaderNumber;
            var others = Stopwatch.GetTimestamp();
            var next = await WaitForLeaderAsync(beliefs, others, lease.TotalSeconds + 20);
            output.WriteLine($"{string.Join(' ', fault)}: {next.Candidate} was confirmed under the next leader, in term {next.Term}, "
                + $"{Stopwatch.GetElapsedTime(injected, next.From).TotalSeconds:0.0} s after the command began");
            _ = await cluster.HealthyAsync(within: 60);
        }

        await Eventually.HoldsAsync(
            "six elections take place", () => beliefs.DistinctBy(b => b.Term).Count() >= 6, seconds: 120, TimeSpan.FromMilliseconds(100));
        await stop.CancelAsync();
        await Task.WhenAll(running);
        output.WriteLine($"{beliefs.Count} beliefs, {beliefs.Max(b => b.Term)} terms; errors: {Candidate.ErrorsOf(candidates)}");
        Assert.Empty(BeliefCheck.Violations(beliefs));
    }

    /// <summary>Waits for the first candidate that is confirmed as leader after the given timestamp.</summary>
    private static async Task<Belief> WaitForLeaderAsync(ConcurrentQueue<Belief> beliefs, long since, double within)
    {
        await Eventually.HoldsAsync("somebody leads", () => beliefs.Any(b => b.From > since), within, TimeSpan.FromMilliseconds(20));
        return beliefs.Where(b => b.From > since).MinBy(b => b.From)!;
    }
}
