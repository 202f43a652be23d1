using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>The kind of a change of leader.</summary>
public enum ChangeKind
{
    /// <summary>The leader was lost, or an operator requested a failover.</summary>
    Failover,

    /// <summary>It was planned, and the old leader was alive.</summary>
    Switchover,

    /// <summary>The same node continues to lead, with other ackers.</summary>
    Members,
}

/// <summary>How a change of leader ended.</summary>
public enum ChangeOutcome
{
    /// <summary>A commit of the new epoch was acknowledged.</summary>
    Established,

    /// <summary>The new epoch ended before any commit was acknowledged, and another change followed.</summary>
    Abandoned,

    /// <summary>It was dropped before the old leader stopped: by the cluster, or by an operator.</summary>
    Dropped,
    Cancelled,
}

/// <summary>Why a leader was replaced. This decides from when the phases are counted.</summary>
public enum ChangeCause
{
    /// <summary>Its mysqld ended, and its agent reported that; counted from that end.</summary>
    Crash,

    /// <summary>It was silent; counted from when that was detected, which is a lease later.</summary>
    Loss,

    /// <summary>An operator requested a failover; counted from then.</summary>
    Forced,

    /// <summary>A switchover; counted from the request.</summary>
    Switchover,
}

/// <summary>
/// The changes of leader that one agent has learned of since its start. Each node counts each change once, even if it learns of it late.
/// </summary>
public sealed record LeaderChanges
{
    public static readonly LeaderChanges None = new();

    public ImmutableDictionary<(ChangeKind Kind, ChangeOutcome Outcome), long> Outcomes { get; init; } =
        ImmutableDictionary<(ChangeKind Kind, ChangeOutcome Outcome), long>.Empty;

    /// <summary>The time until clients could write again.</summary>
    public ImmutableDictionary<ChangeCause, TimeHistogram> Whole { get; init; } = ImmutableDictionary<ChangeCause, TimeHistogram>.Empty;

    /// <summary>The time until the end of each phase, by the names in <see cref="EpochPhases"/>.</summary>
    public ImmutableDictionary<(ChangeCause Cause, string Phase), TimeHistogram> Phases { get; init; } =
        ImmutableDictionary<(ChangeCause Cause, string Phase), TimeHistogram>.Empty;

    public LeaderChanges With(ChangeKind kind, ChangeOutcome outcome) =>
        this with { Outcomes = Outcomes.SetItem((kind, outcome), Outcomes.GetValueOrDefault((kind, outcome)) + 1) };

    public LeaderChanges With(ChangeCause cause, EpochPhases phases)
    {
        var by = Phases;
        foreach (var (name, at) in phases.Each())
        {
            by = at is { } milliseconds
                ? by.SetItem((cause, name), by.GetValueOrDefault((cause, name), TimeHistogram.Empty).With(milliseconds))
                : by;
        }

        return phases.Whole() is { } whole
            ? this with { Phases = by, Whole = Whole.SetItem(cause, Whole.GetValueOrDefault(cause, TimeHistogram.Empty).With(whole)) }
            : this with { Phases = by };
    }
}
