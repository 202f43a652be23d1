using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>What the agent last configured its running mysqld to do.</summary>
public enum MysqldRole
{
    /// <summary>Just started: read-only, closed to clients, no replication.</summary>
    None,

    /// <summary>It follows the epoch's leader.</summary>
    Following,

    /// <summary>Writable, or about to be.</summary>
    Leading,

    /// <summary>It led the epoch and is read-only for a switchover. Every commit that it confirmed is complete.</summary>
    Demoted,

    /// <summary>It has promised, and receives nothing from epochs up to the promised one.</summary>
    Promised,
}

/// <summary>The agent's mysqld, as <see cref="MysqldPolicy"/> sees it.</summary>
public sealed record MysqldView
{
    public static readonly MysqldView Unknown = new();

    public MysqldState State { get; init; }
    public MysqldRole Role { get; init; }

    /// <summary>The epoch of <see cref="Role"/>.</summary>
    public long RoleEpoch { get; init; }

    /// <summary>The last status query; null until the first one since mysqld started.</summary>
    public MysqldStatus? Status { get; init; }

    /// <summary>An effect is under way on this mysqld, so the next one has to wait (except a kill).</summary>
    public bool Busy { get; init; }

    /// <summary>mysqld crashed repeatedly, so its next start is delayed.</summary>
    public bool HeldDown { get; init; }

    /// <summary>For <see cref="Timing.Hung"/> it has answered no status query and accepted no connection.</summary>
    public bool Hung { get; init; }

    /// <summary>The same for <see cref="Timing.HungTimeout"/>, or longer if it was killed for that before.</summary>
    public bool HungForLong { get; init; }

    /// <summary>
    /// It accepts connections, but has not answered a status query for <see cref="Timing.Hung"/>: the machine is busy, or a lock is held.
    /// </summary>
    public bool Unanswered { get; init; }

    /// <summary>It has not answered a status query for <see cref="Timing.HungTimeout"/>. A machine is rarely so busy.</summary>
    public bool UnansweredForLong { get; init; }

    /// <summary>For a lease, the commit of an account statement has waited for an acknowledgement, and every login waits for it.</summary>
    public bool LoginsWait { get; init; }

    /// <summary>The transactions that are in the binary log and not committed yet, if some of them have been so for five leases.</summary>
    public GtidSet LongUnderWay { get; init; } = GtidSet.Empty;
    public bool MarkerUnderWay { get; init; }

    /// <summary>Commits waited at the last two status queries, and none was completed in between.</summary>
    public bool CommitsStandStill { get; init; }

    /// <summary>
    /// The scheduled events are enabled, or are being enabled, for this epoch and this run of mysqld; or that failed a moment ago.
    /// </summary>
    public bool EventsHandled { get; init; }

    /// <summary>The members that were let in and locked out since mysqld started; null: that was not set yet.</summary>
    public ReplicationAccess? Access { get; init; }

    /// <summary>Setting the accounts failed a moment ago.</summary>
    public bool AccessHeldBack { get; init; }

    /// <summary>Removing the settings of the former source failed a moment ago.</summary>
    public bool SourceHeldBack { get; init; }

    /// <summary>How often the applier was started since it last applied something.</summary>
    public int ApplierStarts { get; init; }

    /// <summary>See <see cref="ApplierPolicy.CannotApply"/>.</summary>
    public bool CannotApply { get; init; }

    /// <summary>See <see cref="ApplierPolicy.IsOnTrial"/>.</summary>
    public bool ApplierOnTrial { get; init; }

    /// <summary>The last start of the applier failed a moment ago.</summary>
    public bool ApplierHeldBack { get; init; }

    /// <summary>How many clones failed in a row.</summary>
    public int ClonesFailed { get; init; }

    /// <summary>Everything that this server held when it had become read-only: the next leader must hold it.</summary>
    public GtidSet FinalSet { get; init; } = GtidSet.Empty;

    /// <summary>The last start failed.</summary>
    public bool CannotStart { get; init; }

    /// <summary>mysqld has ended soon after each of its last starts.</summary>
    public bool CrashesRepeatedly { get; init; }

    /// <summary>The start has been under way for <see cref="Timing.Starved"/>.</summary>
    public bool StartsForLong { get; init; }

    internal bool Follows(EpochRecord epoch) =>
        Role == MysqldRole.Following && RoleEpoch == epoch.Number;

    internal bool Leads(EpochRecord epoch) =>
        Role == MysqldRole.Leading && RoleEpoch == epoch.Number;
}
