using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using MySqlHa.Replication;
using Xunit;

namespace MySqlHa.Tests.Machines.OnMachines;

/// <summary>Writes to one server at a steady rate without reconnecting. No write may fail.</summary>
internal sealed class SteadyWriter : IAsyncDisposable
{
    private const int Connections = 30;

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<string> _failures = [];
    private readonly Stopwatch _clock = new();
    private Task _writing = Task.CompletedTask;
    private int _written;

    private SteadyWriter()
    {
    }

    public static async Task<SteadyWriter> StartAsync(Func<DbConnection> connect, int perSecond)
    {
        var writer = new SteadyWriter();
        var connections = Enumerable.Range(0, Connections).Select(_ => connect()).ToList();
        await Task.WhenAll(connections.Select(MysqlDriver.OpenAsync));
        await DoAsync(connections[0], "CREATE DATABASE IF NOT EXISTS steady");
        await DoAsync(connections[0], "CREATE TABLE steady.line (id BIGINT PRIMARY KEY)");
        writer._clock.Start();
        writer._writing = Task.WhenAll(connections.Select((one, i) => Task.Run(() => writer.WriteAsync(one, i, perSecond / Connections))));
        return writer;
    }

    /// <summary>Stops, and counts the rows at a server.</summary>
    public async Task NothingFailedAsync(DbConnection at, int perSecond)
    {
        await _stop.CancelAsync();
        await _writing;
        Assert.True(_failures.IsEmpty, $"{_failures.Count} of {_written + _failures.Count} writes failed: {_failures.FirstOrDefault()}");
        var rate = _written / _clock.Elapsed.TotalSeconds;
        Assert.True(rate > perSecond * 0.9, $"only {rate:0} writes a second were made, expected {perSecond}");
        await MysqlDriver.OpenAsync(at);
        await using var command = at.CreateCommand();
        command.CommandText = "SELECT COUNT(*) FROM steady.line";
        Assert.Equal(_written, Convert.ToInt32(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _writing;
        _stop.Dispose();
    }

    private static async Task DoAsync(DbConnection connection, string sql)
    {
        await using var command = connection.CreateCommand();
#pragma warning disable CA2100 // the test's own statements
        command.CommandText = sql;
#pragma warning restore CA2100
        _ = await command.ExecuteNonQueryAsync();
    }

    private async Task WriteAsync(DbConnection connection, int lane, int perSecond)
    {
        await using var owned = connection;
        for (var turn = 0; !_stop.IsCancellationRequested; turn++)
        {
            try
            {
                var id = lane + (turn * Connections);
                await DoAsync(connection, string.Create(CultureInfo.InvariantCulture, $"INSERT INTO steady.line VALUES ({id})"));
                _ = Interlocked.Increment(ref _written);
            }
            catch (DbException e)
            {
                _failures.Enqueue($"{_clock.Elapsed}: {e.Message}");
                return;
            }

            // Catch up after late writes.
            var due = TimeSpan.FromSeconds((turn + 1.0) / perSecond) - _clock.Elapsed;
            if (due > TimeSpan.Zero)
            {
                await Task.Delay(due);
            }
        }
    }
}
