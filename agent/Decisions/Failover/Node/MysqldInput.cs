using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>Everything that <see cref="MysqldPolicy"/> may base its decision on.</summary>
public sealed record MysqldInput
{
    public required NodeId Self { get; init; }

    /// <summary>This node's address, for messages.</summary>
    public string Host { get; init; } = "";
    public required ClusterState State { get; init; }
    public required LocalRecord Local { get; init; }
    public required MysqldView Mysqld { get; init; }
    public required string BootId { get; init; }

    /// <summary>This node holds the lease for the epoch it led last.</summary>
    public required bool LeaseHeld { get; init; }

    /// <summary>Since mysqld last stopped, a majority has confirmed the current epoch, and the log up to there is applied (R10).</summary>
    public required bool Fresh { get; init; }

    /// <summary>The newest report of each member that is not too old to be used.</summary>
    public required ImmutableSortedDictionary<NodeId, MemberReport> Reports { get; init; }

    /// <summary>The members whose mysqld answers this node's connections. Null: not measured lately.</summary>
    public ImmutableSortedSet<NodeId>? Reaches { get; init; }

    /// <summary>An operator wants this node's data to be cloned again.</summary>
    public bool ReinitAsked { get; init; }

    /// <summary>This node has wanted a repair for so long that the other members know it.</summary>
    public bool RepairAnnounced { get; init; }

    /// <summary>How many repairs of tables failed in a row before they changed anything.</summary>
    public int RepairsFailed { get; init; }

    /// <summary>For a long time the receiver has failed at each start, and has received nothing.</summary>
    public bool CannotReceiveForLong { get; init; }

    /// <summary>R25: the newest turn that this node has read; null: none.</summary>
    public PrimaryTerm? Turn { get; init; }

    /// <summary>It has just been read, or the node is cut off from the backups.</summary>
    public bool PrimaryTermIsChecked { get; init; }

    public StandbyRules StandbyRules { get; init; } = StandbyRules.All;

    /// <summary>The node's disk is full: its mysqld can write nothing more.</summary>
    public bool DiskFull { get; init; }

    /// <summary>R27: the agent looks for clients that fill the disk, or has ended their work and waits for the room.</summary>
    public bool RoomMayReturn { get; init; }

    /// <summary>The disk was full while this mysqld ran, and has room again. mysqld itself checks that only once a minute.</summary>
    public bool WaitsForDiskSpace { get; init; }

    /// <summary>The node's guard is missing: nothing would kill its mysqld if the agent froze.</summary>
    public bool Unguarded { get; init; }

    /// <summary>
    /// The epoch for which this node has promised while its mysqld is down. -1: its binary log is inconclusive. Null: the log
    /// has not been read yet.
    /// </summary>
    public long? AtRest { get; init; }

    /// <summary>mysqld ended, or this agent started, a short time ago: another leader may be about to be chosen.</summary>
    public bool SuccessorMayCome { get; init; }

    /// <summary>mysqld ended so short a time ago that the first commit of the next leader is not overdue.</summary>
    public bool StoppedLately { get; init; }

    /// <summary>For a leader that hands over: the other nodes have heard of the next leader, or had enough time for that.</summary>
    public bool SuccessorIsKnown { get; init; } = true;

    /// <summary>R20: the next leader that proxies expect, while this demoted leader still waits for it.</summary>
    public NodeId? Announced { get; init; }

    /// <summary>This leader is to become read-only for a switchover, and clients' statements would delay that.</summary>
    public bool ClientsInTheWay { get; init; }

    /// <summary>The epoch was handed over a short time ago, so the first commit of its leader is not overdue.</summary>
    public bool HandedOverLately { get; init; } = true;

    /// <summary>This agent started a short time ago: a member without a report may still be able to promise.</summary>
    public bool ReportsMayCome { get; init; }

    /// <summary>
    /// The difference that <see cref="DataCheck.DifferenceOf"/> found has lasted for a while, so it is not caused by reading the two
    /// servers at different times.
    /// </summary>
    public bool DifferenceStands { get; init; }

    /// <summary>
    /// For a whole lease this node has held transactions that the leader's reports lack, so they are not missing only because a report was
    /// old.
    /// </summary>
    public bool SurplusPersists { get; init; }

    /// <summary>
    /// Names an XA transaction that was committed on this server and rolled back on the leader, or the reverse, when clients were told both
    /// results. Empty: there is none.
    /// </summary>
    public string EndedOtherwise { get; init; } = "";

    /// <summary>This node leads, and for a long time too few followers have been attached to acknowledge a commit.</summary>
    public bool AckersMissing { get; init; }

    /// <summary>What <see cref="Fencing.HeldByAckers"/> returned at the last decision.</summary>
    public GtidSet HeldCommits { get; init; } = GtidSet.Empty;

    /// <summary>
    /// There have been <see cref="HeldCommits"/> for two leases. A follower that has just received the commits may
    /// report them before the leader's agent sees that they are complete, or before a marker completes them.
    /// </summary>
    public bool AcksAreOverdue { get; init; }

    /// <summary>This node is being cloned from the leader, whose commits have long waited with too few followers attached.</summary>
    public bool DonorWaitsInVain { get; init; }

    /// <summary>W followers have acknowledged a marker of the epoch that this node leads.</summary>
    public bool MarkerAcknowledged { get; init; }

    /// <summary>For a leader: see <see cref="MemberReport.MarkedAfter"/>.</summary>
    public ImmutableSortedDictionary<NodeId, ReportStamp> MarkedAfter { get; init; } =
        ImmutableSortedDictionary<NodeId, ReportStamp>.Empty;

    /// <summary>For a follower: see <see cref="MemberReport.AttachedAt"/>.</summary>
    public ReportStamp AttachedAt { get; init; }

    /// <summary>
    /// With <c>durability: power</c>, relay logs are synced before a transaction is acknowledged, so a power loss deletes none.
    /// </summary>
    public bool RelayLogSurvivesPowerLoss { get; init; }

    public MysqldRules Rules { get; init; } = MysqldRules.All;

    /// <summary>Null: the member is not heard.</summary>
    internal MemberReport? ReportOf(NodeId node) => Reports.GetValueOrDefault(node);

    internal string NameOf(NodeId node) => State.NameOf(node);
}
