using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using MySqlHa.Connections;
using MySqlHa.Sessions;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Rolling;

/// <summary>
/// Upgrades a cluster from the newest release to the current agent, node by node and under write load, with the commands from
/// the manual. The leader changes while the versions are mixed. A script's results before and after are compared.
/// </summary>
[Collection(AgentCollection.Name)]
[Trait(Lane.Name, Lane.Alone)] // a leader's agent has only seconds for its restart
public sealed partial class RollingTests(ITestOutputHelper output) : OwnCluster
{
    private const string Today = "today";

    private static readonly int[] Lasts = [181, 182, 183];

    private readonly List<InstalledNode> _nodes = [];
    private readonly long _began = Stopwatch.GetTimestamp();

    private static Release Newest => Release.All[^1];

    [Fact(Skip = "needs git's whole history", SkipUnless = nameof(Has.Releases), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_cluster_of_the_newest_release_is_upgraded_under_writes()
    {
        using var script = new OperatorScript(_nodes, Home);
        await CreateClusterAsync(Newest, script);
        var released = await RunAsync(script, () => LoseLastNodeOfReleaseAsync(script));
        _nodes[^1].Start();
        await AllOkAsync();
        await RollOutAsync();
        var current = await RunAsync(script, script.LoseLastNodeAsync);

        // The changelog has an upgrade step for each of these.
        string[] intended = ["healthy: backup now --json: .reason.code: backup-begun, now backup-made"];
        var differences = released.DifferencesTo(current).ToList();
        Repository.None([.. differences.Except(intended), .. intended.Except(differences).Select(line => $"missing: {line}")]);
    }

    /// <summary>
    /// If the lost node was the controller, a slow election can cost the release its leader. Its results are the reference, so the first
    /// node has to lead again.
    /// </summary>
    private async Task LoseLastNodeOfReleaseAsync(OperatorScript script)
    {
        await script.LoseLastNodeAsync();
        await FirstTwoServeAsync();
        var leader = await LeaderAsync();
        if (leader != _nodes[0])
        {
            Note("the release lost its leader together with the last node");
            await SwitchOverAsync(leader, _nodes[0]);
            await FirstTwoServeAsync();
        }
    }

    /// <summary>Leaves the last node down.</summary>
    private async Task<ScriptResults> RunAsync(OperatorScript script, Func<Task> loseLastNode)
    {
        var leader = await LeaderAsync();
        _ = await leader.TypeAsync($"mysqlha wait --address {leader.Agent.Host}");
        if (leader != _nodes[0])
        {
            await SwitchOverAsync(leader, _nodes[0]);
            await AllOkAsync();
        }

        var results = await script.RunAsync(loseLastNode);
        Note($"the script has run:\n{results}");
        return results;
    }

    private async Task RollOutAsync()
    {
        await using var writers = await WriteAsync();
        var leader = await LeaderAsync();
        var (first, second) = (_nodes.First(n => n != leader), _nodes.Last(n => n != leader));
        var alarms = new StackAlarms(_nodes.Select(n => n.Agent));
        await alarms.QuietDuringAsync(UpgradeAsync(first, Today));

        // The older node that is asked first does not know the request.
        var past = await first.TypeAsync($"mysqlha queries --since 5m --address {leader.Agent.Host}");
        Assert.Equal(2, Regex.Count(past, "missing: .*: its agent is too old to keep a history"));

        // Switch over from an old agent to the new one, then fail over from the new one to an old one.
        await alarms.QuietDuringAsync(SwitchOverAsync(leader, first));
        await AllOkAsync();
        await KillMysqldAsync(first, writers);
        await AllOkAsync();

        foreach (var node in new[] { leader, second }.OrderBy(n => n == leader))
        {
            await alarms.QuietDuringAsync(UpgradeAsync(node, Today));
        }

        await AllRunAsync(Today);
        await UntilFollowersVerifyAsync();
        await CheckRowsAsync(writers);
    }

    /// <summary>Changes the leader at every mix of versions. Uses no feature that the old version lacks.</summary>
    [Fact(Skip = "needs git's whole history", SkipUnless = nameof(Has.Releases), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_leader_can_be_upgraded_first_and_all_nodes_can_be_downgraded()
    {
        await CreateClusterAsync(Newest);
        await using var writers = await WriteAsync();
        foreach (var version in new[] { Today, Newest.Version })
        {
            var leader = await LeaderAsync();
            foreach (var node in _nodes.OrderBy(n => n != leader).ToList())
            {
                await UpgradeAsync(node, version);
                leader = await LeaderAsync();
                var next = _nodes[(_nodes.IndexOf(leader) + 1) % _nodes.Count];
                await SwitchOverAsync(leader, next);
                await AllOkAsync();
                await KillMysqldAsync(next, writers);
                await AllOkAsync();
            }

            await AllRunAsync(version);
        }

        await CheckRowsAsync(writers);
    }

    private async Task CreateClusterAsync(Release release, OperatorScript? script = null)
    {
        var old = release.Folder();
        var today = Path.GetDirectoryName(TestedAgent.Packaged) ?? AppContext.BaseDirectory;
        _nodes.AddRange(Lasts.Select(last => new InstalledNode(Home, last, Lasts, (release.Version, old), (Today, today))));
        Nodes.AddRange(_nodes.Select(node => node.Agent));
        if (script is not null)
        {
            await script.ConfigureAsync();
        }

        _nodes.ForEach(n => n.Start());
        _ = await LeaderKnownToAsync(Nodes[0], within: 120);
        await AllRunAsync(release.Version);
        Note($"three nodes of {release} are a cluster");
    }

    /// <summary>Runs the documented commands, which must replace the session proxy, but neither mysqld nor the epoch.</summary>
    private async Task UpgradeAsync(InstalledNode node, string version)
    {
        var (mysqld, epoch) = (await node.MysqldAsync(), await EpochAsync());
        await TypeAsync(node, Documented("# Upgrade the agent")[^1], version);
        Assert.Equal(6451, (await node.Agent.ClusterViewAsync()).Proxy?.Binlog?.Port);
        if (version == Today)
        {
            var proxy = NodeProxy.ControlOf(node.Agent.Data).Identify();
            Assert.StartsWith($"{await node.VersionOfAsync(Today)} ", proxy, StringComparison.Ordinal);
        }

        Assert.True(mysqld == await node.MysqldAsync(), $"{node.Agent.Host}: mysqld was restarted\n{node.Agent.Printed}");
        Assert.Equal(epoch, await EpochAsync());
        Note($"{node.Agent.Host} runs {version}");
    }

    /// <summary>The blocks of commands in a section of the manual.</summary>
    private static List<string[]> Documented(string heading)
    {
        var section = Repository.Lines("docs/operation/upgrade-agent.md").SkipWhile(line => line != heading).Skip(1)
            .TakeWhile(line => !line.StartsWith('#'));
        return
        [
            .. string.Join('\n', section).Split("```").Where((_, part) => part % 2 == 1)
                .Select(block => block.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)),
        ];
    }

    private static async Task TypeAsync(InstalledNode node, string[] lines, string version)
    {
        foreach (var line in lines)
        {
            _ = await node.TypeAsync(DocumentedVersion().Replace(line, $"versions/{version}")
                .Replace("10.0.0.11", node.Agent.Host, StringComparison.Ordinal));
        }
    }

    [GeneratedRegex(@"versions/\d[\w.-]*")]
    private static partial Regex DocumentedVersion();

    /// <summary>The node that is asked for the leader may learn of the change a moment after the command has returned.</summary>
    private async Task SwitchOverAsync(InstalledNode leader, InstalledNode next)
    {
        _ = await leader.TypeAsync($"mysqlha switchover --to {next.Agent.Host}");
        await Nodes[0].UntilAsync($"{next.Agent.Host} leads", async () => await LeaderAsync() == next, within: 10);
    }

    private async Task KillMysqldAsync(InstalledNode leader, WritersProbe writers)
    {
        var epoch = await EpochAsync();
        var killed = Stopwatch.GetTimestamp();
        using (var process = Process.GetProcessById((await leader.SelfAsync()).GetProperty("mysqldPid").GetInt32()))
        {
            process.Kill();
        }

        await writers.ProgressAsync(killed, within: 30, notBy: leader.Agent.Last);
        Assert.Equal(epoch + 1, await EpochAsync());
        Note($"{(await LeaderAsync()).Agent.Host} took over, {writers.LargestGap(killed).TotalSeconds:0.0} s without a write");
    }

    /// <summary>Waits until every node reports that all are healthy.</summary>
    private async Task AllOkAsync()
    {
        foreach (var node in _nodes)
        {
            await node.Agent.UntilAsync("all are ok", async () => IsHealthy(await node.Agent.ViewAsync(), _ => true), within: 60);
        }
    }

    /// <summary>A former leader follows for a while before it has caught up, and its health shows that.</summary>
    private async Task FirstTwoServeAsync()
    {
        static bool Serves(JsonElement member) =>
            member.GetProperty("health").ValueEquals("ok") && !member.GetProperty("role").ValueEquals("none");
        foreach (var node in _nodes.Take(2))
        {
            await node.Agent.UntilAsync("the first two nodes serve", async () =>
            {
                var members = (await node.Agent.ViewAsync()).GetProperty("members").EnumerateArray().Take(2).ToList();
                return members.TrueForAll(Serves) && members.Exists(member => member.GetProperty("writable").GetBoolean());
            }, within: 60);
        }
    }

    private static bool IsHealthy(JsonElement view, Func<JsonElement, bool> fits) =>
        view.GetProperty("members").EnumerateArray().ToList() is { Count: 3 } members
        && members.All(m => m.GetProperty("health").GetString() == "ok" && m.GetProperty("role").GetString() != "none" && fits(m));

    /// <summary>Waits until every node reports that all are healthy and run this version.</summary>
    private async Task AllRunAsync(string version)
    {
        foreach (var node in _nodes)
        {
            var program = await node.VersionOfAsync(version);
            await node.Agent.UntilAsync(
                $"all are ok in version {program}",
                async () => IsHealthy(await node.Agent.ViewAsync(), m => m.GetProperty("agentVersion").GetString() == program),
                within: 60);
        }
    }

    private Task<WritersProbe> WriteAsync()
    {
        var (user, password) = Nodes[0].Account();
        return StartAsync();

        async Task<WritersProbe> StartAsync() => await WritersProbe.StartAsync(
            (last, within) => SqlClient.OpenAsync(MysqlDriver.Remote(AgentNode.Address(last), 3306, user, password), within),
            Lasts,
            (await LeaderAsync()).Agent.Last,
            pause: TimeSpan.FromMilliseconds(20));
    }

    private async Task CheckRowsAsync(WritersProbe writers)
    {
        var (user, password) = Nodes[0].Account();
        await writers.EveryRowIsEverywhereAsync([.. _nodes.Select(n => n.Agent.Host)], user, password);
        Note($"{writers.Count} acknowledged rows are on all nodes");
    }

    private async Task<InstalledNode> LeaderAsync()
    {
        var leader = await LeaderKnownToAsync(Nodes[0], within: 30);
        return _nodes.Single(node => node.Agent == leader);
    }

    private async Task<long> EpochAsync()
    {
        JsonElement[] views = await Task.WhenAll(_nodes.Select(n => n.Agent.ViewAsync()));
        return views.Max(v => v.GetProperty("epoch").GetInt64());
    }

    private protected override async ValueTask ReleaseAsync()
    {
        foreach (var node in _nodes)
        {
            await node.EndGuardAsync();
        }
    }

    private void Note(string what) => output.WriteLine($"{Stopwatch.GetElapsedTime(_began).TotalSeconds,5:0.0} s  {what}");
}
