using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>Everything that <see cref="ControllerPolicy"/> may base its decision on.</summary>
public sealed record ControllerInput
{
    public required ClusterState State { get; init; }
    public required ImmutableSortedSet<NodeId> Voters { get; init; }

    /// <summary>The newest report of each member that is not too old to be used.</summary>
    public required ImmutableSortedDictionary<NodeId, MemberReport> Reports { get; init; }

    /// <summary>By the controller's count, no node can still hold a lease for the current epoch.</summary>
    public required bool LeaseLapsed { get; init; }

    /// <summary>The founding members had enough time to report; the controller no longer waits for the others.</summary>
    public bool FoundingTimedOut { get; init; }

    /// <summary>Set if an operator wants to replace the leader, whatever its state: the reason for the history.</summary>
    public string FailoverAsked { get; init; } = "";

    /// <summary>The node that an operator wants to lead even if it lacks acknowledged commits.</summary>
    public NodeId? LossAccepted { get; init; }

    /// <summary>The node that an operator prefers as leader, if that is equally safe.</summary>
    public NodeId? Preferred { get; init; }

    /// <summary>
    /// After an epoch was closed, the preferred next leader had enough time to promise; the controller no longer waits for it.
    /// </summary>
    public bool PreferredTimedOut { get; init; } = true;

    /// <summary>
    /// After an epoch was closed, the followers had enough time to promise and to apply. The old leader may be started to lead again.
    /// </summary>
    public bool SuccessorTimedOut { get; init; } = true;

    /// <summary>The leader of the open epoch had enough time to start its mysqld.</summary>
    public bool StartTimedOut { get; init; }

    /// <summary>The next leader, and the followers that are to be attached to it, had enough time to get ready.</summary>
    public bool PreparationTimedOut { get; init; }

    /// <summary>The next leader also had enough time to apply a large transaction.</summary>
    public bool ApplyingTimedOut { get; init; }

    /// <summary>Everything is ready for the switchover, and clients had a moment to begin their logins to the next leader.</summary>
    public bool ClientsTold { get; init; } = true;

    /// <summary>The index in the Raft log at which the current switchover, or hand-over, began.</summary>
    public long PreparationIndex { get; init; }

    /// <summary>The last switchover began long ago, so the controller may try another one without an operator's request.</summary>
    public bool SwitchoverLongAgo { get; init; }

    /// <summary>
    /// For a long time followers could not reach the leader's mysqld, and another node would do better (<see cref="LeaderReachability"/>).
    /// </summary>
    public bool LeaderCutOffForLong { get; init; }

    /// <summary>The controller's own node works on an operator's request to the standby, such as its promotion.</summary>
    public bool HasStandbyRequest { get; init; }

    /// <summary>Members that receive the Raft log and do not vote.</summary>
    public ImmutableSortedSet<NodeId> Learners { get; init; } = [];

    /// <summary>Learners that have the whole Raft log, as far as the controller knows.</summary>
    public ImmutableSortedSet<NodeId> CaughtUp { get; init; } = [];

    /// <summary>Members that gossip has confirmed to be dead.</summary>
    public ImmutableSortedSet<NodeId> Dead { get; init; } = [];

    /// <summary>Nodes without a cluster that have asked to join.</summary>
    public ImmutableArray<Newcomer> Newcomers { get; init; } = [];

    /// <summary>The removal of a member has made no progress for a long time.</summary>
    public bool LeavingTimedOut { get; init; }

    /// <summary>Members whose mysqld is restarted at an operator's request, and is not back yet.</summary>
    public ImmutableSortedSet<NodeId> Restarting { get; init; } = [];

    /// <summary>The controller itself.</summary>
    public NodeId Self { get; init; }

    /// <summary>Voters that have been dead for so long that another member should vote in their place.</summary>
    public ImmutableSortedSet<NodeId> LongDead { get; init; } = [];

    /// <summary>The controller runs with <c>topology: standalone</c>.</summary>
    public bool Standalone { get; init; }

    /// <summary>The number of voters in the controller's own configuration. It is used when a cluster of one node grows.</summary>
    public int VotersWanted { get; init; }

    /// <summary>How long the planned switchover has been due, by this controller's clock. Null: it is not due.</summary>
    public TimeSpan? PlanDueFor { get; init; }

    /// <summary>How late the planned switchover already was, by the wall clock, when this controller saw that it was due.</summary>
    public TimeSpan PlanFoundLate { get; init; }

    /// <summary>Wall clock, Unix milliseconds: for the history, and for planned times.</summary>
    public long WallClock { get; init; }
    public ControllerRules Rules { get; init; } = ControllerRules.All;

    /// <summary>Null: the member is not heard.</summary>
    internal MemberReport? ReportOf(NodeId node) => Reports.GetValueOrDefault(node);

    /// <summary>The member is heard, and its mysqld runs.</summary>
    internal bool IsRunning(NodeId node) => ReportOf(node) is { Mysqld: MysqldState.Running };

    internal string NameOf(NodeId node) => State.NameOf(node);
}
