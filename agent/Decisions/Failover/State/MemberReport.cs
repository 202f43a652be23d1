using System.Collections.Immutable;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Orders the reports of one member: <paramref name="Life"/> grows with each start of its agent, <paramref name="Sequence"/> with each
/// report.
/// </summary>
public readonly record struct ReportStamp(long Life, long Sequence) : IComparable<ReportStamp>
{
    public int CompareTo(ReportStamp other) =>
        (Life, Sequence).CompareTo((other.Life, other.Sequence));

    public static bool operator <(ReportStamp left, ReportStamp right) => left.CompareTo(right) < 0;

    public static bool operator >(ReportStamp left, ReportStamp right) => left.CompareTo(right) > 0;

    public static bool operator <=(ReportStamp left, ReportStamp right) =>
        left.CompareTo(right) <= 0;

    public static bool operator >=(ReportStamp left, ReportStamp right) =>
        left.CompareTo(right) >= 0;
}

/// <summary>The transactions that a leader held when it had become read-only for good.</summary>
public sealed record FinalGtidSet(long Epoch, GtidSet Set);

/// <summary>The server_uuid and the transactions of a stopped mysqld, read from its binary log.</summary>
public sealed record ServerAtRest(string ServerUuid, GtidSet Holds);

/// <summary>What a member reports about itself to the other members, with every heartbeat and after each change.</summary>
public sealed record MemberReport
{
    public required NodeId Node { get; init; }
    public required string ClusterId { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public required ReportStamp Stamp { get; init; }
    public required string BootId { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public required MysqldState Mysqld { get; init; }
    public MysqldStatus? Status { get; init; }
    public Promise? Promise { get; init; }
    public LinkProgress? Link { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StandbyProgress? Standby { get; init; }

    /// <summary>R21: with a link or a standby, the commits that wait for acknowledgements on this server.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public GtidSet? WaitingCommits { get; init; }
    public long Led { get; init; }
    public long Released { get; init; }

    /// <summary>The epoch in which this node's receiver or writability was set up on the running mysqld; 0: none.</summary>
    public long RoleEpoch { get; init; }
    public bool Leading { get; init; }

    /// <summary>The node follows, and does not have everything yet that the leader had when its receiver was last attached.</summary>
    public bool CatchingUp { get; init; }

    /// <summary>
    /// The first report in which the receiver of <see cref="RoleEpoch"/> was running; it has not been set up again since.
    /// </summary>
    public ReportStamp AttachedAt { get; init; }

    /// <summary>
    /// The members whose mysqld answered this node's last connection; null: not measured lately, because there was no reason to.
    /// </summary>
    public ImmutableSortedSet<NodeId>? Reaches { get; init; }

    /// <summary>On a follower: clients' sessions that the applier waits for.</summary>
    public ImmutableArray<ClientSession> Blocking { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>Names the busy sessions that a restart of its mysqld would end; null: there are none.</summary>
    public string? AtWork { get; init; }

    /// <summary>On a follower that may be far behind: what its clients may end before proxies close them; null: nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<OpenRead>? OpenReads { get; init; }

    /// <summary>On the leader: clients' sessions that a switchover would wait for, or end.</summary>
    public ImmutableArray<ClientSession> Clients { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>
    /// On the leader: the index in the Raft log of the switchover that no client delays; 0: some clients do, or the leader has not checked
    /// yet.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)] // 0.6.0 would not wait for the clients of a leader that leaves it out
    public long ClearFor { get; init; }

    /// <summary>On the leader: session proxies do not hold their clients yet (R20).</summary>
    public bool Draining { get; init; }

    /// <summary>On the leader of a switchover: the next leader on which proxies' sessions take their locks (R20); null: none.</summary>
    public NodeId? Announced { get; init; }

    /// <summary>On the leader: names the sessions of proxies that a change of leader would close; null: none.</summary>
    public string? Pinned { get; init; }

    /// <summary>
    /// The transactions of this node's mysqld, which led and is down. It is started when the next epoch is known. Null: it runs.
    /// </summary>
    public ServerAtRest? AtRest { get; init; }

    /// <summary>Always true. Without it, 0.6.0 does not promise while its mysqld is down.</summary>
    public bool CountsAtRest { get; init; }

    /// <summary>The size of the node's data and its space for a clone; null: not measured yet.</summary>
    public DataSize? Size { get; init; }

    /// <summary>The size and free space of the node's disk; null: not measured yet.</summary>
    public DiskSpace? Disk { get; init; }

    /// <summary>What the node knows about the cluster's backups; null: nothing.</summary>
    public BackupsStatus? SeenOfBackups { get; init; }

    /// <summary>The node is being cloned, or has to be.</summary>
    public bool NeedsClone { get; init; }

    /// <summary>On the leader: for a long time too few followers have been attached to acknowledge a commit.</summary>
    public bool AckersMissing { get; init; }

    /// <summary>
    /// The node may lack transactions that it acknowledged (<see cref="AckHistory"/>). A marker of the leader settles it.
    /// </summary>
    [JsonPropertyName("receiptsInDoubt")]
    public bool AckHistoryInDoubt { get; init; }

    /// <summary>
    /// On the leader: for each member, the newest report that the leader had when it began the newest acknowledged marker.
    /// </summary>
    public ImmutableSortedDictionary<NodeId, ReportStamp> MarkedAfter { get; init; } =
        ImmutableSortedDictionary<NodeId, ReportStamp>.Empty;

    /// <summary>The last epoch in which a marker of this leader was acknowledged by W.</summary>
    public long MarkerAcknowledged { get; init; }

    /// <summary>
    /// The transactions that this node held when its mysqld became read-only for good: every commit that it acknowledged in that epoch.
    /// Only for an epoch that was handed over, because it never opens again. Null: there is nothing to report.
    /// </summary>
    public FinalGtidSet? Final { get; init; }

    /// <summary>
    /// On the leader after a hand-over: the transactions that it held when it became writable. Null: it did not take over, or does not
    /// know.
    /// </summary>
    public GtidSet? FirstSet { get; init; }

    /// <summary>Which commands and messages the agent can read. A version that adds one raises <see cref="Present"/>.</summary>
    public int Understands { get; init; }

    /// <summary>What this version understands.</summary>
    public const int Present = 19;

    /// <summary>From this level on, an agent knows <see cref="BackupRequest.Name"/>, and does not retire such a copy.</summary>
    public const int NamedCopies = 19;

    /// <summary>From this level on, an agent keeps a history, and knows <see cref="SlowLogRequest.Since"/>.</summary>
    public const int KeepsHistory = 19;

    /// <summary>What 0.6.0 understands. No ring is shared with an agent that reports less.</summary>
    public const int Oldest = 18;

    /// <summary>
    /// How long a GTID set may be, in characters, so that it fits into every message between agents: 4 Mi, which is more than 150,000 gaps.
    /// </summary>
    public const int LongestSet = 4 * 1024 * 1024;

    /// <summary>The applier ends with an error each time it is started.</summary>
    public bool CannotApply { get; init; }

    /// <summary>
    /// During an upgrade: the persistent error since which the applier has applied nothing. MySQL forgets it during each new attempt.
    /// Null: there is none.
    /// </summary>
    public string? ApplierFailure { get; init; }

    /// <summary>See <see cref="LocalRecord.Program"/>.</summary>
    public ProgramOrder? Program { get; init; }

    /// <summary>While an upgrade is being checked: what this node has found.</summary>
    public UpgradeCheck? UpgradeCheck { get; init; }

    /// <summary>See <see cref="LocalRecord.Collation"/>.</summary>
    public string? Collation { get; init; }

    /// <summary>The error with which the receiver fails again and again; null: there is none.</summary>
    public string? CannotReceive { get; init; }

    /// <summary>The last start of mysqld failed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool CannotStart { get; init; }

    /// <summary>See <see cref="LocalRecord.Defect"/>.</summary>
    public DataDefect? Defect { get; init; }

    /// <summary>The node could repair its defect, and waits for its turn.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WantsRepair { get; init; }

    /// <summary>The node copies tables from the leader.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Repairing { get; init; }

    /// <summary>See <see cref="LocalRecord.ReinitAsked"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ReinitAsked { get; init; }

    /// <summary>How far the node's data is verified; null: unknown.</summary>
    public DataChecks? Checks { get; init; }

    /// <summary>See <see cref="MemberView.SyncMilliseconds"/>.</summary>
    public int? SyncMilliseconds { get; init; }

    /// <summary>See <see cref="MemberView.Job"/>.</summary>
    public JobProgress? Job { get; init; }

    /// <summary>See <see cref="MemberView.Usage"/>.</summary>
    public NodeUsage? Usage { get; init; }

    /// <summary>See <see cref="MemberView.CertificateExpires"/>.</summary>
    public DateTimeOffset? CertificateExpires { get; init; }

    /// <summary>See <see cref="MemberView.Identity"/>.</summary>
    public ServerIdentity? Identity { get; init; }

    public ServerNotes? Notes { get; init; }

    /// <summary>The port at the node's address to which others forward readers of the binary log; null: it has none.</summary>
    public int? BinlogPort { get; init; }

    /// <summary>Null: not examined yet.</summary>
    public MachineReport? Machine { get; init; }

    /// <summary>Always true. Without it, 0.6.0 sends long frames uncompressed.</summary>
    public bool Unpacks { get; init; }

    /// <summary>Always true. Without it, 0.6.0 sends no urgent messages as datagrams.</summary>
    public bool Datagrams { get; init; }

    /// <summary>A random number for this run of the agent.</summary>
    public long Run { get; init; }

    /// <summary>The index of the last entry of the Raft log on the node's disk; 0: none.</summary>
    public long LogEnd { get; init; }

    /// <summary>How far the node uses the cluster's settings; null: there are none.</summary>
    public SettingsReport? Settings { get; init; }

    /// <summary>The number of the last requested restart of its mysqld that has begun; 0: none.</summary>
    public long Restarted { get; init; }

    /// <summary>The lease that the node is configured with.</summary>
    public int? LeaseMilliseconds { get; init; }

    /// <summary>The tags in the node's configuration.</summary>
    public NodeTags Tags { get => field ?? NodeTags.None; init; }

    /// <summary>Fingerprints of the ring keys: first the one that the node uses, then those that it only accepts.</summary>
    public ImmutableArray<string> RingKeys { get => field.IsDefault ? [] : field; init; }

    /// <summary>
    /// The certificate that its mysqld shows to clients: <c>cluster</c> (issued by the cluster's CA) or <c>own</c>. Empty: mysqld has not
    /// run yet.
    /// </summary>
    public string Certificate { get => field ?? ""; init; }

    /// <summary>Milliseconds since this node's mysqld ended, by its agent's clock; null: it runs, or that was not seen.</summary>
    public int? MysqldEndedAgo { get; init; }

    /// <summary>Its mysqld is read-only because of a switchover.</summary>
    public bool Demoted { get; init; }

    /// <summary>The last epoch that ended because a drill killed this node's mysqld; 0: none.</summary>
    public long Drilled { get; init; }

    /// <summary>The last epoch that ended because an operator restarted this node's mysqld; 0: none.</summary>
    public long RestartedLeading { get; init; }

    /// <summary>Why this leader gave a switchover up; empty: it did not.</summary>
    public string SwitchoverProblem { get; init; } = "";

    /// <summary>The node's disk is full: it cannot lead.</summary>
    public bool DiskFull { get; init; }

    /// <summary>Its mysqld stayed down for a full disk, and has executed at least these transactions. Null: it runs.</summary>
    public GtidSet? LastExecuted { get; init; }

    /// <summary>The node has no guard: it does not begin to lead.</summary>
    public bool Unguarded { get; init; }
    public long AppliedIndex { get; init; }
    public int AgentPid { get; init; }
    public int MysqldPid { get; init; }
    public string AgentVersion { get; init; } = "";
    public string Activity { get; init; } = "";
    public ImmutableArray<Reason> Problems { get; init; } = [];
    public ArchivedTail? Archived { get; init; }

    /// <summary>What the node knows about errant transactions.</summary>
    public ErrantTransactions? Errants { get; init; }

    /// <summary>Only from the controller: why it does nothing more at the moment.</summary>
    public ImmutableArray<Reason> ControllerReasons { get; init; } = [];

    public bool IsNewerThan(MemberReport other) => Stamp.CompareTo(other.Stamp) > 0;

    /// <summary>Its mysqld runs and holds everything that it acknowledged, so a promise of it would be valid.</summary>
    public bool MayPromise() => this is { Mysqld: MysqldState.Running, AckHistoryInDoubt: false };

    /// <summary>
    /// The promise for this epoch, if it was made since the host's last boot: then everything received before is still there.
    /// </summary>
    public Promise? StandingPromise(long epoch) =>
        Promise is { } p && p.Epoch >= epoch && p.BootId == BootId ? p : null;

    /// <summary>Its receiver works in this epoch.</summary>
    public bool Receives(EpochRecord epoch) =>
        this is { Mysqld: MysqldState.Running, Status.ReceiverRunning: true, CannotReceive: null }
        && RoleEpoch == epoch.Number;

    /// <summary>Its applier has stopped with an error that a restart does not cure.</summary>
    public bool ApplierHasFailed() =>
        CannotApply || (Status is { } status && ApplierPolicy.HasFailed(status));
}
