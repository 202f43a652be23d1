using System.Data.Common;
using System.Globalization;
using MySqlHa.Replication;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Acceptance;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Fixtures.RealMysqld;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Remedies;

/// <summary>Statements that are too large for the disks of a cluster, and a leader that is lost within a large commit.</summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class HarmfulStoryTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const long MiB = 1 << 20;
    private const int SessionPort = 6450;
    private const string Alter = "ALTER TABLE t.ids ADD wide LONGBLOB AS (REPEAT('x', 20000 + id * 0)) STORED";
    private static readonly int[] Lasts = [71, 72, 73];

    /// <summary>Each needs gigabytes. The last statement of each is repeated until it fails.</summary>
    private static readonly (string What, string[] Statements)[] Fillers =
    [
        ("an ALTER", [Alter]),
        ("a sort", ["SELECT id FROM t.ids ORDER BY CONCAT(REPEAT('x', 1000), id), CONCAT(REPEAT('y', 1000), id), REPEAT(id, 200)"]),
        ("a temporary table", ["SELECT COUNT(*) FROM (SELECT a.id, REPEAT('x', 500) FROM t.ids a, t.ids b LIMIT 9999999999) d"]),
        ("a huge statement", ["INSERT INTO t.wide SELECT NULL, REPEAT('x', 20000) FROM t.ids"]),
        ("a huge transaction", ["BEGIN", "INSERT INTO t.wide SELECT NULL, REPEAT('x', 2000) FROM t.ids LIMIT 200"]),
    ];

    private readonly string _home = Directory.CreateTempSubdirectory("ha").FullName;
    private readonly Dictionary<AgentNode, SmallDisk> _disks = [];
    private int _acknowledged;

    private List<AgentNode> Nodes => [.. _disks.Keys];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (var (node, disk) in _disks)
        {
            await node.DisposeAsync();
            if (TestContext.Current.TestState?.Result == TestResult.Failed)
            {
                output.WriteLine(string.Join('\n', File.ReadLines(Path.Combine(node.Data, "mysqld.log")).TakeLast(60)));
            }

            disk.Dispose();
        }

        Directory.Delete(_home, recursive: true);
    }

    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    public async Task No_statement_takes_the_cluster_down()
    {
        foreach (var last in Lasts)
        {
            var node = new AgentNode(_home, last, Lasts.Where(l => l != last));
            _disks[node] = new SmallDisk(node.Data, mebibytes: 900);
        }

        var leader = await AgentNode.StartAsync(Nodes);
        string[] schema =
        [
            "CREATE DATABASE t", .. SlowRollback.Tables, "CREATE TABLE t.ids (id INT PRIMARY KEY)", SlowRollback.Insert(0, "t.ids"),
            "CREATE TABLE t.wide (id INT AUTO_INCREMENT PRIMARY KEY, body LONGBLOB)", "CREATE TABLE t.kept (id INT PRIMARY KEY)",
        ];
        await DoAsync(leader, SessionPort, schema);
        await StatementsFillTheDiskAsync(leader);
        var second = await ServerCrashesOnAFullDiskAsync(leader);
        var third = await LeaderIsLostInALargeCommitAsync(second);

        foreach (var node in Nodes.Where(n => n != second))
        {
            Assert.DoesNotMatch(@"killing mysqld|exited with \d", node.Printed);
            await UntilItHasAllRowsAsync(node);
        }

        Assert.Equal(["0"], await third.ReadAsync("SELECT (SELECT COUNT(*) FROM t.many) + (SELECT COUNT(*) FROM t.wide)"));
    }

    private static async Task<DbConnection> ConnectAsync(AgentNode node, int port)
    {
        var (user, password) = node.Account();
        var connection = MysqlDriver.Remote(node.Host, port, user, password);
        await MysqlDriver.OpenAsync(connection).WaitAsync(TimeSpan.FromSeconds(30));
        return connection;
    }

    private static async Task DoAsync(AgentNode node, int port, params string[] statements)
    {
        await using var connection = await ConnectAsync(node, port);
        foreach (var statement in statements)
        {
            await connection.ExecuteAsync(statement).WaitAsync(TimeSpan.FromMinutes(2));
        }
    }

    private static void SignalMysqld(AgentNode node, int signal) => Assert.True(Signal.Send(
        LiveProcess.All().Single(p => p.Arguments.Contains($"--datadir={node.MysqlDirectory}")), signal));

    private static async Task<bool> HasProblemAsync(AgentNode node, string code) =>
        (await node.ViewAsync()).GetProperty("members").EnumerateArray()
            .SelectMany(member => member.GetProperty("problems").EnumerateArray())
            .Any(problem => problem.GetProperty("code").ValueEquals(code));

    private async Task StatementsFillTheDiskAsync(AgentNode leader)
    {
        var disk = _disks[leader];
        var epoch = await leader.EpochAsync();
        foreach (var (what, statements) in Fillers)
        {
            disk.Fill(leave: 200 * MiB, hasReserve: true);
            await using var client = await ConnectAsync(leader, SessionPort);
            var error = await Assert.ThrowsAnyAsync<DbException>(async () =>
            {
                for (var i = 0; i < 10_000; i++)
                {
                    await client.ExecuteAsync(statements[Math.Min(i, statements.Length - 1)]).WaitAsync(TimeSpan.FromMinutes(1));
                }
            });
            output.WriteLine($"{what}: error {MysqlDriver.ErrorNumber(error)} with {disk.Free / MiB} MiB free");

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
        var alter = DoAsync(leader, 3306, Alter);
        await leader.UntilAsync("the copy grows", () => Task.FromResult(HalfCopies().Any(f => f.Length > 60 * MiB)), within: 60);
        SignalMysqld(leader, Signal.Stop);
        _disks[leader].Fill(leave: 0, hasReserve: true);
        SignalMysqld(leader, Signal.Kill);
        _ = await Assert.ThrowsAnyAsync<DbException>(() => alter);

        await leader.UntilPrintedAsync("has deleted its reserve", within: 60);
        await WriteAsync(Nodes.First(n => n != leader));
        await UntilItHasAllRowsAsync(leader);
        Assert.Empty(HalfCopies());
        _disks[leader].MakeRoom();
        await leader.UntilAsync("two nodes follow", async () => await leader.FollowersAsync() == 2, within: 60);
        var host = await leader.LeaderAsync();
        return Nodes.Single(n => n.Host == host);
    }

    private async Task<AgentNode> LeaderIsLostInALargeCommitAsync(AgentNode leader)
    {
        var followers = Nodes.FindAll(n => n != leader);
        await leader.RunCliAsync("pause"); // until the followers have applied the first part
        await using var client = await ConnectAsync(leader, 3306);
        foreach (var statement in SlowRollback.Transaction)
        {
            await client.ExecuteAsync(statement);
        }

        async Task<List<long>> SentAsync() =>
            [.. (await leader.ReadAsync(SlowRollback.Sent)).Select(bytes => long.Parse(bytes, CultureInfo.InvariantCulture))];
        var before = await SentAsync();
        followers.ForEach(node => SignalMysqld(node, Signal.Stop));
        var commit = client.ExecuteAsync("COMMIT");
        async Task<bool> IsSentAsync() => (await SentAsync()).Zip(before).Count(b => b.First - b.Second > SlowRollback.FirstBytes) == 2;
        await leader.UntilAsync("the first part is sent", IsSentAsync, within: 60);
        SignalMysqld(leader, Signal.Stop); // a kill could discard what is in the sockets
        followers.ForEach(node => SignalMysqld(node, Signal.Continue));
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

    private Task WriteAsync(AgentNode through) => DoAsync(through, SessionPort, $"INSERT INTO t.kept VALUES ({++_acknowledged})");

    private Task UntilItHasAllRowsAsync(AgentNode node) => node.UntilAsync(
        "it has every acknowledged row", async () => (await node.ReadAsync("SELECT id FROM t.kept")).Count == _acknowledged, within: 120);
}
