using System.Diagnostics;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Rolling;

/// <summary>The first rollout of an old stack: today's commands decide, and the agents of the newest release answer.</summary>
public sealed partial class RollingTests
{
    [Fact(Skip = "needs git's whole history", SkipUnless = nameof(Has.Releases), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_steps_of_the_stack_work_with_the_agents_of_the_newest_release()
    {
        const string Stack = $"/opt/mysqlha/versions/{Today}/mysqlha stack";
        await CreateClusterAsync(Newest);
        await using var writers = await WriteAsync();
        var leader = await LeaderAsync();
        var follower = _nodes.First(node => node != leader);
        var names = await Task.WhenAll(_nodes.Select(async node => (await node.SelfAsync()).GetProperty("name").GetString()));
        async Task StepAsync(InstalledNode node, string words, string expected = "", int exit = 0)
        {
            var peers = string.Concat(_nodes.Where(other => other != node).Select(other => $" --peer {other.Agent.Host}"));
            var run = await node.TryAsync($"{Stack} {words} --node {names[_nodes.IndexOf(node)]}{peers}");
            Assert.True(run.Exit == exit && run.Output.Contains(expected, StringComparison.Ordinal), $"{words}: {run}");
        }

        await StepAsync(follower, "founded");
        await StepAsync(follower, "turn --round first");
        await StepAsync(leader, "turn --round first", exit: 4);
        await StepAsync(leader, $"members --keep {string.Join(' ', names)} --voters 3", "; 3 vote");
        await StepAsync(leader, "versions --wanted 8.0.1", $" on {names[2]}");
        var program = Path.Combine(Home, "mysqld");
        _ = File.CreateSymbolicLink(program, $"/proc/{(await leader.SelfAsync()).GetProperty("mysqldPid")}/exe");
        await StepAsync(leader, $"upgrade --mysqld {program}", "running MySQL");

        await StepAsync(leader, "turn --round last", "switching over");
        await writers.ProgressAsync(Stopwatch.GetTimestamp(), within: 30, notBy: leader.Agent.Last);
        await StepAsync(leader, "rejoin --release r1", $"(agent {await leader.VersionOfAsync(Newest.Version)}) as follower");

        await AllOkAsync();
        var next = await LeaderAsync();
        _ = await next.TypeAsync($"{Stack} hand-over");
        await writers.ProgressAsync(Stopwatch.GetTimestamp(), within: 30, notBy: next.Agent.Last);
        await CheckRowsAsync(writers);
    }
}
