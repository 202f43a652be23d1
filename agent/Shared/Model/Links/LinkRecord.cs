using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>R21. Clients can write on the source until <see cref="Switching"/>, and on the cluster from <see cref="Leading"/>.</summary>
public enum LinkPhase
{
    Starting,
    Copying,
    Following,
    Switching,
    Leading,
    Returning,
    Ended,
}

/// <summary>What the leader does for the link. Each step may be repeated.</summary>
public enum LinkStep
{
    /// <summary>Check the source, and create the link's account there.</summary>
    Enrol,

    /// <summary>Make the cluster read-only for clients, and check that it is still empty.</summary>
    Close,

    /// <summary>Begin or watch the copy. It returns a record when the copy is complete.</summary>
    Copy,

    /// <summary>Keep the channel from the source running.</summary>
    Follow,

    /// <summary>Check that a switch would work, and list what it has to lock.</summary>
    PrepareSwitch,

    /// <summary>Lock the source's accounts, end their sessions, and wait until the cluster has all that they wrote.</summary>
    DrainSource,

    /// <summary>Keep the source following the cluster.</summary>
    Lead,

    PrepareBack,

    /// <summary>Make the cluster read-only for clients, and wait until the source has all that they wrote.</summary>
    DrainCluster,

    UnlockSource,

    Skip,

    End,
}

/// <summary>The server outside of the cluster.</summary>
/// <param name="Address">The IP address that its name last had.</param>
/// <param name="Authority">The certificates that verify it, as PEM; null: it is not verified.</param>
public sealed record LinkSource(string Host, int Port, string Address, string ServerUuid, string? Authority)
{
    public RouteTarget AsTarget() => new(default, Host, Address, Port);

    public override string ToString() => FormattableString.Invariant($"{(Host.Contains(':') ? $"[{Host}]" : Host)}:{Port}");
}

/// <summary>A place in the source's binary log, before which the cluster has every transaction.</summary>
/// <param name="Uuid">The cluster numbers transactions without a GTID under it. Each start of the channel has a new one.</param>
/// <param name="Counted">How many of these are before the place.</param>
public sealed record LinkPosition(string File, long Offset, string Uuid, long Counted);

/// <summary>What a switch turns off on the source, as quoted names.</summary>
public sealed record SourceLocks(ImmutableArray<string> Accounts, ImmutableArray<string> Events);

/// <summary>The link to a server outside of the cluster, as part of the replicated state. It contains no secret.</summary>
public sealed record LinkRecord(LinkSource Source)
{
    /// <summary>Counts all changes, also those of earlier links.</summary>
    public long Revision { get; init; }

    /// <summary>The epoch whose leader wrote this revision, and the run of its agent.</summary>
    public long Epoch { get; init; }
    public long Life { get; init; }

    public LinkPhase Phase { get; init; }

    /// <summary>The revision since which clients write on the same side, or on neither; null: an older agent wrote the record.</summary>
    public long? SideSince { get; init; }

    public LinkPosition? Position { get; init; }

    /// <summary>Logged before anything is locked, and removed after all is unlocked.</summary>
    public SourceLocks? Locks { get; init; }

    /// <summary>The cluster's transactions that the source must not apply; null: the source does not follow after the switch.</summary>
    public GtidSet? Shared { get; init; }

    /// <summary>A checksum of each account that was copied.</summary>
    public ImmutableSortedDictionary<string, string> Accounts { get => field ?? ImmutableSortedDictionary<string, string>.Empty; init; }

    /// <summary>A checksum of each right that the operator knows to stay behind; null: an older agent wrote the record.</summary>
    public ImmutableArray<string>? NamedLosses { get; init; }

    /// <summary>Checksums of each copied account as the cluster had it at the last switch; null: unknown.</summary>
    public ImmutableSortedDictionary<string, string>? Handed { get; init; }

    public bool KeepsClusterReadOnly() => Phase is not (LinkPhase.Leading or LinkPhase.Ended);
}
