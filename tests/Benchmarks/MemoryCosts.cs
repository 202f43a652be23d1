using System.Diagnostics;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>How fast a cluster imports and reads a table that is four times as large as the smallest buffer pool.</summary>
internal static class MemoryCosts
{
    public const string Kind = "sizing";
    public const string Import = "import";
    public const string Reads = "reads";

    private const int Rows = 1_000_000;
    private const int Readers = 8;
    private const int Seconds = 6;

    /// <summary>sysbench cannot use TLS without its own certificates.</summary>
    public static IReadOnlyDictionary<string, string> Settings { get; } =
        new Dictionary<string, string> { ["require_secure_transport"] = "OFF" };

    /// <summary>import: rows per second, until every node has applied them. reads: queries per second, for random rows.</summary>
    public static async Task<IEnumerable<(string Kind, string Of, double Value)>> MeasureAsync(AgentCluster cluster, string folder)
    {
        var leader = await cluster.ReadyAsync(within: 60);
        var host = BenchmarkNetwork.Address(leader);
        _ = await QueryAsync(leader, "DROP SCHEMA IF EXISTS sbtest");
        _ = await QueryAsync(leader, "CREATE SCHEMA sbtest");
        var load = new LoadGenerator(Directory.CreateDirectory(folder).FullName, cluster.Client, Rows);
        var began = Stopwatch.GetTimestamp();
        await load.PrepareAsync(host, 3306);
        var executed = (await QueryAsync(leader, "SELECT @@global.gtid_executed"))[0];
        foreach (var node in cluster.Nodes)
        {
            await BenchmarkedCluster.UntilAsync("the import is applied", within: 300, async () =>
                await QueryAsync(node, $"SELECT WAIT_FOR_EXECUTED_GTID_SET('{executed}', 5)") is ["0"]);
        }

        var import = Rows / Stopwatch.GetElapsedTime(began).TotalSeconds;
        Assert.Equal([$"{Rows}"], await QueryAsync(leader, "SELECT COUNT(*) FROM sbtest.sbtest1"));
        var reads = await load.LoadAsync(host, 3306, Readers, pace: 0, Seconds, () => { }, () => { });
        return [(Kind, Import, import), (Kind, Reads, reads.PerSecond)];

        async Task<List<string>> QueryAsync(int node, string sql)
        {
            await using var connection = await cluster.ConnectAsync(node, within: 10);
            return await Column.ReadAsync(connection, sql, value => $"{value}");
        }
    }
}
