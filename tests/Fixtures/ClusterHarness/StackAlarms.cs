using System.Diagnostics;
using MySqlHa.Cloud;
using MySqlHa.Infra.Plan;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>Evaluates the conditions of the stack's CloudWatch alarms on what the machines of these nodes would report.</summary>
internal sealed class StackAlarms(IEnumerable<ClusterNode> nodes)
{
    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Steady = TimeSpan.FromSeconds(1.5);

    public static StackAlarms OfSandbox { get; } = new(SandboxCluster.Numbers.Select(SandboxCluster.Node));

    /// <summary>The names of the alarms whose conditions hold in a minute with these reports.</summary>
    /// <param name="views">Null: that agent does not answer.</param>
    public static SortedSet<string> Holding(params IEnumerable<ClusterView?> views)
    {
        var reports = views.Select(CloudMetrics.Of).ToList();
        return [.. CloudAlarm.OfCluster(isAlone: false, hasBackups: true).Where(Holds).Select(alarm => alarm.Name)];

        bool Holds(CloudAlarm alarm)
        {
            var values = reports.Where(report => report.ContainsKey(alarm.Metric)).Select(report => report[alarm.Metric]).ToList();
            if (values.Count == 0)
            {
                return alarm.OnSilence;
            }

            var value = alarm.Statistic == "Minimum" ? values.Min() : values.Max();
            return alarm.Below ? value < alarm.Limit : value >= alarm.Limit;
        }
    }

    public Task RaisesAsync(string alarm) => UntilAsync($"the alarm {alarm}", holding => holding.Contains(alarm));

    public Task AllEndAsync() => UntilAsync("no alarm", holding => holding.Count == 0);

    /// <summary>Waits until the alarms are as wanted, and stay so.</summary>
    public async Task UntilAsync(string what, Func<IReadOnlySet<string>, bool> wanted)
    {
        var waited = Stopwatch.StartNew();
        for (var asWanted = new Stopwatch(); asWanted.Elapsed < Steady; await Task.Delay(Every))
        {
            var (holding, views) = await LookAsync();
            if (wanted(holding))
            {
                asWanted.Start();
                continue;
            }

            asWanted.Reset();
            Assert.True(waited.Elapsed.TotalSeconds < 90, $"expected {what}, but found [{string.Join(", ", holding)}]\n{Describe(views)}");
        }
    }

    /// <summary>Fails if a condition holds during the work for as long as Prometheus waits, which is quicker than CloudWatch.</summary>
    /// <param name="announced">Words that a verdict has to show as planned work; null: none.</param>
    public async Task<T> QuietDuringAsync<T>(Task<T> work, string? announced = null)
    {
        await QuietDuringAsync((Task)work, announced);
        return await work;
    }

    /// <inheritdoc cref="QuietDuringAsync{T}"/>
    public async Task QuietDuringAsync(Task work, string? announced = null)
    {
        var since = new Dictionary<string, long>();
        var planned = new HashSet<string>();
        string? failure = null;
        while (failure is null && (!work.IsCompleted || since.Count > 0))
        {
            var (holding, views) = await LookAsync();
            planned.UnionWith(views.SelectMany(view => view?.Verdict.Planned ?? []).Select(one => one.Text));
            since = holding.ToDictionary(alarm => alarm, alarm => since.GetValueOrDefault(alarm, Stopwatch.GetTimestamp()));
            failure = since.Where(alarm => Stopwatch.GetElapsedTime(alarm.Value).TotalSeconds >= SecondsToFire(alarm.Key))
                .Select(alarm => $"expected no alarm, but {alarm.Key} would fire\n{Describe(views)}").FirstOrDefault();
            await Task.Delay(Every);
        }

        await work;
        Assert.True(failure is null, failure);
        if (announced is not null)
        {
            Assert.Contains(planned, text => text.Contains(announced, StringComparison.Ordinal));
        }
    }

    private static int SecondsToFire(string alarm) => alarm switch
    {
        "defect" or "reboot-stopped" => 0,
        "no-leader" => 15,
        "no-failover" => 60,
        _ => 30,
    };

    private static string Describe(ClusterView?[] views) => string.Join('\n', views.Select(view =>
        view is null ? "no answer" : $"{view.Verdict.Summary}: {string.Join(" | ", view.Verdict.Alarms.Select(alarm => alarm.Text))}"));

    private static async Task<ClusterView?> ViewAsync(ClusterNode node)
    {
        try
        {
            var view = await node.ClusterViewAsync(within: 2);
            return view with { Members = [.. view.Members.Select(WithoutTheHost)] };
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return null;
        }
    }

    /// <summary>Memory, root disk and a slowness of all disks are those of the host that runs the tests.</summary>
    private static MemberView WithoutTheHost(MemberView member)
    {
        var isSlowerThanOthers = member.Problems.Any(problem => problem.Code == "slow-disk");
        return member with { Usage = null, SyncMilliseconds = isSlowerThanOthers ? member.SyncMilliseconds : null };
    }

    private async Task<(SortedSet<string> Holding, ClusterView?[] Views)> LookAsync()
    {
        var views = await Task.WhenAll(nodes.Select(ViewAsync));
        return (Holding(views), views);
    }
}
