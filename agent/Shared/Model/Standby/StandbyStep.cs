using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>What a leader does for its primary or its standbys. Each step may be repeated, and ends within seconds.</summary>
public enum StandbyStep
{
    /// <summary>Write a turn unless its number is taken. Returns the turn that has this number.</summary>
    Append,

    /// <summary>On the primary: report what the standbys say.</summary>
    Watch,

    /// <summary>Make the cluster read-only for clients, and wait until all its commits are archived.</summary>
    Close,

    /// <summary>Make the cluster read-only for clients, and find its <see cref="LostWrites"/>.</summary>
    FindLostWrites,

    /// <summary>Begin or watch a copy of the primary's backups.</summary>
    Copy,

    /// <summary>Keep applying the primary's archived log.</summary>
    Follow,

    /// <summary>Wait until everything is applied that is archived now.</summary>
    CatchUp,

    /// <summary>Apply as much of that as can be applied, and then nothing more.</summary>
    Drain,

    /// <summary>Prepare the data for clients after a promotion.</summary>
    Finish,
}

/// <summary>How a <see cref="StandbyStep"/> has ended.</summary>
public sealed record StandbyResult
{
    /// <summary>Why the step has failed, or why the archived log is not applied to its end; null: all is well.</summary>
    public string? Problem { get; init; }

    /// <summary>Why only a new copy helps; null: none is needed.</summary>
    public string? Break { get; init; }

    /// <summary>The time of the step was too short for the rest of the archived log.</summary>
    public bool IsBehind { get; init; }

    public PrimaryTerm? Turn { get; init; }

    /// <summary>The backups answer, but the newest turn cannot be opened. It may name another primary.</summary>
    public bool IsUnreadable { get; init; }

    /// <summary>The newest turn is sealed with a key that may be removed soon.</summary>
    public bool HasOldKey { get; init; }

    /// <summary>How far the primary's archive is applied.</summary>
    public ArchivePosition? Applied { get; init; }

    /// <summary>
    /// After a close, a count or a drain: all transactions of this cluster, and a place in its own archive before any later one.
    /// </summary>
    public ArchivePosition? Own { get; init; }

    public StagedCopy? Staged { get; init; }

    public LostWrites? Lost { get; init; }

    public InheritedLogin? Login { get; init; }

    /// <summary>See <see cref="SettingsTakeover.Inherited"/>; null: the record's are still right.</summary>
    public ImmutableSortedDictionary<string, string>? Inherited { get; init; }

    public StandbyProgress? Progress { get; init; }
}
