using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// Fills one agent's proxy with as many clients as it accepts, up to ten thousand. Most never complete their login, some stop reading in
/// the middle of a result, and some lose their host silently. Measures the latency of one working client and the agent's memory.
/// </summary>
internal sealed class CrowdedProxy(BenchmarkNetwork network, AgentCluster cluster, string folder)
{
    private const int Crowd = 10_000;
    private const int Readers = 20;
    private const int Gone = 100;
    private const int Answers = 1500;

    /// <summary>Connections reserved for the working client and the measurement itself.</summary>
    private const int Spare = 10;

    /// <summary>
    /// Returns, as kind "crowd": the number of concurrent clients; the working client's 99th percentile in ms, alone and in the crowd; the
    /// agent's MiB before, during and after; and the seconds until the last connection of the lost host was closed.
    /// </summary>
    public async Task<IReadOnlyList<(string System, string Kind, string Of, double Value)>> MeasureAsync()
    {
        var ways = await LeaderRoutes.OpenAsync(network, cluster, folder);
        var (host, port) = (ways.Address(Contender.OwnProxy), ways.Port(Contender.OwnProxy));
        await using var worker = await cluster.ConnectThroughAsync(ways.Host, within: 10);
        double Memory() => ways.Cost(Contender.OwnProxy).Mebibytes;
        async Task<long> ClientsAsync() => (await ViewAsync(ways)).ReadWrite.Clients;

        var room = Math.Min((await ViewAsync(ways)).MaxConnections - Spare, Crowd);
        var (memory, alone) = (Memory(), MeasureP99(worker));
        var before = await ViewAsync(ways);
        double crowded, within, dead;
        long most;
        using (await BenchmarkNetwork.FromLostHostAsync(from => IdleClients.OpenAsync(host, port, Gone, from)))
        {
            var since = Stopwatch.GetTimestamp();
            using (await IdleClients.OpenAsync(host, port, room - Gone - Readers))
            {
                var readers = await Task.WhenAll(Enumerable.Range(0, Readers).Select(_ => StopReadingAsync(ways.Host)));
                (within, crowded, most) = (MeasureP99(worker), Memory(), await ClientsAsync());
                await Task.WhenAll(readers.Select(async reader => await reader.DisposeAsync()));
            }

            await BenchmarkedCluster.UntilAsync("clients of a host that is gone are let go", within: 120, async () =>
                await ClientsAsync() <= before.ReadWrite.Clients);
            dead = Stopwatch.GetElapsedTime(since).TotalSeconds;
            var after = await ViewAsync(ways);
            if (after.ClosedByEpoch > before.ClosedByEpoch)
            {
                throw new InvalidOperationException("another node leads meanwhile: the crowd was let go by that");
            }
        }

        (string Of, double Value)[] numbers =
        [
            ("clients", most), ("most alone", alone), ("most in it", within), ("memory before", memory), ("memory in it", crowded),
            ("memory after", Memory()), ("gone", dead),
        ];
        return [.. numbers.Select(n => (Contender.LanPlain.Id, "crowd", n.Of, n.Value)), (Contender.LanPlain.Id, "proxy", "crowd", most)];
    }

    private static async Task<ProxyView> ViewAsync(LeaderRoutes ways) =>
        (await ways.HostViewAsync()).Proxy ?? throw new InvalidOperationException("the agent has no proxy");

    /// <summary>The 99th percentile latency of sequential queries, in milliseconds.</summary>
    private static double MeasureP99(DbConnection worker)
    {
        using var command = worker.CreateCommand();
        command.CommandText = "SELECT 1";
        var times = new List<double>();
        for (var i = 0; i < Answers; i++)
        {
            var since = Stopwatch.GetTimestamp();
            _ = command.ExecuteScalar();
            times.Add(Stopwatch.GetElapsedTime(since).TotalMilliseconds);
        }

        return times.Order().ElementAt(Answers * 99 / 100);
    }

    /// <summary>A client that asks for 32 MiB, more than all buffers on its way hold, reads the first row and no more.</summary>
    private async Task<DbConnection> StopReadingAsync(int host)
    {
        var connection = await cluster.ConnectThroughAsync(host, within: 20);
        await Task.Run(() =>
        {
            var command = connection.CreateCommand();
            command.CommandText =
                "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 512) SELECT REPEAT('x', 65536) FROM n";
            Assert.True(command.ExecuteReader().Read());
        });
        return connection;
    }
}
