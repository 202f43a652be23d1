using System.Collections.Concurrent;
using System.Data;
using System.Diagnostics;
using MySqlConnector;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>An application that commits short transactions, never retries one, and records at which statement each error came.</summary>
/// <param name="login">With pooling, each transaction borrows a connection. Without it, each client keeps one until it fails.</param>
internal sealed class Shop(string table, MySqlConnectionStringBuilder login) : WriterGroup
{
    private const int Clients = 6;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(150);
    private readonly ConcurrentQueue<(string Step, string Error)> _failures = [];

    public IReadOnlyCollection<(string Step, string Error)> Failures => _failures;

    private TimeSpan Slowest => Acknowledged.Max(write => Stopwatch.GetElapsedTime(write.Sent, write.Ended));

    public async Task StartAsync()
    {
        await using var connection = new MySqlConnection(login.ConnectionString);
        await connection.OpenAsync();
        await RunAsync(connection, $"CREATE DATABASE IF NOT EXISTS shop; CREATE TABLE shop.{table} (id BIGINT PRIMARY KEY)");
        StartWriters(Clients, _ => new Writer<MySqlConnection>
        {
            Connect = () => Task.FromResult(new MySqlConnection(login.ConnectionString)), // each transaction opens it if necessary
            Write = WriteAsync,
            Pause = () => Task.Delay(Pause),
        });
    }

    /// <summary>Asserts that the server has each confirmed row. Only a failed COMMIT may have left another one.</summary>
    public async Task AssertRowsAsync(MySqlConnection server)
    {
        var rows = await Column.ReadAsync(server, $"SELECT id FROM shop.{table}", id => (long)id);
        Assert.True(Count > 500, $"too few commits: {this}");
        Assert.Empty(Acknowledged.Select(c => c.Id).Except(rows));
        Assert.InRange(rows.Count - Count, 0, _failures.Count(f => f.Step == "COMMIT"));
    }

    public override string ToString() =>
        $"{table}: {Count} commits, the slowest {Slowest.TotalSeconds:0.0} s, {_failures.Count} errors"
        + string.Concat(_failures.CountBy(f => f).Select(kind => $"\n  {kind.Value} at {kind.Key.Step}: {kind.Key.Error}"));

    private static async Task RunAsync(MySqlConnection connection, string sql) => await SqlClient.DoAsync(connection, sql, within: 60);

    private async Task WriteAsync(MySqlConnection connection)
    {
        var write = NewWrite();
        var step = "connect";
        var keepsConnection = !login.Pooling;
        try
        {
            await AttemptAsync(write, CommitAsync);
        }
        catch (Exception e) when (e is MySqlException or TimeoutException or IOException or InvalidOperationException)
        {
            _failures.Enqueue((step, e.Message));
            keepsConnection = false;
        }

        if (!keepsConnection)
        {
            await connection.CloseAsync();
        }

        async Task CommitAsync()
        {
            if (connection.State != ConnectionState.Open)
            {
                await connection.OpenAsync();
            }

            foreach (var sql in (string[])["BEGIN", $"INSERT shop.{table} VALUES ({write.Id})", "DO SLEEP(0.05)", "COMMIT"])
            {
                step = sql.Split(' ')[0];
                await RunAsync(connection, sql);
            }
        }
    }
}
