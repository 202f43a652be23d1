using System.Collections.Concurrent;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ClusterHarness;

namespace MySqlHa.Tests.Clusters.PowerCuts;

/// <summary>Runs a script on a connection, which it closes, until it is stopped or a step fails. So at most one step is in doubt.</summary>
internal sealed class ScriptWriter : WriterGroup
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(8);

    private readonly IEnumerator<string> _steps;
    private volatile bool _maySync = true;
    private volatile bool _avoidsSyncs;

    public ScriptWriter(WriterScript script, DbConnection connection)
    {
        Script = script;
        _steps = Steps().GetEnumerator();
        StartWriters(1, _ => new Writer<DbConnection>
        {
            Connect = () => Task.FromResult(connection),
            Write = StepAsync,
            Pause = () => Task.Delay(Pause),
            AfterFailure = GiveUpAsync,
        });
    }

    public WriterScript Script { get; }

    public ConcurrentQueue<string> AcknowledgedSteps { get; } = new();

    public string? InDoubt { get; private set; }

    public string? Failure { get; private set; }

    /// <summary>Its last DDL has ended.</summary>
    public bool AvoidsSyncs => _avoidsSyncs;

    public void AvoidSyncs() => _maySync = false;

    private async Task StepAsync(DbConnection connection)
    {
        _ = _steps.MoveNext();
        var step = _steps.Current;
        InDoubt = step;
        await AttemptAsync(NewWrite(), () => connection.ExecuteAsync(step));
        InDoubt = null;
        AcknowledgedSteps.Enqueue(step);
    }

    private Task GiveUpAsync(WriterFailure failure)
    {
        Failure = $"{InDoubt}: {failure.Error.Message}";
        Stop();
        return Task.CompletedTask;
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
