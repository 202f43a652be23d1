using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tests.Clusters.Faults;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Remedies;

/// <summary>One commit that keeps every disk busy for many leases.</summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
[Trait(Lane.Name, Lane.Alone)]
[Trait(Lane.OnDisk, "yes")]
public sealed class LargeCommitTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const long MiB = 1 << 20;
    private const int Rows = 1024;
    private readonly ClusterOnDisks<LoopDisk> _cluster = new(data => new LoopDisk(data, gibibytes: 16), output);

    public static bool CanRun => LoopDisk.SlowSkipReason is null;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact(Skip = "needs root, loop devices and the throttle of cgroup v1", SkipUnless = nameof(CanRun))]
    public async Task The_leader_stays_through_a_commit_of_2_GB_on_disks_of_125_MiB_a_second()
    {
        var leader = await _cluster.StartAsync("timing: lan");
        await leader.DoAsync(3306, "CREATE TABLE t.large (id INT PRIMARY KEY, version INT NOT NULL DEFAULT 1, body LONGBLOB)");
        for (var first = 0; first < Rows; first += 16)
        {
            await leader.DoAsync(3306, $"INSERT t.large SELECT id, 1, REPEAT('x', {MiB}) FROM t.ids ORDER BY id LIMIT {first}, 16");
        }

        await WriteEverywhereAsync();
        leader = await _cluster.HealedAsync();
        var epoch = await leader.EpochAsync();
        _cluster.Nodes.ForEach(node => _cluster.DiskOf(node).LimitBytes(125 * MiB));

        // The log has each row before and after the change.
        var clock = Stopwatch.StartNew();
        await using var client = await leader.ConnectAsync(3306);
        await client.ExecuteAsync("UPDATE t.large SET version = 2").WaitAsync(TimeSpan.FromMinutes(10));
        output.WriteLine($"the commit took {clock.Elapsed.TotalSeconds:0} s");
        await WriteEverywhereAsync();
        output.WriteLine($"all nodes had it after {clock.Elapsed.TotalSeconds:0} s");

        var logs = new DirectoryInfo(leader.MysqlDirectory).GetFiles("binlog.0*");
        Assert.Contains(logs, log => log.Length > 2 * Rows * MiB);
        Assert.Equal(epoch, await leader.EpochAsync());
        foreach (var node in _cluster.Nodes)
        {
            Assert.Equal([$"{Rows}"], await node.ReadAsync("SELECT COUNT(*) FROM t.large WHERE version = 2"));
            Assert.DoesNotMatch("killing mysqld|completes no write", node.Printed);
        }
    }

    private async Task WriteEverywhereAsync()
    {
        await _cluster.WriteAsync(_cluster.Nodes[0]);
        await Task.WhenAll(_cluster.Nodes.Select(node => _cluster.UntilItHasAllRowsAsync(node, within: 600)));
    }
}
