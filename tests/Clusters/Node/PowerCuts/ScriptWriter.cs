using System.Collections.Concurrent;
using System.Data.Common;
using System.Net.Sockets;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.Acceptance;

namespace MySqlHa.Tests.Clusters.PowerCuts;

/// <summary>Runs a script on a connection, which it closes, until it is stopped or a step fails. So at most one step is in doubt.</summary>
internal sealed class ScriptWriter
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(8);

    private volatile bool _stops;
    private volatile bool _maySync = true;
    private volatile bool _avoidsSyncs;

    public ScriptWriter(WriterScript script, DbConnection connection)
    {
        Script = script;
        Ended = Task.Run(() => RunAsync(connection));
    }

    public WriterScript Script { get; }

    public Task Ended { get; }

    public ConcurrentQueue<string> Acknowledged { get; } = new();

    public string? InDoubt { get; private set; }

    public string? Failure { get; private set; }

    /// <summary>Its last DDL has ended.</summary>
    public bool AvoidsSyncs => _avoidsSyncs;

    public void AvoidSyncs() => _maySync = false;

    public void Stop() => _stops = true;

    private async Task RunAsync(DbConnection connection)
    {
        try
        {
            foreach (var step in Steps().TakeWhile(_ => !_stops))
            {
                InDoubt = step;
                await connection.ExecuteAsync(step);
                InDoubt = null;
                Acknowledged.Enqueue(step);
                await Task.Delay(Pause);
            }
        }
        catch (Exception e) when (e is DbException or IOException or SocketException or InvalidOperationException)
        {
            Failure = $"{InDoubt}: {e.Message}";
        }
        finally
        {
            SandboxCluster.Abandon(connection);
        }
    }

    private IEnumerable<string> Steps()
    {
        yield return Script.Trimming;
        while (true)
        {
            _avoidsSyncs = !_maySync;
            foreach (var step in Script.Next(maySync: !_avoidsSyncs))
            {
                yield return step;
            }
        }
    }
}
