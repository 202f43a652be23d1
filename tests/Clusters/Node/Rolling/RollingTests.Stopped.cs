using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Rolling;

/// <summary>Clusters of the releases that share no ring with the current agent.</summary>
public sealed partial class RollingTests
{
    private const string StoppedUpgrade = "## From 0.5.0 and older";

    public static TheoryData<string> OlderReleases => [.. Release.All.SkipLast(1).Select(release => release.Version)];

    [Theory(Skip = "needs git's whole history", SkipUnless = nameof(Has.Releases), SkipType = typeof(Has))]
    [MemberData(nameof(OlderReleases))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_cluster_of_an_older_release_is_upgraded_with_all_agents_stopped_and_keeps_every_row(string version)
    {
        await CreateClusterAsync(Release.Named(version));
        await using var writers = await WriteAsync();
        // The release leaves several epochs behind, and writes are under way when it stops.
        await KillMysqldAsync(await LeaderAsync(), writers);
        await AllOkAsync();

        var stopped = Stopwatch.GetTimestamp();
        await UpgradeStoppedAsync();

        await writers.ProgressAsync(Stopwatch.GetTimestamp(), within: 30);
        Note($"{writers.LargestGap(stopped).TotalSeconds:0.0} s without a write");
        await Nodes[0].UntilAsync(
            "clients can verify every server",
            async () => IsHealthy(await Nodes[0].ViewAsync(), m => m.GetProperty("certificate").GetString() == "cluster"),
            within: 60);
        await KillMysqldAsync(await LeaderAsync(), writers);
        await AllOkAsync();
        await CheckRowsAsync(writers);
    }

    [Theory(Skip = "needs git's whole history", SkipUnless = nameof(Has.Releases), SkipType = typeof(Has))]
    [MemberData(nameof(OlderReleases))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Older_members_are_named_and_no_row_is_lost_if_their_cluster_is_rolled_all_the_same(string version)
    {
        await CreateClusterAsync(Release.Named(version));
        await using var writers = await WriteAsync();
        var leader = await LeaderAsync();
        var older = _nodes.OrderBy(node => node == leader).ToList();
        var installAndStart = Documented(StoppedUpgrade)[1];
        while (older is [var node, .. var rest])
        {
            older = rest;
            await TypeAsync(node, installAndStart, Today);
            await node.Agent.UntilAsync("it names exactly the older members", async () =>
            {
                var view = await node.Agent.ClusterViewAsync();
                var named = view.Members.Where(member => member.Problems.Any(problem => problem.Is(ReasonCodes.OlderAgent)));
                return named.Select(member => member.Address.Host).ToHashSet().SetEquals(rest.Select(other => other.Agent.Host));
            }, within: 60);
            if (rest is [_])
            {
                await writers.ProgressAsync(Stopwatch.GetTimestamp(), within: 60, notBy: leader.Agent.Last);
            }

            foreach (var command in rest is [] ? [] : (string[])["status", "explain"])
            {
                var (_, said, _) = await node.TryAsync($"mysqlha {command} --address {node.Agent.Host}");
                Note($"{node.Agent.Host}: {command}\n{said}");
                Assert.Contains("stop all agents", said, StringComparison.Ordinal);
            }
        }

        await AllRunAsync(Today);
        await CheckRowsAsync(writers);
    }

    /// <summary>Runs each documented step on every node, the leader last.</summary>
    private async Task UpgradeStoppedAsync()
    {
        var leader = await ElectedAsync();
        var steps = Documented(StoppedUpgrade);
        Assert.Equal(3, steps.Count);
        foreach (var step in steps)
        {
            foreach (var node in _nodes.OrderBy(node => node == leader))
            {
                await TypeAsync(node, step, Today);
            }

            Note($"all nodes have run '{step[^1]}'");
        }

        await AllRunAsync(Today);
    }
}
