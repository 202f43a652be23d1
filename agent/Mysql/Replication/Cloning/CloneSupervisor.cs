using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>Paces a clone that the local server makes, reports its progress, and cancels it if it stands still.</summary>
/// <param name="session">Not the one that runs the clone.</param>
internal sealed class CloneSupervisor(MysqlSession session, CloneThrottle throttle, TimeSpan patience, Action<CloneProgress> report)
{
    /// <summary>These stages delete old files and sync new ones, without a count of bytes.</summary>
    private static readonly string[] Silent = ["DROP DATA", "FILE SYNC"];

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private CloneProgress _last = new("", 0, 0);

    /// <summary>Bytes would not do as the counter, because MySQL may still show those of an earlier clone at first.</summary>
    private long _changes;

    public async Task<Outcome<Nothing>> RunAsync(Func<CancellationToken, Task<Outcome<Nothing>>> clone, CancellationToken cancellation)
    {
        var firstDeadline = ServerCalls.Within(patience, cancellation);
        _ = await Outcomes.RunAsync(session, throttle.AdjustAsync, firstDeadline);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var job = new TimedJob(patience, TimeProvider.System);
        var cloning = clone(ends.Token);
        var observing = Task.CompletedTask;
        var hasStalled = false;
        while (!hasStalled && !await cloning.EndsWithinAsync(Interval, CancellationToken.None))
        {
            // A frozen server does not answer this query either, so it is not awaited.
            if (observing.IsCompleted)
            {
                observing = Outcomes.RunAsync(session, ObserveAsync, ends.Token);
            }

            var progress = new JobProgress("cloning", _changes) { Busy = Silent.Contains(_last.Stage) };
            hasStalled = job.HasStalledAfter(progress);
        }

        // A late adjustment must not follow the caller's reset of the limit.
        _ = await observing.EndsWithinAsync(Interval * 10, CancellationToken.None);
        await ends.CancelAsync();
        var outcome = await cloning;
        if (hasStalled && outcome is Outcome<Nothing>.Unknown unknown)
        {
            return unknown with { Sentence = WhereItStands() };
        }

        return outcome;
    }

    private string WhereItStands() =>
        $"The clone stands still after {_last.DoneBytes >> 20} MiB, in the stage '{_last.Stage}'; check the disks and the donor.";

    private async Task<Nothing> ObserveAsync(DbConnection connection)
    {
        var stages = await connection.QueryAsync(Statements.CloneProgress);
        if (stages is [.., var current])
        {
            var done = stages.Sum(stage => stage.Number("done"));
            var estimate = stages.Sum(stage => stage.Number("estimate"));
            var now = new CloneProgress(current.Text("stage"), done, estimate);
            if (now != _last)
            {
                _changes++;
            }

            _last = now;
            report(now with { IsSlowed = throttle.IsLimiting });
        }

        return await throttle.AdjustAsync(connection);
    }
}
