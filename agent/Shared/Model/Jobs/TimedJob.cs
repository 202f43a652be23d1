namespace MySqlHa.Model;

/// <summary>A <see cref="JobWatch"/> with a clock, for code that waits.</summary>
public sealed class TimedJob(TimeSpan patience, TimeProvider clock)
{
    private long _observedAt = clock.GetTimestamp();
    private JobWatch _watch = new();

    /// <summary>How long the work may stand still.</summary>
    public TimeSpan Patience { get; set; } = patience;

    /// <summary>What has advanced last, for people; null: nothing has.</summary>
    public string? Doing =>
        _watch.State(Patience) == JobState.Blocked ? $"waiting for {_watch.Last!.WaitsFor}: {_watch.Last.Phase}" : _watch.Last?.Phase;

    public bool HasStalledAfter(params IReadOnlyList<JobProgress> signs)
    {
        var now = clock.GetTimestamp();
        _watch = _watch.After(clock.GetElapsedTime(_observedAt, now), signs);
        _observedAt = now;
        return _watch.State(Patience) == JobState.Stalled;
    }
}
