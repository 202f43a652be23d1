using System.Collections.Immutable;

namespace MySqlHa.Model;

public enum JobState
{
    Advancing,

    /// <summary>It waits for another member's job, which advances.</summary>
    Blocked,

    Stalled,
}

/// <summary>
/// Tells slow work from work that stands still. Progress is a new phase, or a counter beyond its earlier maximum. So work that fails and
/// begins again advances only when it gets further than before.
/// </summary>
public sealed record JobWatch
{
    /// <summary>
    /// Busy work without any result gets this multiple of the patience. It may sync or delete a huge file, or be in an endless loop.
    /// </summary>
    private const int BusyPatience = 60;

    /// <summary>What has advanced last; null: no work was seen.</summary>
    public JobProgress? Last { get; private init; }

    private ImmutableDictionary<(string? Member, string Phase), long> Furthest { get; init; } = [];

    private TimeSpan SinceAdvance { get; init; }

    /// <summary>The part of <see cref="SinceAdvance"/> in which nothing was busy.</summary>
    private TimeSpan Idle { get; init; }

    /// <param name="elapsed">The time since the last observation.</param>
    /// <param name="signs">All that is known of the work now, the most telling first.</param>
    public JobWatch After(TimeSpan elapsed, params IReadOnlyList<JobProgress> signs)
    {
        var advanced = signs.Where(HasAdvanced).ToList();
        if (advanced.Count == 0)
        {
            var isBusy = signs.Any(sign => sign.Busy);
            return this with { SinceAdvance = SinceAdvance + elapsed, Idle = isBusy ? Idle : Idle + elapsed };
        }

        var reached = advanced.Select(sign => KeyValuePair.Create((sign.WaitsFor, sign.Phase), sign.Counter ?? 0));
        return new JobWatch { Last = advanced[0], Furthest = Furthest.SetItems(reached) };
    }

    /// <param name="patience">How long the work may stand still.</param>
    public JobState State(TimeSpan patience)
    {
        if (Idle >= patience || SinceAdvance / BusyPatience >= patience)
        {
            return JobState.Stalled;
        }

        return Last?.WaitsFor is null ? JobState.Advancing : JobState.Blocked;
    }

    private bool HasAdvanced(JobProgress sign)
    {
        var isNewPhase = !Furthest.TryGetValue((sign.WaitsFor, sign.Phase), out var furthest);
        return isNewPhase || sign.Counter > furthest || sign is { Counter: null, Busy: true };
    }
}
