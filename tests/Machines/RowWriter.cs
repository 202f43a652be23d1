using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>An application that inserts rows at a steady rate, reconnects after errors, and records acknowledgements and errors.</summary>
internal sealed class RowWriter(Func<Task<DbConnection>> leader) : WriterGroup
{
    private readonly ConcurrentQueue<string> _failures = [];
    private readonly Stopwatch _clock = new();

    private IEnumerable<long> AcknowledgedIds => Acknowledged.Select(write => write.Id);

    /// <summary>Starts one client that tries the stack's machines in turn.</summary>
    public static Task<RowWriter> StartAsync(StackFixture stack)
    {
        var (addresses, turn) = (stack.Machines.Select(m => m.Record.Address).ToList(), 0);
        return new RowWriter(() => stack.ConnectToLiveLeaderAsync())
            .StartAsync(() => stack.ConnectAsync(addresses[turn++ % addresses.Count], within: 3), clients: 1, perSecond: 50, within: 3);
    }

    /// <summary>Starts 30 clients of one server.</summary>
    public static Task<RowWriter> StartAsync(Func<DbConnection> server, int perSecond)
    {
        return new RowWriter(ConnectAsync).StartAsync(ConnectAsync, clients: 30, perSecond, within: 60);

        Task<DbConnection> ConnectAsync() => SqlClient.OpenAsync(server(), within: 60);
    }

    /// <summary>Stops, and asserts that the current leader has every acknowledged row.</summary>
    public async Task NothingIsLostAsync(int atLeast)
    {
        var rows = await StopAndReadAsync();
        var lost = AcknowledgedIds.Except(rows).ToList();
        Assert.True(lost.Count == 0, $"{lost.Count} of {Count} acknowledged rows are lost: {string.Join(", ", lost.Take(10))}");
        Assert.True(Count >= atLeast, $"only {Count} rows were acknowledged, {atLeast} were expected");
    }

    /// <summary>Stops, and asserts that no write failed, that the rate was kept, and that exactly the written rows exist.</summary>
    public async Task NothingFailedAsync(int perSecond)
    {
        var rows = await StopAndReadAsync();
        Assert.Empty(_failures);
        var rate = Count / _clock.Elapsed.TotalSeconds;
        Assert.True(rate > perSecond * 0.9, $"only {rate:0} of {perSecond} writes a second were made");
        Assert.Equal(AcknowledgedIds.Order(), rows.Order());
    }

    private async Task<List<long>> StopAndReadAsync()
    {
        await StopAsync();
        _clock.Stop();
        await using var connection = await leader();
        return await Column.ReadAsync(connection, "SELECT id FROM story.line", id => (long)id);
    }

    private async Task<RowWriter> StartAsync(Func<Task<DbConnection>> connect, int clients, double perSecond, int within)
    {
        await using var connection = await leader();
        await connection.ExecuteAsync(
            "CREATE DATABASE IF NOT EXISTS story; CREATE TABLE IF NOT EXISTS story.line (id BIGINT PRIMARY KEY); TRUNCATE story.line");
        _clock.Start();
        var interval = TimeSpan.FromSeconds(clients / perSecond);
        StartWriters(clients, _ => WriterOf(connect, interval, within));
        return this;
    }

    private Writer<DbConnection> WriterOf(Func<Task<DbConnection>> connect, TimeSpan interval, int within)
    {
        var due = TimeSpan.Zero;
        return new()
        {
            Connect = () =>
            {
                due = _clock.Elapsed;
                return connect();
            },
            Write = connection =>
            {
                var write = NewWrite();
                return AttemptAsync(write, () => SqlClient.DoAsync(connection, $"INSERT INTO story.line VALUES ({write.Id})", within));
            },
            Pause = () =>
            {
                due += interval; // late writes are made up for
                return Task.Delay(TimeSpan.FromTicks(Math.Max(0, (due - _clock.Elapsed).Ticks)));
            },
            AfterFailure = failure =>
            {
                _failures.Enqueue($"{_clock.Elapsed}: {failure.Error.Message}");
                return Task.Delay(interval);
            },
        };
    }
}
