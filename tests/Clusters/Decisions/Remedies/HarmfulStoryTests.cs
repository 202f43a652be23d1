using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Failover;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Remedies;

/// <summary>Statements that are too large for the disks of a cluster, and leaders that are lost at the worst moment.</summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class HarmfulStoryTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const long MiB = 1 << 20;
    private readonly ClusterOnDisks<SmallDisk> _cluster = new(data => new SmallDisk(data, mebibytes: 900), output);

    private List<AgentNode> Nodes => _cluster.Nodes;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    public async Task No_statement_takes_the_cluster_down()
    {
        var leader = await _cluster.StartAsync();
        await StatementsFillTheDiskAsync(leader);
        var second = await ServerCrashesOnAFullDiskAsync(leader);
        var third = await OnlyALaggardHasTheLastCommitsAsync(second);
        var fourth = await LeaderIsLostInALargeCommitAsync(third);

        foreach (var node in Nodes.Where(n => n != third))
        {
            Assert.DoesNotMatch(@"killing mysqld|exited with \d", node.Printed);
            await _cluster.UntilItHasAllRowsAsync(node);
        }

        Assert.Equal(["0"], await fourth.ReadAsync("SELECT (SELECT COUNT(*) FROM t.many) + (SELECT COUNT(*) FROM t.wide)"));
    }

    private static async Task AsAgentAsync(AgentNode node, string statements)
    {
        await using var connection = (await RewindStoryTests.ConnectAsAgentAsync(node.MysqlDirectory)).Connection;
        await connection.ExecuteAsync(statements);
    }

    private static Task DelayAsync(AgentNode node, int seconds) =>
        AsAgentAsync(node, $"STOP REPLICA SQL_THREAD; CHANGE REPLICATION SOURCE TO SOURCE_DELAY = {seconds}; START REPLICA SQL_THREAD");

    /// <summary>A running agent would start the stopped thread again.</summary>
    private static async Task WithFrozenAgentAsync(AgentNode node, Func<Task> work)
    {
        Signals.Send(node.Pid, Signal.Stop);
        await work();
        Signals.Send(node.Pid, Signal.Continue);
    }

    private static async Task<bool> HasProblemAsync(AgentNode node, string code) =>
        (await node.ViewAsync()).GetProperty("members").EnumerateArray()
            .SelectMany(member => member.GetProperty("problems").EnumerateArray())
            .Any(problem => problem.GetProperty("code").ValueEquals(code));

    private async Task StatementsFillTheDiskAsync(AgentNode leader)
    {
        var disk = _cluster.DiskOf(leader);
        var epoch = await leader.EpochAsync();
        foreach (var filler in HarmfulStatement.FillTheDisk)
        {
            var what = filler.What;
            disk.Fill(leave: 200 * MiB, hasReserve: true);
            await using var client = await leader.ConnectAsync(ClusterNode.SessionPort);
            output.WriteLine($"{what}: error {await filler.FailAsync(client)} with {disk.Free / MiB} MiB free");

            // The client stays connected, as in a pool. Tables keep the room that they have taken.
            await leader.UntilAsync($"the room of {what} returns", () => Task.FromResult(disk.Free >= 100 * MiB), within: 60);
            await WriteAsync(leader);
            Assert.Equal(epoch, await leader.EpochAsync());
        }

        Assert.Contains("ADD `wide` LONGBLOB", leader.Printed, StringComparison.Ordinal);
        disk.MakeRoom();
    }

    /// <summary>Only a start deletes the half copy of the ALTER.</summary>
    private async Task<AgentNode> ServerCrashesOnAFullDiskAsync(AgentNode leader)
    {
        FileInfo[] HalfCopies() => new DirectoryInfo(Path.Combine(leader.MysqlDirectory, "t")).GetFiles("#sql*");
        var alter = leader.DoAsync(3306, HarmfulStatement.Alter);
        await leader.UntilAsync("the copy grows", () => Task.FromResult(HalfCopies().Any(f => f.Length > 60 * MiB)), within: 60);
        leader.SignalMysqld(Signal.Stop);
        _cluster.DiskOf(leader).Fill(leave: 0, hasReserve: true);
        leader.SignalMysqld(Signal.Kill);
        _ = await Assert.ThrowsAnyAsync<DbException>(() => alter);

        await leader.UntilPrintedAsync("has deleted its reserve", within: 60);
        await WriteAsync(Nodes.First(n => n != leader));
        await _cluster.UntilItHasAllRowsAsync(leader);
        Assert.Empty(HalfCopies());
        _cluster.DiskOf(leader).MakeRoom();
        return await _cluster.HealedAsync();
    }

    private async Task<AgentNode> OnlyALaggardHasTheLastCommitsAsync(AgentNode leader)
    {
        // The agent that is frozen for longer is not the controller.
        var view = await leader.ViewAsync();
        var controller = view.GetProperty("members").EnumerateArray()
            .Single(member => member.GetProperty("id").ValueEquals(view.GetProperty("controller").GetString()));
        bool IsController(AgentNode node) => controller.GetProperty("address").GetProperty("host").ValueEquals(node.Host);
        var followers = Nodes.Where(n => n != leader).OrderByDescending(IsController).ToList();
        var (laggard, current) = (followers[0], followers[1]);
        await WithFrozenAgentAsync(laggard, () => DelayAsync(laggard, seconds: 3600));
        await WriteAsync(leader);
        await _cluster.UntilItHasAllRowsAsync(current);
        await WithFrozenAgentAsync(current, async () =>
        {
            await AsAgentAsync(current, "STOP REPLICA IO_THREAD");
            await _cluster.WriteAsync(leader, port: 3306);
            await _cluster.WriteAsync(leader, port: 3306);
            await leader.KillAsync();
        });

        await WriteAsync(current);
        await _cluster.UntilItHasAllRowsAsync(current);
        Assert.Contains("fetches the last", current.Printed, StringComparison.Ordinal);
        await WithFrozenAgentAsync(laggard, () => DelayAsync(laggard, seconds: 0));
        leader.Start();
        return await _cluster.HealedAsync();
    }

    private async Task<AgentNode> LeaderIsLostInALargeCommitAsync(AgentNode leader)
    {
        var followers = Nodes.FindAll(n => n != leader);
        await leader.RunCliAsync("pause"); // until the followers have applied the first part
        await using var client = await leader.ConnectAsync(3306);
        foreach (var statement in SlowRollback.Transaction)
        {
            await client.ExecuteAsync(statement);
        }

        async Task<List<long>> SentAsync() =>
            [.. (await leader.ReadAsync(SlowRollback.Sent)).Select(bytes => long.Parse(bytes, CultureInfo.InvariantCulture))];
        var before = await SentAsync();
        followers.ForEach(node => node.SignalMysqld(Signal.Stop));
        var commit = client.ExecuteAsync("COMMIT");
        async Task<bool> IsSentAsync() => (await SentAsync()).Zip(before).Count(b => b.First - b.Second > SlowRollback.FirstBytes) == 2;
        await leader.UntilAsync("the first part is sent", IsSentAsync, within: 60);
        leader.SignalMysqld(Signal.Stop); // a kill could discard what is in the sockets
        followers.ForEach(node => node.SignalMysqld(Signal.Continue));
        await Task.WhenAll(followers.Select(node => node.UntilAsync(
            "the first part has arrived", () => Task.FromResult(SlowRollback.HasArrived(node.MysqlDirectory)), within: 60)));
        await leader.KillAsync();
        _ = await Assert.ThrowsAnyAsync<DbException>(() => commit);
        foreach (var node in followers)
        {
            await Eventually.HoldsAsync(
                "the first part is applied", async () => await node.ReadAsync(SlowRollback.IsApplied) is ["1"], 120, SlowRollback.Pause);
        }

        await followers[0].RunCliAsync("resume");
        var shown = followers[0].UntilAsync("the rollback is shown", () => HasProblemAsync(followers[0], "rolling-back"), within: 60);
        await WriteAsync(followers[0]);
        await shown;
        await followers[0].UntilAsync("the rollback ends", async () => !await HasProblemAsync(followers[0], "rolling-back"), within: 120);
        var host = await followers[0].LeaderAsync();
        return followers.Single(n => n.Host == host);
    }

    private Task WriteAsync(AgentNode through) => _cluster.WriteAsync(through);
}
