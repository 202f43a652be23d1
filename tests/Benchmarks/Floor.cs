using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// Lower bounds for any cluster on this machine: a commit needs a disk flush and a round trip to another host.
/// </summary>
internal static class Floor
{
    /// <summary>The key in the raw numbers.</summary>
    public const string Id = "machine";

    private const int Times = 500;
    private const int Block = 4096;
    private const string Median = "median";
    private const string P99 = "99th percentile";

    /// <param name="folder">A folder on the same disk as the data directories.</param>
    public static async Task<IEnumerable<(string System, string Kind, string Of, double Value)>> MeasureAsync(string folder)
    {
        var (flush, trip) = (Flush(folder), await RoundTripAsync());
        return
        [
            (Id, "flush", Median, flush.Median), (Id, "flush", P99, P99Of(flush)),
            (Id, "trip", Median, trip.Median), (Id, "trip", P99, P99Of(trip)),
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
