using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Fixtures.Links;

namespace MySqlHa.Tests.Clusters.Links;

/// <summary>
/// Writes dependent transactions through port 6446 of all nodes. Two more writers keep to the old server and to the nodes' own ports, so
/// that a side that is wrongly writable gets rows which the other one lacks.
/// </summary>
internal sealed class Customers : WriterGroup
{
    private const int Writers = 10;
    private readonly ConcurrentQueue<(long Token, TimeSpan At)> _acknowledged = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private long _token;

    public Customers(int perSecond) =>
        StartWriters(Writers + 2, writer => WriteAsync(writer, TimeSpan.FromSeconds((double)Writers / perSecond)));

    public IEnumerable<long> Acknowledged => _acknowledged.Select(a => a.Token);

    public TimeSpan Now => _clock.Elapsed;

    /// <summary>The longest time without an acknowledged write.</summary>
    public TimeSpan LongestPause(TimeSpan since)
    {
        var times = _acknowledged.Select(a => a.At).Where(at => at > since).Append(since).Append(Now).Order().ToList();
        return times.Zip(times.Skip(1), (before, after) => after - before).Max();
    }

    private async Task WriteAsync(int writer, TimeSpan every)
    {
        await Task.Delay(every * writer / Writers);
        using var pace = new PeriodicTimer(every);
        for (var turn = writer; !IsStopped; turn++)
        {
            var host = writer == Writers ? OldServer.Host : SandboxCluster.AddressOf(1 + (turn % 3));
            try
            {
                await using var connection = MysqlDriver.Remote(host, writer < Writers ? 6446 : 3306, "shop", "shop");
                await connection.OpenAsync();
                while (!IsStopped && await pace.WaitForNextTickAsync())
                {
                    var token = Interlocked.Increment(ref _token);
                    await connection.ExecuteAsync(
                        $"USE my_shop; BEGIN; INSERT orders (token, writer) VALUES ({token}, {writer});" + (token % 20 != 0 ? ""
                            : $"INSERT orders (token) VALUES (-{token}); INSERT items VALUES (-{token}), ({token});"
                            + $" DELETE FROM orders WHERE token = -{token};"
                            + $" UPDATE keyless SET hits = hits + 1 WHERE n = {token / 20 % 128};")
                        + " COMMIT");
                    _acknowledged.Enqueue((token, Now));
                }
            }
            catch (Exception e) when (e is DbException or IOException or System.Net.Sockets.SocketException or InvalidOperationException)
            {
                await Task.Delay(writer < Writers ? 50 : 200);
            }
        }
    }
}
