using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>Paces a clone that the local server makes, reports its progress, and cancels it if it stands still.</summary>
/// <param name="session">Not the one that runs the clone.</param>
internal sealed class CloneWatch(MysqlSession session, CloneThrottle throttle, TimeSpan patience, Action<CloneProgress> report)
{
    /// <summary>These stages delete old files and sync new ones, without a count of bytes.</summary>
    private static readonly string[] Silent = ["DROP DATA", "FILE SYNC"];

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private CloneProgress _last = new("", 0, 0);

    /// <summary>Bytes would not do as the counter, because MySQL may still show those of an earlier clone at first.</summary>
    private long _changes;

    public async Task<Outcome<Nothing>> RunAsync(Func<CancellationToken, Task<Outcome<Nothing>>> clone, CancellationToken cancellation)
    {
        _ = await Outcomes.RunAsync(session, throttle.AdjustAsync, ServerCalls.Within(patience, cancellation));
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var job = new TimedJob(patience, TimeProvider.System);
        var cloning = clone(ends.Token);
        var observing = Task.CompletedTask;
        var hasStalled = false;
        while (!hasStalled && await Task.WhenAny(cloning, Task.Delay(Interval, CancellationToken.None)) != cloning)
        {
            // A frozen server does not answer this query either, so it is not awaited.
            if (observing.IsCompleted)
            {
                observing = Outcomes.RunAsync(session, ObserveAsync, ends.Token);
            }

            hasStalled = job.HasStalledAfter(new JobProgress("cloning", _changes) { Busy = Silent.Contains(_last.Stage) });
        }

        // A late adjustment must not follow the caller's reset of the limit.
        _ = await Task.WhenAny(observing, Task.Delay(Interval * 10, CancellationToken.None));
        await ends.CancelAsync();
        var outcome = await cloning;
        return hasStalled && outcome is Outcome<Nothing>.Unknown unknown ? unknown with { Sentence = WhereItStands() } : outcome;
    }

    private string WhereItStands() =>
        $"The clone stands still after {_last.DoneBytes >> 20} MiB, in the stage '{_last.Stage}'; check the disks and the donor.";

    private async Task<Nothing> ObserveAsync(DbConnection connection)
    {
        var stages = await connection.QueryAsync(Statements.CloneProgress);
        if (stages is [.., var current])
        {
            var now = new CloneProgress(current.Text("stage"), stages.Sum(s => s.Number("done")), stages.Sum(s => s.Number("estimate")));
            _changes += now == _last ? 0 : 1;
            _last = now;
            report(now with { IsSlowed = throttle.IsLimiting });
        }

        return await throttle.AdjustAsync(connection);
    }
}
