using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Runtime;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Supervision;

/// <summary>A leader and a read-only follower purge only binary logs whose transactions the other nodes have.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class LogPurgeTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task Purging_stops_at_the_first_log_that_another_node_needs()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        _ = await follower.FollowAsync(leader);
        foreach (var node in (TestNode[])[leader, follower])
        {
            await WriteAsync(leader, follower, 1);
            _ = (await node.Server.RotateLogsAsync(TestNode.Within(40))).OrThrow();
            var had = (await leader.StatusAsync()).Executed;
            await WriteAsync(leader, follower, 2);
            _ = (await node.Server.RotateLogsAsync(TestNode.Within(40))).OrThrow();
            await WriteAsync(leader, follower, 3);

            var logs = BinlogSizes.Read(node.Options.DataDirectory);
            var first = logs.FirstToKeep(had);
            Assert.Equal(logs.Logs[^2].Path, first);
            _ = (await node.Server.PurgeLogsAsync(Path.GetFileName(first!), endsReaders: false, TestNode.Within(40))).OrThrow();
            var left = BinlogSizes.Read(node.Options.DataDirectory);
            Assert.Equal([first, logs.Logs[^1].Path], left.Logs.Select(l => l.Path));
            Assert.True(left.Bytes < logs.Bytes);
            Assert.Null(left.FirstToKeep(had));
            Assert.True((await node.StatusAsync()).Purged.Contains(had));
            await leader.ClientDoesAsync("DELETE FROM shop.orders");
        }

        var all = (await leader.StatusAsync()).Executed;
        _ = await follower.UntilAsync("the follower catches up", s => s.Executed.Equals(all) && s.Receiver.State == ReplicationState.On);
    }

    [Fact]
    public async Task Logs_of_a_killed_server_are_purged_as_far_as_allowed_and_its_start_completes_an_interrupted_purge()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        var data = node.Options.DataDirectory;
        await node.LeadAsync(acknowledgements: 0);
        await node.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        await node.ClientDoesAsync("XA START 'x'", "INSERT INTO shop.orders VALUES (9)", "XA END 'x'", "XA PREPARE 'x'");
        var before = new List<GtidSet>();
        for (var id = 0; id < 3; id++)
        {
            before.Add((await node.StatusAsync()).Executed);
            _ = (await node.Server.RotateLogsAsync(TestNode.Within(40))).OrThrow();
            await node.ClientDoesAsync($"INSERT INTO shop.orders VALUES ({id})");
        }

        var all = (await node.StatusAsync()).Executed;
        Assert.Equal(SupervisionError.DataInUse, Assert.Throws<SupervisionException>(() => BinlogPurge.Run(data, all)).Error);
        await node.KillAsync();
        var logs = BinlogSizes.Read(data).Logs;
        Assert.Equal(logs.SkipLast(3).Sum(l => l.Bytes), BinlogPurge.Run(data, before[0]));
        Assert.Equal(before[2], BinlogPurge.Committed(data));

        // A log that the index lacks does not count as the last one.
        var (index, unlisted) = (Path.Combine(data, "binlog.index"), Path.Combine(data, "binlog.000999"));
        var listed = await File.ReadAllLinesAsync(index);
        Assert.Equal(3, listed.Length);
        File.Copy(logs[^1].Path, unlisted);
        _ = BinlogPurge.Run(data, all);
        File.Delete(unlisted);
        Assert.Equal(logs[^1].Path, Assert.Single(BinlogSizes.Read(data).Logs).Path);

        await File.WriteAllLinesAsync(index, listed); // as after a crash between the files and the index
        Assert.Equal(all, BinlogHeld.Read(data).Transactions);
        await node.StartAgainAsync();
        Assert.Equal(listed[^1], (await File.ReadAllLinesAsync(index))[0]);
        var status = await node.StatusAsync();
        Assert.Equal((all, before[2]), (status.Executed, status.Purged));
        await node.LeadAsync(acknowledgements: 0);
        await node.ClientDoesAsync("XA COMMIT 'x'");
        Assert.Equal("4", await node.ClientReadsAsync("COUNT(*) FROM shop.orders"));
    }

    /// <summary>Uses a timeout of 100 ms instead of 49 days. A forward jump of the clock can also trigger the timeout.</summary>
    [Fact]
    public async Task A_semi_sync_timeout_is_detected_and_semi_sync_is_enabled_again()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        _ = (await leader.Server.SetAcknowledgementsAsync(1, TestNode.Within(40))).OrThrow();
        await leader.AgentDoesAsync("SET GLOBAL rpl_semi_sync_source_timeout = 100");
        await leader.ClientDoesAsync("INSERT INTO shop.orders VALUES (1)");
        Assert.True((await leader.StatusAsync()).SemiSync is { SourceEnabled: true, SourceActive: false });

        _ = (await leader.Server.RearmAsync(1, TestNode.Within(40))).OrThrow();
        Assert.True((await leader.StatusAsync()).SemiSync is { SourceEnabled: true, SourceActive: true });
        var waits = leader.ClientDoesAsync("INSERT INTO shop.orders VALUES (2)");
        _ = await leader.UntilAsync("it waits", s => s.SemiSync.WaitSessions == 1);
        _ = await follower.FollowAsync(leader);
        await waits.WaitAsync(TestNode.Within(40));
    }

    [Fact]
    public async Task A_long_error_log_is_rotated()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var (server, path) = (nodes[0].Server, nodes[0].Options.ErrorLog);
        var reopened = new List<Task<Outcome<Nothing>>>();
        void Reopen() => reopened.Add(server.ReopenErrorLogAsync(TestNode.Within(40)));
        ErrorLogJob.Rotate(path, new FileInfo(path).Length + 1, Reopen);
        Assert.Empty(reopened);

        var written = await File.ReadAllTextAsync(path);
        ErrorLogJob.Rotate(path, written.Length, Reopen);
        _ = (await Assert.Single(reopened)).OrThrow();
        Assert.StartsWith(written, await File.ReadAllTextAsync($"{path}.1"), StringComparison.Ordinal);
        Assert.True(File.Exists(path));
    }

    /// <summary>A follower that wrote a transaction of its own would differ from the leader.</summary>
    [Fact]
    public async Task File_maintenance_is_not_written_to_the_binary_log()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        var before = (await node.StatusAsync()).Executed;
        _ = (await node.Server.ReopenErrorLogAsync(TestNode.Within(40))).OrThrow();
        _ = (await node.Server.RotateLogsAsync(TestNode.Within(40))).OrThrow();
        await node.AgentDoesAsync("ALTER INSTANCE RELOAD TLS");
        Assert.Equal(before, (await node.StatusAsync()).Executed);
    }

    private static async Task WriteAsync(TestNode leader, TestNode follower, int id)
    {
        await leader.ClientDoesAsync($"INSERT INTO shop.orders VALUES ({id})");
        var all = (await leader.StatusAsync()).Executed;
        _ = await follower.UntilAsync("the follower has it", s => s.Executed.Equals(all));
    }
}
