using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Tests.Clusters.Faults;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxProgram;

namespace MySqlHa.Tests.Clusters.PowerCuts;

/// <summary>A cluster with its writers and their judge. A round begins the writes, injects a fault, and ends with a comparison.</summary>
internal sealed class JudgedCluster : IAsyncDisposable
{
    /// <summary>In seconds, for everything that has to happen eventually.</summary>
    public const int Patience = 300;

    private readonly JudgeServer _judge = new();
    private readonly List<ScriptWriter> _writers = [];
    private readonly WriterScript[] _scripts =
        [.. Enumerable.Range(0, WriterScript.Count).Select(number => new WriterScript(number, (Scale.Seed * WriterScript.Count) + number))];

    public FaultCluster Faults { get; } = new();

    public Dictionary<int, NodeFiles> Files { get; } = Numbers.ToDictionary(node => node, node => new NodeFiles(node));

    public int Leader { get; private set; }

    public int Follower => (Leader % Numbers.Count) + 1;

    /// <summary>The commits of this round.</summary>
    public int Acknowledged => _writers.Sum(writer => writer.AcknowledgedSteps.Count);

    public async Task StartAsync()
    {
        await _judge.StartAsync();
        await Faults.InitializeAsync();
        await SettleAsync(oneFlush: false);
        await using var leader = await Faults.ConnectAsync(Leader, Patience);
        foreach (var script in _scripts)
        {
            await _judge.RunOnBothAsync(leader, script.Creation);
        }

        _ = await TakeRecoveriesAsync();
    }

    public async Task SwitchOnAsync()
    {
        _ = await RunAsync("up", "--one-flush");
        await SettleAsync(oneFlush: true);
    }

    public async Task BeginWritesAsync()
    {
        _writers.Clear();
        foreach (var script in _scripts)
        {
            _writers.Add(new ScriptWriter(script, await Faults.ConnectAsync(Leader, Patience)));
        }
    }

    /// <summary>Waits for so many further commits. No write of this round may have failed.</summary>
    public Task WriteAsync(int commits)
    {
        var goal = Acknowledged + commits;
        return WriteUntilAsync($"{commits} commits", () => Acknowledged >= goal);
    }

    /// <summary>Writes, at the end without DDL, so that a single cut finds commits that InnoDB has not synced.</summary>
    public async Task WriteUnsyncedAsync()
    {
        await WriteAsync(200);
        _writers.ForEach(writer => writer.AvoidSyncs());
        await WriteUntilAsync("the DDL ends", () => _writers.TrueForAll(writer => writer.AvoidsSyncs));
        await WriteAsync(100);
    }

    public Task AssertNoWriteFailedAsync()
    {
        var failures = _writers.Select(writer => writer.Failure).OfType<string>().ToList();
        return Faults.AssertAsync(failures.Count == 0, $"writes failed without a fault: {string.Join('\n', failures)}");
    }

    /// <summary>Cuts the power under writes, and mounts the disks again. The nodes stay down.</summary>
    public async Task CutAsync(params int[] nodes)
    {
        await Faults.AssertAsync(await AllServersUseAsync(oneFlush: true), "a server does not use one flush before the cut");
        await AssertNoWriteFailedAsync();
        Faults.CutPower(nodes);
        _writers.ForEach(writer => writer.Stop());
        await Faults.HealAsync();
    }

    /// <summary>Waits until all servers have this setting, and the cluster is healthy.</summary>
    public async Task SettleAsync(bool oneFlush)
    {
        await Faults.ExpectAsync($"all servers use {(oneFlush ? "one flush" : "two")}", Patience, () => AllServersUseAsync(oneFlush));
        Leader = (await Faults.HealthyAsync(Patience)).LeaderNumber;
    }

    /// <summary>Ends the round when the cluster has recovered. All nodes must equal the judge.</summary>
    /// <param name="damaged">The only node that may have had a defect.</param>
    public async Task<NodeRecovery[]> JudgeAsync(bool oneFlush = true, int? damaged = null)
    {
        _writers.ForEach(writer => writer.Stop());
        await SettleAsync(oneFlush);
        await Task.WhenAll(_writers.Select(writer => writer.Ended)).WaitAsync(TimeSpan.FromSeconds(Patience));
        await CompareAsync().WaitAsync(TimeSpan.FromSeconds(Patience));
        var recoveries = await TakeRecoveriesAsync();
        foreach (var recovery in recoveries.Where(recovery => recovery.Node != damaged))
        {
            recovery.AssertNothingWasMended();
            Assert.Empty(await Faults[recovery.Node].EventsAsync("data-defect"));
        }

        return recoveries;
    }

    /// <summary>Prepares an XA transaction in a table of its own, which is compared with those of a writer.</summary>
    public async Task LeavePreparedAsync()
    {
        var table = $"{_scripts.Single(script => script.UsesXa).Schemas[0]}.held";
        var xid = WriterScript.Xid(1_000_000);
        await using var leader = await Faults.ConnectAsync(Leader, Patience);
        await _judge.RunOnBothAsync(leader, $"CREATE TABLE {table} (id INT PRIMARY KEY)");
        await _judge.RunOnBothAsync(leader, $"XA START {xid}; INSERT {table} VALUES (1); XA END {xid}; XA PREPARE {xid}");
    }

    /// <summary>Ends the round on a copy of the cut leader, which must equal the judge. Then commits the prepared transactions.</summary>
    public async Task JudgeCopyAsync(DbConnection copy)
    {
        foreach (var writer in _writers)
        {
            await writer.Ended;
            await _judge.CompareAsync(writer, new Dictionary<int, DbConnection> { [Leader] = copy }, Leader);
        }

        _ = await _judge.CommitPreparedAsync(copy);
    }

    public async Task AssertEqualsJudgeAsync(DbConnection server)
    {
        foreach (var script in _scripts)
        {
            await _judge.AssertEqualAsync(script, server);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _writers.ForEach(writer => writer.Stop());
        await _judge.DisposeAsync();
        await Faults.DisposeAsync();
    }

    private Task<NodeRecovery[]> TakeRecoveriesAsync() => Task.WhenAll(Numbers.Select(node => Files[node].TakeRecoveryAsync()));

    private async Task WriteUntilAsync(string what, Func<bool> condition)
    {
        await Eventually.HoldsAsync(what, () => condition() || _writers.Exists(writer => writer.Ended.IsCompleted), Patience);
        await AssertNoWriteFailedAsync();
    }

    private async Task<bool> AllServersUseAsync(bool oneFlush)
    {
        try
        {
            var values = await Task.WhenAll(Numbers.Select(node => Faults.ReadAsync(node, "SELECT @@innodb_flush_log_at_trx_commit")));
            return values.All(value => value[0] == (oneFlush ? 2 : 1));
        }
        catch (Exception e) when (e is DbException or IOException or TimeoutException)
        {
            return false;
        }
    }

    private async Task CompareAsync()
    {
        await using var first = await Faults.ConnectAsync(1, Patience);
        await using var second = await Faults.ConnectAsync(2, Patience);
        await using var third = await Faults.ConnectAsync(3, Patience);
        var nodes = new Dictionary<int, DbConnection> { [1] = first, [2] = second, [3] = third };
        await CatchUpAsync(nodes);
        foreach (var writer in _writers)
        {
            await _judge.CompareAsync(writer, nodes, Leader);
        }

        if (await _judge.CommitPreparedAsync(nodes[Leader]))
        {
            await CatchUpAsync(nodes);
            foreach (var node in nodes.Values)
            {
                await _judge.AssertEqualAsync(_scripts.Single(script => script.UsesXa), node);
            }
        }
    }

    private async Task CatchUpAsync(Dictionary<int, DbConnection> nodes)
    {
        var executed = (await nodes[Leader].RowAsync("SELECT @@global.gtid_executed AS gtids")).Text("gtids");
        foreach (var (node, connection) in nodes)
        {
            var answer = await connection.RowAsync($"SELECT WAIT_FOR_EXECUTED_GTID_SET('{executed}', 120) AS late");
            await Faults.AssertAsync(answer.Number("late") == 0, $"node {node} does not apply {executed}");
        }
    }
}
