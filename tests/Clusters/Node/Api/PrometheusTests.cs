using System.Diagnostics;
using System.Globalization;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Prometheus;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Api;

/// <summary>
/// Runs Prometheus against a real cluster, with the rules and dashboard from docs/, and checks the alerts when nodes are lost. The scrape
/// interval and every alert's "for" are one second; the promtool test covers the real durations.
/// </summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class PrometheusTests(SandboxCluster cluster, ITestOutputHelper output)
{
    [Fact(Skip = "needs prometheus", SkipUnless = nameof(Has.Prometheus), SkipType = typeof(Has))]
    public async Task Alerts_fire_when_nodes_are_lost_and_end_when_they_are_back_and_each_expression_finds_its_series()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var token = await MysqlhaProgram.RunAsync("token", "read", "--ring-key", cluster[1].KeyFile);
        var authority = await MysqlhaProgram.RunAsync("ring", "ca", "--ring-key", cluster[1].KeyFile);
        await using var prometheus = await RunningPrometheus.StartAsync(
            $"{SandboxCluster.AddressOf(8)}:9090", SandboxCluster.Numbers.Select(SandboxCluster.AddressOf),
            token.Output, authority.Output, TimeSpan.FromSeconds(60));
        await FiringAsync(prometheus, "all is well", within: 60, all: []);

        Assert.Equal(0, (await MysqlhaProgram.RunAsync("pause")).Exit);
        await FiringAsync(prometheus, "paused", within: 20, "MysqlhaPaused");
        Assert.Equal(0, (await MysqlhaProgram.RunAsync("resume")).Exit);

        var before = await FailoversAsync(prometheus);
        await SandboxProgram.RunAsync("kill-node", Text(leader));
        await FiringAsync(
            prometheus, "the leader is killed", within: 60, "MysqlhaAgentDown", "MysqlhaMemberGone", "MysqlhaFailover");
        var next = (await cluster.OtherLeaderAsync(leader, within: 10)).LeaderNumber;
        await EveryExpressionAsync(prometheus);
        // Each surviving agent has counted this failover, in addition to those of earlier tests.
        var after = await FailoversAsync(prometheus);
        Assert.Equal(2, after.Count);
        Assert.All(after, now => Assert.Equal(before.GetValueOrDefault(now.Key) + 1, now.Value));

        await SandboxProgram.RunAsync("kill-node", Text(SandboxCluster.Numbers.Single(n => n != leader && n != next)));
        await FiringAsync(
            prometheus, "the other follower too", within: 60, "MysqlhaNoLeader", "MysqlhaNoQuorum", "MysqlhaFailoverImpossible");

        _ = await cluster.ReadyAsync(within: 60);
        await FiringAsync(prometheus, "all are back", within: 90, all: ["MysqlhaFailover", "MysqlhaTransactionsArchived"]);
    }

    /// <summary>Every expression must run without an error, and return a series if the cluster has one.</summary>
    private async Task EveryExpressionAsync(RunningPrometheus prometheus)
    {
        // These panels may have no data while two of three nodes are healthy, and there is no standby.
        string[] mayBeEmpty =
        [
            "Alerts and reasons", "Changes of leader", "Time until the disk is full", "Closed sessions", "Interrupted commands",
            "Lag of standbys", "Time since standbys were proved equal",
        ];
        foreach (var (title, expression) in Dashboard.Expressions(RunningPrometheus.Cluster))
        {
            var found = await prometheus.QueryAsync(expression);
            output.WriteLine($"{title}: {expression}: {found.Count} series");
            Assert.True(found.Count > 0 || mayBeEmpty.Contains(title), $"{title}: nothing is found for {expression}");
        }

        foreach (var alert in AlertRules.All)
        {
            _ = await prometheus.QueryAsync(alert.Expression);
        }

        var phases = await prometheus.QueryAsync("mysqlha_last_change_phase_seconds");
        output.WriteLine(string.Join(", ", phases.Select(p => $"{p.Labels["instance"]} {p.Labels["phase"]} {p.Value}")));
    }

    /// <summary>How many failovers each agent that answers has measured since its start.</summary>
    private static async Task<Dictionary<string, double>> FailoversAsync(RunningPrometheus prometheus)
    {
        const string Sum = $"sum by (instance) (mysqlha_failover_seconds_count{{cluster=\"{RunningPrometheus.Cluster}\"}})";
        return (await prometheus.QueryAsync(Sum)).ToDictionary(found => found.Labels["instance"], found => found.Value);
    }

    /// <summary>Waits until these alerts fire. Others may fire too.</summary>
    private Task FiringAsync(RunningPrometheus prometheus, string when, double within, params string[] some) =>
        UntilAsync(prometheus, when, within, firing => some.All(firing.Contains), string.Join(", ", some));

    /// <summary>Waits until none but these fire, while all three nodes are scraped. This machine's disk may be nearly full.</summary>
    private Task FiringAsync(RunningPrometheus prometheus, string when, double within, IReadOnlyCollection<string> all) =>
        UntilAsync(
            prometheus, when, within, firing => firing.IsSubsetOf([.. all, "MysqlhaDiskFillsUp", "MysqlhaRootDiskLow"]),
            $"none but {string.Join(", ", all)}", nodes: 3);

    private async Task UntilAsync(
        RunningPrometheus prometheus, string when, double within, Func<IReadOnlySet<string>, bool> wanted, string what, int nodes = 0)
    {
        var since = Stopwatch.GetTimestamp();
        var seen = await cluster.ExpectAsync($"{when}: {what}", within, LookAsync, look => look.IsWanted, TimeSpan.FromMilliseconds(200));
        output.WriteLine($"{when}: {seen.Firing} after {Stopwatch.GetElapsedTime(since).TotalSeconds:0.0} s");

        async Task<(bool IsWanted, string Firing)> LookAsync()
        {
            var firing = await prometheus.FiringAsync();
            var scraped = await prometheus.QueryAsync("sum(up{job=\"mysqlha\"})");
            var areScraped = nodes == 0 || (scraped is [var sum] && (int)sum.Value == nodes);
            return (wanted(firing) && areScraped, string.Join(", ", firing));
        }
    }

    private static string Text(int node) => node.ToString(CultureInfo.InvariantCulture);
}
