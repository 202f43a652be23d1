using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;

namespace MySqlHa.Tests.Clusters.Linking;

/// <summary>
/// Writes dependent transactions through port 6446 of all nodes. Two more writers keep to the old server and to the nodes' own ports, so
/// that a side that is wrongly writable gets rows which the other one lacks.
/// </summary>
internal sealed class Customers : WriterGroup
{
    private const int Writers = 10;
    private readonly long _started = Stopwatch.GetTimestamp();
    private long _token;

    public Customers(int perSecond)
    {
        var every = TimeSpan.FromSeconds((double)Writers / perSecond);
        StartWriters(Writers + 2, writer => WriterOf(writer, every), stagger: every / Writers);
    }

    public TimeSpan Now => Stopwatch.GetElapsedTime(_started);

    /// <summary>The longest time without an acknowledged write.</summary>
    public TimeSpan LongestPause(TimeSpan since)
    {
        var ends = Acknowledged.Select(write => Stopwatch.GetElapsedTime(_started, write.Ended));
        var times = ends.Where(at => at > since).Append(since).Append(Now).Order().ToList();
        return times.Zip(times.Skip(1), (before, after) => after - before).Max();
    }

    private static string Order(long token, int writer)
    {
        var dependent = $"INSERT orders (token) VALUES (-{token}); INSERT items VALUES (-{token}), ({token});"
            + $" DELETE FROM orders WHERE token = -{token};"
            + $" UPDATE keyless SET hits = hits + 1 WHERE n = {token / 20 % 128};";
        return $"USE my_shop; BEGIN; INSERT orders (token, writer) VALUES ({token}, {writer});{(token % 20 == 0 ? dependent : "")} COMMIT";
    }

    private Writer<DbConnection> WriterOf(int writer, TimeSpan every)
    {
        var turn = writer;
        var usesProxy = writer < Writers;
        return new() { Connect = ConnectAsync, Every = every, Write = OrderAsync, AfterFailure = _ => Task.Delay(usesProxy ? 50 : 200) };

        // The driver's own timeout, which is shorter, ends an attempt.
        Task<DbConnection> ConnectAsync()
        {
            var host = writer == Writers ? OldServer.Host : SandboxCluster.AddressOf(1 + (turn++ % 3));
            return SqlClient.OpenAsync(MysqlDriver.Remote(host, usesProxy ? ClusterNode.LeaderPort : 3306, "shop", "shop"), within: 60);
        }

        // The tokens have no gaps, so that each twentieth order has dependent statements.
        Task OrderAsync(DbConnection connection)
        {
            var write = NewWrite(writer) with { Id = Interlocked.Increment(ref _token) };
            return AttemptAsync(write, () => connection.ExecuteAsync(Order(write.Id, writer)));
        }
    }
}
