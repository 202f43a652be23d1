using System.Diagnostics;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>A <see cref="JobWatch"/> with the command's clock.</summary>
/// <param name="patience">How long the work may stand still.</param>
internal sealed class TimedJob(TimeSpan patience)
{
    private readonly Stopwatch _sinceObserved = Stopwatch.StartNew();
    private JobWatch _watch = new();

    /// <summary>What has advanced last, for people; null: nothing has.</summary>
    public string? Doing =>
        _watch.State(patience) == JobState.Blocked ? $"waiting for {_watch.Last!.WaitsFor}: {_watch.Last.Phase}" : _watch.Last?.Phase;

    public bool HasStalledAfter(IReadOnlyList<JobProgress> signs)
    {
        _watch = _watch.After(_sinceObserved.Elapsed, signs);
        _sinceObserved.Restart();
        return _watch.State(patience) == JobState.Stalled;
    }
}
