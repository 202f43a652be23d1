using System.Diagnostics;
using System.Globalization;
using MySqlHa.Backups;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// Measures the restore speed of a base copy against a CLONE of the same data, and the cost of a copy to clients and the agent.
/// </summary>
/// <param name="folder">A folder on the same disk as the data directories.</param>
internal sealed class BackupCosts(BenchmarkNetwork network, AgentCluster cluster, string folder)
{
    /// <summary>The key of the whole measurement, and of the copy's size in MB.</summary>
    public const string Copy = "base copy";

    private const int Fills = 25;
    private const int Copies = 3; // median commit latency varies by 10 % between windows of a few seconds
    private const string More = "filled.more";

    /// <summary>Ten writers, each with a random pause after its row: about 200 rows a second.</summary>
    private const int Writers = 10;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(48);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);

    /// <summary>The baseline period without other work, before and after each copy and the verification.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(15);

    /// <summary>Polls are rare, because this process measures commits at the same time.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// clone, restore: MB of data per second.
    /// without, during, proof: median commit latency in ms without other work, during a copy, and during its verification.
    /// memory before, memory during: MiB of the copying agent before the copy, and at its peak.
    /// larger copy, memory larger: size and peak memory for a copy with three times as many rows.
    /// </summary>
    public async Task<IEnumerable<(string System, string Kind, string Of, double Value)>> MeasureAsync()
    {
        var leader = await cluster.ReadyAsync(within: 60);
        var copied = cluster.Nodes.Last(n => n != leader);
        await using var storage = new FolderStorage(cluster.BackupFolder);
        var vault = await WaitForFirstCopyAsync(storage, copied);
        await FillAsync(leader, copied, "filled.texts", Fills);
        var agent = (await network.ProcessesAsync(copied)).Single(p => p.Arguments.Contains("agent"));
        var before = ProcessCost.Of(agent).Mebibytes;

        var (without, during, proof, memory) = await WriteAsync(vault, leader, copied, agent);
        var (id, copy, _) = (await new ArchiveReader(vault).KnownAsync(default)).Copies[^1];
        var size = copy.Files.Sum(f => f.Length) / 1e6;
        var clone = new Sample([await CloneAsync(copied), await CloneAsync(copied), await CloneAsync(copied)]).Median;
        // The first restore JIT-compiles much of this process, whereas an agent is precompiled.
        _ = await RestoreAsync(vault, id, copy);
        var restore = new Sample(
            [await RestoreAsync(vault, id, copy), await RestoreAsync(vault, id, copy), await RestoreAsync(vault, id, copy)]).Median;

        await FillAsync(leader, copied, More, 2 * Fills);
        var memoryLarger = await CopyAsync(vault, copied, agent);
        var larger = (await new ArchiveReader(vault).KnownAsync(default)).Copies[^1].Copy.Files.Sum(f => f.Length) / 1e6;
        await using (var connection = await cluster.ConnectAsync(leader, within: 10))
        {
            _ = await SqlClient.DoAsync(connection, $"DROP TABLE {More}", within: 120);
        }

        // Copies take memory. Keep the first, small one, so that no new copy becomes due.
        foreach (var made in (await BaseCopies.IdsAsync(vault, CancellationToken.None)).Skip(1))
        {
            await CopyManifests.DeleteAsync(vault, made, CancellationToken.None);
        }

        (string Of, double Value)[] numbers =
        [
            (Copy, size), ("clone", size / clone), ("restore", size / restore), ("without", without), ("during", during),
            ("proof", proof), ("memory before", before), ("memory during", memory), ("larger copy", larger),
            ("memory larger", memoryLarger),
        ];
        return numbers.Select(n => (Contender.BackedUp.Id, "backup", n.Of, n.Value));
    }

    /// <summary>
    /// Waits for the cluster's daily tasks, the first copy and its comparison, so that they do not disturb the measurement.
    /// </summary>
    private async Task<BackupVault> WaitForFirstCopyAsync(FolderStorage storage, int copied)
    {
        IReadOnlyList<string> clusters = [];
        await BenchmarkedCluster.UntilAsync("a first base copy begins", within: 120, async () =>
            (clusters = await BackedUpClusters.ListAsync(storage, CancellationToken.None)).Count > 0);
        var vault = new BackupVault(storage, BackupKeyFile.Read(cluster.BackupKeyPath), clusters.Single());
        await BenchmarkedCluster.UntilAsync("the first backups are compared", within: 300, async () =>
            await ProofRecords.NewestAsync(vault, CancellationToken.None) is not null && await IsIdleAsync(copied));
        return vault;
    }

    /// <summary>Inserts a few hundred MB that compress by a quarter. Reuses the data of an earlier run.</summary>
    private async Task FillAsync(int leader, int copied, string table, int fills)
    {
        var lastRow = $"SELECT COALESCE(MAX(id), 0) FROM {table}";
        await using (var connection = await cluster.ConnectAsync(leader, within: 10))
        {
            Task<int> DoAsync(string sql) => SqlClient.DoAsync(connection, sql, within: 120);
            _ = await DoAsync("CREATE SCHEMA IF NOT EXISTS filled");
            _ = await DoAsync($"CREATE TABLE IF NOT EXISTS {table} (id INT AUTO_INCREMENT PRIMARY KEY, text TEXT)");
            var isThere = await ReadAsync(leader, lastRow) > 0;
            for (var fill = 0; fill < fills && !isThere; fill++)
            {
                _ = await DoAsync(
                    $"""
                    INSERT INTO {table} (text)
                      WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100)
                      SELECT TO_BASE64(RANDOM_BYTES(900)) FROM n a CROSS JOIN n b
                    """);
            }
        }

        var last = await ReadAsync(leader, lastRow);
        await BenchmarkedCluster.UntilAsync("the follower has all data", within: 300, async () => await ReadAsync(copied, lastRow) >= last);
    }

    /// <summary>Requests a base copy and returns the agent's peak memory during it.</summary>
    private async Task<double> CopyAsync(BackupVault vault, int copied, LiveProcess agent)
    {
        async Task<int> CountAsync() => (await BaseCopies.IdsAsync(vault, CancellationToken.None)).Count;
        var (before, most, since) = (await CountAsync(), 0.0, Stopwatch.GetTimestamp());
        await cluster.BackUpAsync(copied);
        while (await CountAsync() == before || !await IsIdleAsync(copied))
        {
            if (Stopwatch.GetElapsedTime(since).TotalSeconds > 300)
            {
                throw new TimeoutException("a base copy is not complete after 300 s");
            }

            most = Math.Max(most, ProcessCost.Of(agent).Mebibytes);
            await Task.Delay(PollInterval);
        }

        return most;
    }

    private async Task ProveAsync(BackupVault vault, int node)
    {
        var asked = DateTimeOffset.UtcNow;
        await cluster.ProveAsync(node);
        await BenchmarkedCluster.UntilAsync("the backups are proved", within: 300, async () =>
        {
            await Task.Delay(PollInterval);
            return await IsIdleAsync(node) && await ProofRecords.NewestAsync(vault, CancellationToken.None) is { Holds: true } proof
                && proof.Begun >= asked;
        });
    }

    /// <summary>Seconds of a CLONE to the same disk, without the rate limit of a base copy.</summary>
    private async Task<double> CloneAsync(int node)
    {
        var directory = Path.Combine(Directory.CreateDirectory(folder).FullName, "cloned");
        await using var copying = await cluster.CopyingOfAsync(node);
        try
        {
            _ = (await copying.RunAsync(directory, pace: (_, _) => 0, CancellationToken.None)).OrThrow();
            return await ReadAsync(
                node, "SELECT TIMESTAMPDIFF(MICROSECOND, BEGIN_TIME, END_TIME) / 1000000 FROM performance_schema.clone_status");
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>Seconds until all files of a copy are on the disk again.</summary>
    private async Task<double> RestoreAsync(BackupVault vault, string id, BaseCopy copy)
    {
        var directory = Directory.CreateDirectory(Path.Combine(folder, "restored")).FullName;
        try
        {
            var since = Stopwatch.GetTimestamp();
            await CopyWriter.RestoreAsync(vault, id, copy, directory, Pace.Of(0), new Progress<CopyProgress>(), CancellationToken.None);
            return Stopwatch.GetElapsedTime(since).TotalSeconds;
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>Milliseconds of the median commit alone, during a copy and during a proof, and the copying agent's memory.</summary>
    private async Task<(double Without, double During, double Proof, double Memory)> WriteAsync(
        BackupVault vault, int leader, int copied, LiveProcess agent)
    {
        await using var probe = await WritersProbe.StartAsync(cluster.ConnectAsync, cluster.Nodes, leader, Writers, Pause);
        probe.Scatter();
        await Task.Delay(WarmUp);
        var (began, memory) = (Stopwatch.GetTimestamp(), 0.0);
        List<(long First, long Last)> alone = [await TimeAsync(() => Task.Delay(Window))], copying = [];
        for (var i = 0; i < Copies; i++)
        {
            copying.Add(await TimeAsync(async () => memory = Math.Max(memory, await CopyAsync(vault, copied, agent))));
            alone.Add(await TimeAsync(() => Task.Delay(Window)));
        }

        var proving = await TimeAsync(() => ProveAsync(vault, copied));
        alone.Add(await TimeAsync(() => Task.Delay(Window)));
        await probe.StopAsync();
        if (probe.Leaders(began).Except([leader]).Any())
        {
            throw new InvalidOperationException("another node leads meanwhile: the commits are not those of one leader");
        }

        double Median(IEnumerable<(long First, long Last)> times) =>
            new Sample(times.SelectMany(t => probe.Latencies(t.First, t.Last)).Select(l => l.TotalMilliseconds)).Median;
        return (Median(alone), Median(copying), Median([proving]), memory);
    }

    private static async Task<(long First, long Last)> TimeAsync(Func<Task> work)
    {
        var first = Stopwatch.GetTimestamp();
        await work();
        return (first, Stopwatch.GetTimestamp());
    }

    private async Task<bool> IsIdleAsync(int node) => (await cluster.ViewAsync(node)).Members
        .Single(m => m.Address.Host == BenchmarkNetwork.Address(node)).Activity.Length == 0;

    private async Task<double> ReadAsync(int node, string sql)
    {
        await using var connection = await cluster.ConnectAsync(node, within: 10);
        return (await Column.ReadAsync(connection, sql, value => Convert.ToDouble(value, CultureInfo.InvariantCulture))).Single();
    }
}
