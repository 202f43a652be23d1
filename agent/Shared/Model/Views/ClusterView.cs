using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>The state of a service group's election, in Habitat's terms.</summary>
public enum ElectionStatus
{
    /// <summary>The cluster is not founded yet.</summary>
    None,

    /// <summary>An epoch is closed and the next leader is being found.</summary>
    Running,

    /// <summary>This node does not reach a majority.</summary>
    NoQuorum,

    /// <summary>There is a leader.</summary>
    Finished,
}

/// <summary>What a member does in the service group.</summary>
public enum MemberRole
{
    /// <summary>Neither: starting, provisioning, fenced, or not reporting.</summary>
    None,
    Leader,
    Follower,
}

public enum MemberHealth
{
    Ok,
    Warning,
    Critical,
    Unknown,
}

public enum MemberLiveness
{
    Alive,
    Suspect,

    /// <summary>It did not refute the suspicion in time. Programs know this state by its name in SWIM.</summary>
    [JsonStringEnumMemberName("confirmed")]
    Dead,
    Departed,
}

/// <summary>The state of a node's membership.</summary>
public enum MemberStanding
{
    /// <summary>In the ring, but in no cluster or in another one; it may be asking to join.</summary>
    Stranger,

    /// <summary>A member that follows and does not vote.</summary>
    Learner,
    Voter,

    /// <summary>A member that is losing its vote, or leaving the cluster.</summary>
    Leaving,

    /// <summary>A removed member whose agent still runs.</summary>
    Removed,
}

public enum MysqldState
{
    Unknown,
    Absent,
    Initialising,
    Starting,
    Running,
    Cloning,
    Stopping,
    Stopped,
    Hung,
}

/// <summary>One epoch of the history.</summary>
public sealed record EpochView
{
    public required long Number { get; init; }
    public required NodeId Leader { get; init; }
    public required string LeaderAddress { get; init; }
    public required string ServerUuid { get; init; }

    /// <summary>Also of a member that was removed since.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LeaderName { get; init; }

    /// <summary>The transactions that the leader held when the epoch was opened.</summary>
    public required GtidSet FirstSet { get; init; }
    public required bool Open { get; init; }
    public required bool Established { get; init; }

    /// <summary>Wall clock of the controller that opened it.</summary>
    public required DateTimeOffset OpenedAt { get; init; }
    public required string OpenReason { get; init; }
    public DateTimeOffset? ClosedAt { get; init; }
    public string CloseReason { get; init; } = "";

    /// <summary>Transactions that were archived and undone after this epoch, by node.</summary>
    public ImmutableArray<ArchivedTail> Archived { get; init; } = [];

    /// <summary>How long the change to this epoch took, phase by phase; null: not measured.</summary>
    public EpochPhases? Phases { get; init; }

    /// <summary>Planned switchovers that were dropped in this epoch, oldest first.</summary>
    public ImmutableArray<DroppedPlanView> PlansDropped { get => field.IsDefault ? [] : field; init; }
}

/// <summary>A planned switchover.</summary>
/// <param name="At">By the wall clock of the controller at that time.</param>
/// <param name="To">Null: the best follower at that time.</param>
/// <param name="What">The plan as a sentence.</param>
public sealed record PlanView(DateTimeOffset At, NodeId? To, DateTimeOffset Made, string What);

/// <summary>A planned switchover that did not take place, or not as planned.</summary>
public sealed record DroppedPlanView(DateTimeOffset At, NodeId? To, DateTimeOffset DroppedAt, string Reason, bool Cancelled, string What);

/// <summary>Transactions that no later leader had. They were archived before they were undone.</summary>
public sealed record ArchivedTail(NodeId Node, GtidSet Transactions, string Path, DateTimeOffset At);

/// <summary>
/// The state of the cluster for the API, the page and the command line. It is immutable, and built after each step that changed something.
/// </summary>
public sealed record ClusterView
{
    private readonly Lazy<Explanation?>? _explanation;
    private readonly Lazy<ImmutableArray<GroupView>>? _groups;

    public required ServiceGroup ServiceGroup { get; init; }
    public required NodeId Self { get; init; }

    /// <summary>Empty until founded.</summary>
    public required string ClusterId { get; init; }
    public required ElectionStatus Election { get; init; }

    /// <summary>Raft term, Raft leader (the controller) and what this node has applied.</summary>
    public long Term { get; init; }
    public NodeId? Controller { get; init; }
    public long CommitIndex { get; init; }
    public long AppliedIndex { get; init; }
    public string RaftRole { get; init; } = "";
    public int VotersExpected { get; init; }

    /// <summary>How many members should vote; 0: as many as do now.</summary>
    public int VotersTarget { get; init; }

    /// <summary>This node is alone on purpose (topology standalone).</summary>
    public bool Standalone { get; init; }

    /// <summary>The current epoch (0: none yet).</summary>
    public long Epoch { get; init; }
    public bool EpochOpen { get; init; }
    public bool Established { get; init; }

    /// <summary>Leader of the open epoch; null while there is none.</summary>
    public NodeId? Leader { get; init; }

    /// <summary>The leader reports itself writable (not older than the lease).</summary>
    public bool LeaderWritable { get; init; }

    /// <summary>The leader is writable, or read-only because of the link.</summary>
    public bool LeaderServes { get => field || LeaderWritable; init; }

    /// <summary>The leader serves, and no reason says that its commits wait.</summary>
    public bool LeaderCommits => LeaderServes && !Reasons.Any(r => r.Is(ReasonCodes.WaitingForAckers, ReasonCodes.DataPlaneCut));

    /// <summary>Computed at each reading, and never taken from JSON.</summary>
    public ClusterVerdict Verdict => ClusterVerdict.Of(this);

    /// <summary>The link to a server outside of the cluster; null: there is none.</summary>
    public LinkView? Link { get; init; }

    /// <summary>Null: the cluster neither is a standby nor has one.</summary>
    public StandbyView? Standby { get; init; }

    /// <summary>The upgrade of MySQL that is under way, or the last one; null: there never was one.</summary>
    public UpgradeView? Upgrade { get; init; }

    /// <summary>When a leader last had another series of MySQL than the one before; null: not within the history.</summary>
    public DateTimeOffset? SeriesChangedAt { get; init; }
    public ImmutableArray<NodeId> Ackers { get; init; } = [];

    /// <summary>W: acknowledgements that a commit needs.</summary>
    public int AcksNeeded { get; init; }
    public long AckersVersion { get; init; }
    public bool Paused { get; init; }

    /// <summary>Target of a switchover under way; empty: none.</summary>
    public string Switchover { get; init; } = "";

    /// <summary>The switchover that is planned; null: none.</summary>
    public PlanView? Plan { get; init; }

    /// <summary>This node, if it leads: seconds of lease left (negative: none).</summary>
    public double LeaseSecondsLeft { get; init; }
    public ImmutableArray<MemberView> Members { get; init; } = [];

    /// <summary>What the cluster waits for, and why.</summary>
    public ImmutableArray<Reason> Reasons { get; init; } = [];

    /// <summary>Why the leader leads, and what would happen if it were lost; null: there is no cluster yet.</summary>
    public Explanation? Explanation
    {
        get => _explanation?.Value;
        init => _explanation = new Lazy<Explanation?>(value);
    }

    /// <summary>
    /// <see cref="Explanation"/>, computed when it is first read, because views are built many times a second and it is rarely needed.
    /// </summary>
    [JsonIgnore]
    public Lazy<Explanation?> ExplanationWhenRead
    {
        init => _explanation = value;
    }

    /// <summary>The state of the cluster's backups; null: there are none, or nothing is known yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BackupsStatus? Backups { get; init; }

    /// <summary>The configuration of the node that answers names a place for backups; null: unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? BackupsConfigured { get; init; }

    /// <summary>Oldest first.</summary>
    public ImmutableArray<EpochView> History { get; init; } = [];

    /// <summary>
    /// Operators' requests, oldest first. They are in <c>/v1/audit</c> and not in <c>/view</c>, which is read all the time.
    /// </summary>
    [JsonIgnore]
    public ImmutableArray<AuditView> Audit { get; init; } = [];

    /// <summary>Named counters of this agent since its start (datagrams refused, frames sent, elections, ...).</summary>
    public ImmutableSortedDictionary<string, long> Counters { get; init; } = ImmutableSortedDictionary<string, long>.Empty;

    /// <summary>The background jobs of this agent; only for <c>/metrics</c>.</summary>
    [JsonIgnore]
    public ImmutableArray<JobHealth> Jobs { get; init; } = [];

    /// <summary>The changes of leader that this agent has counted since its start; only for <c>/metrics</c>.</summary>
    [JsonIgnore]
    public LeaderChanges Changes { get; init; } = LeaderChanges.None;

    /// <summary>
    /// All service groups of the ring, including this node's own, by name. They are in <c>/census</c> and <c>/v1/services</c> and not in
    /// <c>/view</c>, which is read all the time.
    /// </summary>
    [JsonIgnore]
    public ImmutableArray<GroupView> Groups => _groups?.Value ?? [];

    /// <summary><see cref="Groups"/>, computed when they are first read, because the ring may have thousands of members.</summary>
    [JsonIgnore]
    public Lazy<ImmutableArray<GroupView>> GroupsWhenRead
    {
        init => _groups = value;
    }

    /// <summary>The proxy's ports on the node that answers; null: it has none.</summary>
    public ProxyView? Proxy { get; init; }

    /// <summary>The session proxy of the agent that answers does not have its port yet. An older proxy may still serve it.</summary>
    public bool SessionsStarting { get; init; }

    /// <summary>The settings that the whole cluster has.</summary>
    public ConfigurationView? Configuration { get; init; }

    /// <summary>The rolling restart under way, or the last one; null: there was none.</summary>
    public RollingView? Rolling { get; init; }

    /// <summary>The node that answers leads the open epoch. It may not serve yet.</summary>
    public bool SelfLeads() => EpochOpen && Leader == Self;

    public MemberView? Member(NodeId id) => Members.FirstOrDefault(m => m.Id == id);

    /// <summary>The member's name, or the beginning of its id if it is unknown.</summary>
    public string NameOf(NodeId id) => Member(id)?.Name ?? id.Short;
}
