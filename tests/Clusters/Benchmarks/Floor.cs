using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using MySqlHa.Model;

namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>
/// Lower bounds for any cluster on this machine: a commit needs a disk flush and a round trip to another host, and an unresponsive node
/// keeps its lease until it expires.
/// </summary>
internal static class Floor
{
    /// <summary>The key in the raw numbers.</summary>
    public const string Id = "machine";

    private const int Times = 500;
    private const int Block = 4096;
    private const string Median = "median";
    private const string P99 = "99th percentile";

    public static IReadOnlyList<Figure> Figures { get; } =
    [
        new("4 KiB written and flushed to the disk", Id, "flush", Median, " ms"),
        new("the same, 99th percentile", Id, "flush", P99, " ms"),
        new("TCP round trip between two hosts", Id, "round trip", Median, " ms"),
        new("the same, 99th percentile", Id, "round trip", P99, " ms"),
        new("lease with `lan` timing", Id, "lease", "lan", " s"),
        new("lease with `fast` timing", Id, "lease", "fast", " s"),
    ];

    /// <param name="folder">A folder on the same disk as the data directories.</param>
    public static async Task<IEnumerable<(string System, string Kind, string Of, double Value)>> MeasureAsync(string folder)
    {
        var (flush, trip) = (Flush(folder), await RoundTripAsync());
        return
        [
            (Id, "flush", Median, flush.Median), (Id, "flush", P99, P99Of(flush)),
            (Id, "round trip", Median, trip.Median), (Id, "round trip", P99, P99Of(trip)),
            (Id, "lease", "lan", Timing.Lan.Lease.TotalSeconds), (Id, "lease", "fast", Timing.Fast.Lease.TotalSeconds),
        ];
    }

    /// <summary>Each block is appended, as a commit is to a binary log.</summary>
    private static Sample Flush(string folder)
    {
        var path = Path.Combine(folder, "flushed");
        try
        {
            using var file = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
            var (block, end) = (new byte[Block], 0L);
            return Milliseconds(() =>
            {
                RandomAccess.Write(file, block, end);
                RandomAccess.FlushToDisk(file);
                end += Block;
            });
        }
        finally
        {
            File.Delete(path);
        }
    }

    /// <summary>One byte from a host to another, and back.</summary>
    private static async Task<Sample> RoundTripAsync()
    {
        var (near, far) = (BenchmarkNetwork.Numbers[0], BenchmarkNetwork.Numbers[1]);
        using var listener = BenchmarkNetwork.SocketOf(far);
        listener.Bind(new IPEndPoint(IPAddress.Parse(BenchmarkNetwork.Address(far)), 0));
        listener.Listen();
        using var client = BenchmarkNetwork.SocketOf(near);
        (client.NoDelay, client.ReceiveTimeout) = (true, 5000);
        client.Connect(listener.LocalEndPoint!);
        using var server = listener.Accept();
        server.NoDelay = true;
        var echo = Task.Run(() =>
        {
            var received = new byte[1];
            while (server.Receive(received) > 0)
            {
                _ = server.Send(received);
            }
        });
        var sent = new byte[1];
        var times = Milliseconds(() => _ = client.Send(sent) + client.Receive(sent));
        client.Shutdown(SocketShutdown.Send);
        await echo;
        return times;
    }

    private static Sample Milliseconds(Action once)
    {
        var times = new double[Times];
        for (var i = 0; i < times.Length; i++)
        {
            var since = Stopwatch.GetTimestamp();
            once();
            times[i] = Stopwatch.GetElapsedTime(since).TotalMilliseconds;
        }

        return new Sample(times);
    }

    private static double P99Of(Sample sample) => sample.Sorted[Times * 99 / 100];
}
