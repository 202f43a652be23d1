using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Faults;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Prometheus;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>While a real commit hangs, each node reports it to CloudWatch and to Prometheus' critical rule.</summary>
[Collection(ClusterCollection.Name)]
public sealed partial class HangingCommitsTests(SandboxCluster cluster)
{
    [Fact(Skip = "needs root and nft", SkipUnless = nameof(Has.Partitions), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public Task Servers_that_cannot_reach_each_other_raise_the_alarms()
    {
        var rules = new PacketRules();
        return PlayAsync(_ => rules.CutAsync([1, 2, 3], [1, 2, 3], Plane.Data), _ => rules.ClearAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task Followers_that_are_connected_but_hang_raise_the_alarms() =>
        PlayAsync(status => SignalFollowersAsync(status, Signal.Stop), status => SignalFollowersAsync(status, Signal.Continue));

    private static Task SignalFollowersAsync(SandboxStatus status, int signal)
    {
        var followers = status.Nodes.Where((_, index) => index != status.LeaderNumber - 1);
        foreach (var server in followers.Select(node => LiveProcess.Read(node.MysqldPid)).OfType<LiveProcess>())
        {
            _ = Signal.Send(server, signal);
        }

        return Task.CompletedTask;
    }

    private static Task AllReportAsync(bool alarm) => Task.WhenAll(SandboxCluster.Numbers.Select(async node =>
    {
        var host = SandboxCluster.AddressOf(node);
        var series = Series().Match(AlertRules.All.Single(rule => rule is { Name: "MysqlhaWritesWait", Severity: "critical" }).Expression);
        await Eventually.HoldsAsync($"the rule's condition is {alarm} on {host}", async () =>
        {
            var metrics = await SandboxCluster.Node(node).MetricsAsync();
            return metrics.Split('\n').Contains($"{series.Value} 1") == alarm;
        });

        var status = await MysqlhaProgram.RunAsync("status", "--json", "--address", host);
        Assert.Equal(0, status.Exit);
        Assert.Equal(alarm, StackAlarms.Holding(ViewReader.View(Encoding.UTF8.GetBytes(status.Output))).Contains("no-leader"));
    }));

    [GeneratedRegex(@"mysqlha_\w+\{[^}]*\}")]
    private static partial Regex Series();

    private async Task PlayAsync(Func<SandboxStatus, Task> harm, Func<SandboxStatus, Task> heal)
    {
        var status = await cluster.ReadyAsync(within: 120);
        await using var client = await cluster.ConnectAsync(status.LeaderNumber, within: 30);
        _ = await SqlClient.DoAsync(client, "CREATE SCHEMA hanging; CREATE TABLE hanging.t (id INT PRIMARY KEY)", within: 30);
        await harm(status);
        var commit = SqlClient.DoAsync(client, "INSERT hanging.t VALUES (1)", within: 180);
        try
        {
            await AllReportAsync(alarm: true);
            Assert.False(commit.IsCompleted);
        }
        finally
        {
            await heal(status);
        }

        Assert.Equal(1, await commit);
        _ = await SqlClient.DoAsync(client, "DROP SCHEMA hanging", within: 30);
        _ = await cluster.HealthyAsync(within: 120);
        await AllReportAsync(alarm: false);
    }
}
