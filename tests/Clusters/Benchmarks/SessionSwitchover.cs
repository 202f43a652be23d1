using System.Diagnostics;
using MySqlHa.Configuration;
using MySqlHa.Tests.Clusters.Acceptance;
using Xunit;

namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>
/// Switchovers under writers that use one session proxy, or that reconnect to the members of a group. Unlike <see cref="Fault"/>, this
/// does not need to know which node acknowledged a row: a session that moves does not notice it.
/// </summary>
internal static class SessionSwitchover
{
    /// <summary>Once round the nodes, so that the proxy is on the old leader, on the new one and on neither.</summary>
    private const int Times = 3;

    /// <summary>Long enough that no error is a writer's own timeout.</summary>
    private const double Timeout = 30;

    public static IReadOnlyList<Contender> Contenders { get; } = [Contender.Sessions, Contender.GroupDefault, Contender.GroupTuned];

    public static IReadOnlyList<string> Heads { get; } = ["", "longest pause in seconds", "switchovers", "failed statements in all"];

    public static IEnumerable<(string Name, IEnumerable<string> Cells)> Rows(IReadOnlyList<RawNumber> raw) =>
        from contender in Contenders
        let gaps = Figure.Gap(contender, Fault.Switchover).In(raw)
        let errors = BenchmarkReport.Of(raw, contender.Id, "errors", Fault.Switchover.Name)
        where !gaps.Empty
        select (contender.Name, (IEnumerable<string>)[$"{gaps}", $"{gaps.Sorted.Count}", $"{errors.Sorted.Sum()}"]);

    /// <summary>Returns gap and lost as <see cref="Fault"/> does, and errors: statements that were refused or got no reply.</summary>
    public static async Task<IEnumerable<(string System, string Kind, string Of, double Value)>> MeasureAsync(
        Contender contender, BenchmarkedCluster cluster)
    {
        var all = new List<(string Kind, double Value)>();
        for (var time = 0; time < Times; time++)
        {
            var leader = await cluster.ReadyAsync(within: 60);
            await using var probe = cluster is AgentCluster agents
                ? await WritersProbe.StartAsync(
                    (node, within) => agents.ConnectAsync(node, ProxySettings.SessionsPort, within), [1], 1, timeout: Timeout)
                : await WritersProbe.StartAsync(cluster.ConnectAsync, cluster.Nodes, leader, timeout: Timeout);
            await Task.Delay(Random.Shared.Next(1500, 2500));
            var began = Stopwatch.GetTimestamp();
            await Fault.Switchover.Inject(cluster, leader);
            await probe.ProgressAsync(Stopwatch.GetTimestamp(), Timeout);
            all.Add(("gap", probe.LargestGap(began).TotalSeconds));
            var next = await cluster.ReadyAsync(within: 60);
            await probe.StopAsync();
            Assert.True(next != leader, "the same node leads after the switchover; measure on a quieter machine");
            all.AddRange([("errors", probe.Refused(began) + probe.Unanswered(began)), ("lost", await probe.LostAsync(next))]);
        }

        return all.Select(n => (contender.Id, n.Kind, Fault.Switchover.Name, n.Value));
    }
}
