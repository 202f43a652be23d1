using MySqlHa.Backups;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Faults;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Remedies;

/// <summary>A full disk, before a start and while a node leads.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class FullDiskTests : OwnCluster
{
    private const string Purged = "of binary logs were purged while mysqld was down";
    private static readonly int[] Lasts = [66, 67, 68];
    private readonly List<SmallDisk> _disks = [];

    private StackAlarms Alarms => new(Nodes);

    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    public async Task A_start_on_a_full_disk_is_refused()
    {
        var node = Node(66, mebibytes: 8);
        var (code, printed) = await node.RefusedAsync();
        Assert.Equal(1, code);
        Assert.Matches($@"The agent cannot start: the disk of {node.Data} is full \(\d+ MiB free\); a start needs 32 MiB", printed);
        Assert.False(Directory.Exists(node.MysqlDirectory));
    }

    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    public async Task A_leader_whose_disk_fills_up_hands_over_and_rejoins_when_space_is_freed()
    {
        foreach (var last in Lasts)
        {
            Node(last, mebibytes: 500).Start();
        }

        var leader = await LeaderAsync();
        await WriteAsync(
            leader, "CREATE DATABASE t", "CREATE TABLE t.t (id INT PRIMARY KEY, blob_ LONGTEXT)", "INSERT INTO t.t VALUES (1, '')");
        var disk = _disks[Nodes.IndexOf(leader)];

        // Not one byte is left: neither mysqld nor the agent can write anything.
        disk.Fill(leave: 0);
        var next = await LeaderAsync(except: leader);
        await WriteAsync(next, "INSERT INTO t.t VALUES (2, '')");
        await leader.UntilPrintedAsync($"the disk of {leader.Data} is full", within: 30);
        Assert.True(leader.IsRunning, leader.Printed);
        await Alarms.UntilAsync(ExpectedAlarm.Member.Name, ExpectedAlarm.Member.Fits);

        disk.MakeRoom();
        await leader.UntilAsync(
            "it has every row", async () => (await leader.ReadAsync("SELECT id FROM t.t ORDER BY id")).SequenceEqual(["1", "2"]),
            within: 90);
        await WriteAsync(await LeaderAsync(), "INSERT INTO t.t VALUES (3, '')");
        await leader.UntilAsync(
            "it follows", async () => (await leader.ReadAsync("SELECT id FROM t.t ORDER BY id")).SequenceEqual(["1", "2", "3"]),
            within: 30);
        await Alarms.AllEndAsync();
    }

    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    public async Task An_agent_that_cannot_persist_its_state_stays_out_and_restarts_when_space_is_freed()
    {
        var node = Node(66, mebibytes: 500);
        node.Start();
        await node.UntilPrintedAsync("started (pid", within: 60);
        _disks[0].Fill(leave: 0);
        foreach (var last in Lasts.Skip(1))
        {
            AddNode(last, Lasts.Except([last])).Start();
        }

        // To found a cluster the node must agree, and it must persist its agreement first.
        await node.UntilPrintedAsync($"The disk of {node.Data} is full: this node is offline until space is freed", within: 60);
        Assert.True(node.IsRunning, node.Printed);
        Assert.DoesNotContain("is founded with", node.Printed, StringComparison.Ordinal);
        await Alarms.RaisesAsync("no-leader");
        _disks[0].MakeRoom();
        await node.UntilPrintedAsync("has free space again: this node rejoins", within: 30);
        await node.UntilPrintedAsync("is founded with", within: 60);
    }

    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    public async Task A_leader_without_a_byte_left_purges_its_old_logs_and_comes_back_by_itself()
    {
        var leader = await StartWithShortLogsAsync();
        await WriteLogsAsync(leader, 100);

        // A running agent would purge while the disk fills, and the ballast would take that room too.
        Signals.Send(leader.Pid, Signal.Stop);
        _disks[Nodes.IndexOf(leader)].Fill(leave: 0);
        Signals.Send(leader.Pid, Signal.Continue);
        await leader.UntilPrintedAsync(Purged, within: 60);
        await WriteAsync(await LeaderAsync(except: leader), "UPDATE t.t SET n = 0");
        await UntilAllHaveAsync(0);
    }

    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    public async Task Nodes_that_all_start_on_full_disks_purge_what_is_archived_and_find_a_leader()
    {
        var (folder, key) = (Directory.CreateDirectory(Path.Combine(Home, "backups")).FullName, Path.Combine(Home, "backup.key"));
        BackupKeyFile.Create(key, new BackupKeys([BackupKey.Make()]));
        var leader = await StartWithShortLogsAsync($"backup: {{to: {folder}, key: {key}}}");
        await WriteLogsAsync(leader, 100);
        var written = DateTimeOffset.UtcNow;
        await leader.UntilAsync("it is archived", async () => (await leader.ViewAsync()).TryGetProperty("backups", out var backups)
            && backups.TryGetProperty("archivedUntil", out var until) && until.GetDateTimeOffset() > written, within: 90);
        Directory.Move(folder, folder + ".away");
        var needed = Nodes.Select(n => Directory.GetFiles(n.MysqlDirectory, "binlog.0*").Max()!).ToList();
        await WriteLogsAsync(leader, 24);
        await Task.WhenAll(Nodes.Select(n => n.KillAsync()));

        _disks.ForEach(d => d.Fill(leave: 24 << 20));
        Nodes.ForEach(n => n.Start());
        await Task.WhenAll(Nodes.Select(n => n.UntilPrintedAsync("cannot determine which logs are archived", within: 90)));
        Assert.All(Nodes, n => Assert.DoesNotContain(Purged, n.Printed, StringComparison.Ordinal));
        await Alarms.RaisesAsync("no-leader");
        Directory.Move(folder + ".away", folder);
        await Task.WhenAll(Nodes.Zip(needed, async (node, log) =>
        {
            await node.UntilPrintedAsync(Purged, within: 60);
            Assert.True(File.Exists(log), $"{log} is gone, although it is not archived");
        }));
        await WriteAsync(await LeaderAsync(), "UPDATE t.t SET n = n + 1");
        await UntilAllHaveAsync(25);
    }

    private protected override ValueTask ReleaseAsync()
    {
        _disks.ForEach(disk => disk.Dispose());
        return ValueTask.CompletedTask;
    }

    private async Task<AgentNode> StartWithShortLogsAsync(string line = "")
    {
        foreach (var last in Lasts)
        {
            var node = Node(last, mebibytes: 600);
            node.Configure("settings: {max_binlog_size: 8M}", line);
            node.Start();
        }

        var leader = await LeaderAsync();
        await WriteAsync(
            leader,
            "CREATE DATABASE t",
            "CREATE TABLE t.t (id INT PRIMARY KEY, n INT, blob_ LONGBLOB)",
            "INSERT INTO t.t VALUES (1, 0, REPEAT('x', 1 << 19))");
        return leader;
    }

    /// <summary>Each update logs the row twice, which is a mebibyte, and the data does not grow.</summary>
    private async Task WriteLogsAsync(AgentNode leader, int mebibytes)
    {
        await WriteAsync(leader, [.. Enumerable.Range(1, mebibytes).Select(n => $"UPDATE t.t SET n = {n}")]);
        await UntilAllHaveAsync(mebibytes);
    }

    private Task UntilAllHaveAsync(int value) => Task.WhenAll(Nodes.Select(node => node.UntilAsync(
        $"it has {value}", async () => (await node.ReadAsync("SELECT n FROM t.t")).SequenceEqual([$"{value}"]), within: 120)));

    private AgentNode Node(int last, int mebibytes)
    {
        var node = AddNode(last, Lasts.Except([last]));
        _disks.Add(new SmallDisk(node.Data, mebibytes));
        return node;
    }

    /// <summary>Waits for a leader other than the given node, and until it accepts clients.</summary>
    private async Task<AgentNode> LeaderAsync(AgentNode? except = null)
    {
        var leader = await LeaderKnownToAsync(Nodes.First(n => n != except), within: 90, except);
        await leader.UntilAsync("clients are let in", async () => (await leader.ReadAsync("SELECT 1")).Count == 1, within: 60);
        return leader;
    }

    private static async Task WriteAsync(AgentNode leader, params string[] statements)
    {
        foreach (var statement in statements)
        {
            _ = await leader.ReadAsync(statement);
        }
    }
}
