using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Remedies;

/// <summary>A cluster beside one plain server, with the same disks, memory and harmful statements.</summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class PlainServerStoryTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const long MiB = 1 << 20;
    private const int DiskMiB = 900;
    private const long FreeDisk = 200 * MiB;
    private const long FreeMemory = 256 * MiB;
    private const string Rows = "SELECT CONCAT_WS(' ', (SELECT SUM(id) FROM t.ids), (SELECT COUNT(*) FROM t.wide), COUNT(*)) FROM t.kept";
    private readonly ClusterOnDisks<SmallDisk> _cluster = new(data => new SmallDisk(data, DiskMiB), output);
    private SmallDisk? _disk;
    private Process? _plain;
    private int _writes;

    private string Socket => Path.Combine(_cluster.Home, "plain.sock");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await KillPlainServerAsync();
        _disk?.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact(Skip = "needs root and the memory controller of cgroup v1", SkipUnless = nameof(Has.MemoryLimits), SkipType = typeof(Has))]
    public async Task The_cluster_survives_whatever_a_plain_server_survives()
    {
        _disk = new SmallDisk(Path.Combine(_cluster.Home, "plain"), DiskMiB);
        await PlainServer.InitialiseAsync(Path.Combine(_disk.Directory, "data"), _cluster.Home);
        await StartPlainServerAsync();
        await OnPlainServerAsync(HarmfulStatement.Schema);
        var leader = await _cluster.StartAsync();
        foreach (var filler in HarmfulStatement.FillTheDisk)
        {
            _disk.Fill(leave: FreeDisk);
            _cluster.Nodes.ForEach(node => _cluster.DiskOf(node).Fill(leave: FreeDisk, hasReserve: true));
            leader = await CompareAsync(filler, leader);
        }

        // Files in memory would count towards the limits, so these apply only now.
        _disk.MakeRoom();
        _cluster.Nodes.ForEach(node => _cluster.DiskOf(node).MakeRoom());
        int[] servers = [_plain!.Id, .. _cluster.Nodes.Select(node => node.Mysqld().Pid)];
        var limits = servers.Select(pid => new MemoryLimit(pid, FreeMemory)).ToList();
        try
        {
            _ = await CompareAsync(HarmfulStatement.FillsTheMemory, leader);
            Assert.True(limits[0].HasKilled, "the plain server had enough memory");
            _ = Assert.Single(limits.Skip(1), limit => limit.HasKilled);
        }
        finally
        {
            limits.ForEach(limit => limit.Dispose());
        }
    }

    /// <summary>Returns the leader afterwards. A person helps the plain server where it needs that, but never the cluster.</summary>
    private async Task<AgentNode> CompareAsync(HarmfulStatement harmful, AgentNode leader)
    {
        var (plainSurvives, plainOutcome) = await TryOnPlainServerAsync(harmful);
        if (!plainSurvives)
        {
            await KillPlainServerAsync();
            _disk!.MakeRoom();
            await StartPlainServerAsync();
        }

        var epoch = await leader.EpochAsync();
        await using (var client = await leader.ConnectAsync(ClusterNode.SessionPort))
        {
            output.WriteLine($"{harmful.What}: plain server: {plainOutcome}; cluster: error {await harmful.FailAsync(client)}");
        }

        await _cluster.WriteAsync(leader);
        await OnPlainServerAsync($"INSERT INTO t.kept VALUES ({++_writes})");
        var next = await _cluster.HealedAsync();
        Assert.InRange(await next.EpochAsync() - epoch, 0, plainSurvives ? 0 : 1);

        await using var judge = await ConnectToPlainServerAsync();
        var expected = await Column.ReadAsync(judge, Rows, value => $"{value}");
        foreach (var node in _cluster.Nodes)
        {
            await _cluster.UntilItHasAllRowsAsync(node);
            Assert.Equal(expected, await node.ReadAsync(Rows));
        }

        return next;
    }

    private async Task<(bool Survives, string Outcome)> TryOnPlainServerAsync(HarmfulStatement harmful)
    {
        var client = await ConnectToPlainServerAsync();
        try
        {
            var error = await harmful.FailAsync(client);
            await client.DisposeAsync();
            await OnPlainServerAsync("INSERT INTO t.kept VALUES (0)", "DELETE FROM t.kept WHERE id = 0");
            return (true, $"error {error}");
        }
        catch (Exception e) when (e is TimeoutException or DbException or IOException)
        {
            return (false, _plain!.HasExited ? "it died" : "it hangs");
        }
    }

    private async Task StartPlainServerAsync()
    {
        File.Delete(Socket + ".lock");
        _plain = PlainServer.Run(
            _cluster.Home, $"--datadir={_disk!.Directory}/data", $"--tmpdir={_disk.Directory}", "--skip-networking", $"--socket={Socket}",
            $"--pid-file={_cluster.Home}/plain.pid", "--innodb-buffer-pool-size=128M");
        await using var root = MysqlDriver.Local(Socket, "root", "");
        await PlainServer.OpenAsync(root, _plain, _cluster.Home);
    }

    private async Task KillPlainServerAsync()
    {
        _plain?.Kill();
        await (_plain?.WaitForExitAsync() ?? Task.CompletedTask);
        _plain?.Dispose();
        _plain = null;
    }

    private async Task<DbConnection> ConnectToPlainServerAsync()
    {
        var root = MysqlDriver.Local(Socket, "root", "");
        await MysqlDriver.OpenAsync(root).WaitAsync(TimeSpan.FromSeconds(30));
        return root;
    }

    private async Task OnPlainServerAsync(params string[] statements)
    {
        await using var root = await ConnectToPlainServerAsync();
        foreach (var statement in statements)
        {
            await root.ExecuteAsync(statement);
        }
    }
}
