using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Membership;

/// <summary>Operator commands grow one node to three, then add and remove a fourth, while clients write.</summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class GrowingTests(ITestOutputHelper output) : OwnCluster
{
    private static readonly int First = int.Parse(SandboxCluster.BaseIp.Split('.')[3], CultureInfo.InvariantCulture) + 3;


    [Fact]
    public async Task One_node_grows_to_three_and_adds_a_fourth_without_losing_a_row()
    {
        var one = Add();
        one.Configure("topology: standalone");
        one.Start();
        await one.UntilAsync("it leads itself", async () => await one.LeaderAsync() == one.Host, within: 120);
        Assert.Contains("topology standalone", await one.ReasonsAsync(), StringComparison.Ordinal);
        await RefusedAsync("topology leader", "switchover");
        await using var probe = await WritersProbe.StartAsync(ConnectAsync, [1], leader: 1);

        var since = Stopwatch.GetTimestamp();
        await CrashAsync(one);
        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 60);
        Log("mysqld crashed and leads again", since, probe);

        // mysqld reads this setting only at startup.
        await ExpectSuccessAsync("config", "set", "innodb_read_io_threads=7");
        await RefusedAsync("--interrupt-writes", "restart-mysqld", "1");
        await RefusedAsync("--interrupt-writes", "restart-mysqld", "--rolling", "--all");
        since = Stopwatch.GetTimestamp();
        await ExpectSuccessAsync("restart-mysqld", "1", "--interrupt-writes", "--yes");
        var (person, secret) = Nodes[0].Account();
        Assert.Equal(["7"], await one.ReadAsync("SELECT CAST(@@global.innodb_read_io_threads AS CHAR)", person, secret));
        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 60);
        Log("mysqld was restarted and leads again", since, probe);

        since = Stopwatch.GetTimestamp();
        await one.StopAsync();
        one.Configure("topology: leader");
        one.Start();
        await one.UntilAsync("it still leads", async () => await one.LeaderAsync() == one.Host, within: 60);
        var (two, three) = (Add(First), Add(First));
        two.Start();
        three.Start();
        await UntilVotersAsync(one, two, three);
        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 20);
        Log("one became three", since, probe);

        await one.StopAsync();
        one.Configure("topology: standalone");
        var (code, printed) = await one.RefusedAsync();
        Assert.Equal(1, code);
        Assert.Contains("a cluster does not shrink to one node", printed, StringComparison.Ordinal);
        one.Configure();
        one.Start();
        await UntilVotersAsync(one, two, three);

        var four = Add();
        await RefusedAsync("nobody answers", "add", four.Host);
        four.Start();
        var words = $"mysqlha add {four.Host}";
        await four.UntilAsync("it waits", async () => (await four.ReasonsAsync()).Contains(words, StringComparison.Ordinal), 60);
        await ExpectSuccessAsync("add", four.Host, "--follower", "--timeout", "120s");
        await UntilVotersAsync(one, two, three);
        await RefusedAsync("is a member already", "add", four.Host);
        await ExpectSuccessAsync("add", four.Host, "--voter", "--timeout", "120s");
        await one.UntilAsync(
            "it votes, as one of three, and the epoch with it is established",
            async () => await VotersAsync() is { Count: 3 } voters && voters.Contains(four.Host)
                && (await one.ViewAsync()).GetProperty("established").GetBoolean(),
            within: 60);
        await ExpectSuccessAsync("remove", four.Host, "--yes");
        await UntilVotersAsync(one, two, three);
        await RefusedAsync("empty its data directory", "add", four.Host);
        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 20);

        output.WriteLine($"{probe.Count} rows");
        var (user, password) = Nodes[0].Account();
        await probe.EveryRowIsEverywhereAsync([one.Host, two.Host, three.Host], user, password, within: 30);
    }

    private AgentNode Add(params int[] peers) => AddNode(First + Nodes.Count, peers);

    private void Log(string what, long since, WritersProbe probe) => output.WriteLine(
        $"{what}: {Stopwatch.GetElapsedTime(since).TotalSeconds:0.0} s, the longest time without a row "
        + $"{probe.LargestGap(since).TotalSeconds:0.0} s");

    private static async Task CrashAsync(AgentNode node)
    {
        var pid = (await node.ViewAsync()).GetProperty("members")[0].GetProperty("mysqldPid").GetInt32();
        _ = Signals.TrySend(pid, Signal.Kill);
    }

    private async Task UntilVotersAsync(params AgentNode[] nodes) => await nodes[0].UntilAsync(
        "these nodes vote, and all but the leader acknowledge",
        async () => (await VotersAsync()).SequenceEqual(nodes.Select(n => n.Host))
            && await Nodes[0].ViewAsync() is var view && view.GetProperty("established").GetBoolean()
            && view.GetProperty("ackers").GetArrayLength() == nodes.Length - 1 && (await Nodes[0].LeaderAsync()).Length > 0,
        within: 180);

    private async Task<List<string>> VotersAsync() => [.. (await Nodes[0].ViewAsync()).GetProperty("members").EnumerateArray()
        .Where(m => m.GetProperty("standing").GetString() == "voter")
        .Select(m => m.GetProperty("address").GetProperty("host").GetString()!).Order(StringComparer.Ordinal)];

    private async Task ExpectSuccessAsync(params string[] words)
    {
        var run = await Nodes[0].TryCliAsync(words);
        output.WriteLine($"mysqlha {string.Join(' ', words)}:\n{run.Output}");
        Assert.True(run.Code == 0, $"{string.Join(' ', words)}: {run.Code}: {run.Error}");
    }

    private async Task RefusedAsync(string says, params string[] words)
    {
        var run = await Nodes[0].TryCliAsync(words);
        Assert.True(run.Code == 4, $"{string.Join(' ', words)}: {run.Code}: {run.Output}{run.Error}");
        Assert.Contains(says, run.Error, StringComparison.Ordinal);
    }

    /// <summary>Connects to the current leader through the first node's proxy.</summary>
    private Task<DbConnection> ConnectAsync(int node, double within) =>
        Nodes[node - 1].ConnectAsync(ClusterNode.LeaderPort, within, Nodes[0].Account());
}
