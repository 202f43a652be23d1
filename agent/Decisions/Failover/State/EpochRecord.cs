using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// The period in which one node leads MySQL. Its number is the fencing token, and the record has what is needed to end it safely. Ackers
/// and W never change within an epoch: a change needs a new epoch, so no barrier inside one is needed (R3 and R4).
/// </summary>
public sealed record EpochRecord
{
    public required long Number { get; init; }
    public required NodeId Leader { get; init; }
    public required string ServerUuid { get; init; }

    /// <summary>The leader's series of MySQL, like '8.4'; null: an older agent opened the epoch.</summary>
    public string? Series { get; init; }

    /// <summary>
    /// The transactions that the leader had applied when the epoch was opened; after a hand-over, when it became writable.
    /// </summary>
    public required GtidSet FirstSet { get; init; }

    /// <summary>
    /// The epoch was opened while the old leader still served (<see cref="HandOver"/>). That its leader holds everything acknowledged
    /// before is known only when it becomes writable.
    /// </summary>
    public bool HandedOver { get; init; }

    /// <summary><see cref="FirstSet"/> is not known yet, or never will be.</summary>
    public bool FirstSetUnknown { get; init; }

    /// <summary>The voters whose semi-synchronous acknowledgement may complete a commit.</summary>
    public required ImmutableSortedSet<NodeId> Ackers { get; init; }

    /// <summary>W: how many acknowledgements a commit needs.</summary>
    public required int AcksNeeded { get; init; }

    /// <summary>W ackers have acknowledged a commit of this epoch, so earlier epochs no longer matter (R2).</summary>
    public bool Established { get; init; }
    public bool Closed { get; init; }
    public required string OpenReason { get; init; }
    public string CloseReason { get; init; } = "";

    /// <summary>Unix milliseconds by the proposing controller's wall clock; for people only.</summary>
    public required long OpenedAt { get; init; }
    public long ClosedAt { get; init; }
    public ImmutableArray<ArchivedTail> Archived { get; init; } = [];

    /// <summary>
    /// How long the leader's agent may be away for a planned restart (<see cref="ExtendLease"/>), in milliseconds; 0: there is none.
    /// </summary>
    public int RestMilliseconds { get; init; }

    /// <summary>
    /// The lease in the leader's configuration when the epoch was opened, in milliseconds. Its leases last no longer, and every controller
    /// waits that long for them, whatever the configurations say later. Null: an older agent opened the epoch, and each node uses its own
    /// lease.
    /// </summary>
    public int? LeaseMilliseconds { get; init; }

    /// <summary>How long the change to this epoch took, phase by phase; null: not measured, or not yet.</summary>
    public EpochPhases? Phases { get; init; }

    /// <summary>Planned switchovers that were dropped in this epoch, oldest first; none if an older agent wrote the record.</summary>
    public ImmutableArray<DroppedPlan> PlansDropped { get => field.IsDefault ? [] : field; init; }

    /// <summary>
    /// How many promises are enough. Fewer ackers than this cannot have completed a commit by themselves, so one of these holds every
    /// acknowledged transaction.
    /// </summary>
    public int PromisesNeeded => Ackers.Count - AcksNeeded + 1;
}
