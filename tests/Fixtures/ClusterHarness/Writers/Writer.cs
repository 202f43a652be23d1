using System.Data.Common;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>The one loop of a client that writes: it connects, writes until it is stopped, and may connect again after a failure.</summary>
internal sealed class Writer<TConnection>
    where TConnection : class, IDisposable
{
    public required Func<Task<TConnection>> Connect { get; init; }

    /// <summary>Writes once. If it throws, the connection is closed.</summary>
    public required Func<TConnection, Task> Write { get; init; }

    /// <summary>Each write waits for the next tick of this period; null: it does not.</summary>
    public TimeSpan? Every { get; init; }

    /// <summary>Follows each write that did not throw.</summary>
    public Func<Task> Pause { get; init; } = () => Task.CompletedTask;

    /// <summary>False makes the client connect again.</summary>
    public Func<bool> KeepsConnection { get; init; } = () => true;

    /// <summary>Runs before the client connects again; null: the first failure ends the client, and is thrown.</summary>
    public Func<WriterFailure, Task>? AfterFailure { get; init; }

    public async Task RunAsync(Func<bool> isStopped)
    {
        using var ticks = Every is { } period ? new PeriodicTimer(period) : null;
        while (!isStopped())
        {
            var wasConnected = false;
            try
            {
                var connection = await Connect();
                wasConnected = true;
                await WriteAndCloseAsync(connection, ticks, isStopped);
            }
            catch (Exception e) when (AfterFailure is not null && SqlClient.IsFailure(e))
            {
                await AfterFailure(new WriterFailure(e, wasConnected));
            }
        }
    }

    private static void Close(TConnection connection)
    {
        if (connection is DbConnection ofDriver)
        {
            SqlClient.Abandon(ofDriver); // its server may hang
        }
        else
        {
            connection.Dispose();
        }
    }

    private async Task WriteAndCloseAsync(TConnection connection, PeriodicTimer? ticks, Func<bool> isStopped)
    {
        try
        {
            while (!isStopped() && KeepsConnection())
            {
                if (ticks is not null)
                {
                    _ = await ticks.WaitForNextTickAsync();
                }

                await Write(connection);
                await Pause();
            }
        }
        finally
        {
            Close(connection);
        }
    }
}

/// <param name="WasConnected">False: it could not connect.</param>
internal sealed record WriterFailure(Exception Error, bool WasConnected);
