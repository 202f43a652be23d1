using System.Collections.Immutable;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>A change of the replicated state. The controller proposes it, and every node applies it.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "t")]
[JsonDerivedType(typeof(OpenEpoch), "open")]
[JsonDerivedType(typeof(CloseEpoch), "close")]
[JsonDerivedType(typeof(EstablishEpoch), "establish")]
[JsonDerivedType(typeof(SetPaused), "pause")]
[JsonDerivedType(typeof(SetLink), "link")]
[JsonDerivedType(typeof(SetStandby), "standby")]
[JsonDerivedType(typeof(StartSwitchover), "switchover")]
[JsonDerivedType(typeof(DropSwitchover), "drop-switchover")]
[JsonDerivedType(typeof(RecordArchive), "archive")]
[JsonDerivedType(typeof(SetMember), "member")]
[JsonDerivedType(typeof(AdmitMember), "admit")]
[JsonDerivedType(typeof(SetVotersTarget), "voters")]
[JsonDerivedType(typeof(StartLeaving), "leave")]
[JsonDerivedType(typeof(EndLeaving), "left")]
[JsonDerivedType(typeof(DropLeaving), "drop-leaving")]
[JsonDerivedType(typeof(ExtendLease), "rest")]
[JsonDerivedType(typeof(HandOver), "hand-over")]
[JsonDerivedType(typeof(AbandonPreparation), "abandon-placement")]
[JsonDerivedType(typeof(PlanSwitchover), "plan")]
[JsonDerivedType(typeof(DropPlan), "drop-plan")]
[JsonDerivedType(typeof(NotePhases), "phases")]
[JsonDerivedType(typeof(BeginMaintenance), "maintenance")]
[JsonDerivedType(typeof(EndMaintenance), "end-maintenance")]
[JsonDerivedType(typeof(NoteRequest), "asked")]
[JsonDerivedType(typeof(NoteAnswer), "answered")]
[JsonDerivedType(typeof(ChangeSettings), "settings")]
[JsonDerivedType(typeof(SetRolling), "rolling")]
[JsonDerivedType(typeof(SetUpgrade), "upgrade")]
public closed record ClusterCommand;

/// <summary>Opens the next epoch. It is ignored unless the epoch before is closed.</summary>
public sealed record OpenEpoch(EpochRecord Epoch) : ClusterCommand;

/// <summary>Closes the epoch: its lease is no longer renewed.</summary>
public sealed record CloseEpoch(long Epoch, string Reason, long At) : ClusterCommand;

/// <summary>Records that W ackers have acknowledged a marker of the epoch.</summary>
/// <param name="FirstSet">After a hand-over: the transactions that the leader held when it became writable. Null: not known.</param>
public sealed record EstablishEpoch(long Epoch, GtidSet? FirstSet = null) : ClusterCommand;

public sealed record SetPaused(bool Paused) : ClusterCommand;

/// <summary>R21: the next revision of the link. It is ignored unless the epoch in which it was proposed is still open.</summary>
public sealed record SetLink(LinkRecord Next) : ClusterCommand;

/// <summary>R25: the next revision of the cluster's role. It is ignored unless the epoch in which it was proposed is still open.</summary>
public sealed record SetStandby(StandbyRecord Next) : ClusterCommand;

public sealed record StartSwitchover(long Epoch, NodeId? Target, string Reason) : ClusterCommand
{
    /// <summary>See <see cref="Switchover.Chosen"/>.</summary>
    public bool Chosen { get; init; }

    /// <summary>See <see cref="Switchover.Behind"/>.</summary>
    public ImmutableSortedSet<NodeId> Behind { get => field ?? []; init; }

    /// <summary>The planned switchover that begins with it, and is thereby removed; null: it was not planned.</summary>
    public PlannedSwitchover? Plan { get; init; }

    /// <summary>See <see cref="Switchover.Clients"/>.</summary>
    public ClientGrace Clients { get => field ?? ClientGrace.None; init; }
}

/// <summary>
/// R8: closes an epoch whose leader is alive, and opens the next one, in one step. The next leader may become writable only when the old
/// one has reported its final GTID set.
/// </summary>
public sealed record HandOver(
    long Epoch, string Reason, long At, EpochRecord Next) : ClusterCommand;

/// <summary>
/// The followers were not attached to the next leader in time: the switchover continues without that, and the old leader stops first.
/// </summary>
public sealed record AbandonPreparation(long Epoch) : ClusterCommand;

public sealed record DropSwitchover(long Epoch, string Reason) : ClusterCommand
{
    /// <summary>Unix milliseconds by the controller's wall clock; 0: an older agent wrote it.</summary>
    public long When { get; init; }

    /// <summary>An operator cancelled the switchover.</summary>
    public bool Cancelled { get; init; }
}

/// <summary>Plans a switchover. It is ignored if there is another plan, or if the leader has changed.</summary>
public sealed record PlanSwitchover(PlannedSwitchover Plan) : ClusterCommand;

/// <summary>Drops the planned switchover. If it has just begun, it is dropped too, as long as its epoch is open.</summary>
public sealed record DropPlan(PlannedSwitchover Plan, string Reason, long When) : ClusterCommand
{
    /// <summary>An operator cancelled the plan.</summary>
    public bool Cancelled { get; init; }
}

/// <summary>Records how long the change to this epoch took, phase by phase. It influences no decision.</summary>
public sealed record NotePhases(long Epoch, EpochPhases Phases) : ClusterCommand;

/// <summary>Records an operator's request before anything is done for it. It influences no decision.</summary>
public sealed record NoteRequest(AuditEntry Entry) : ClusterCommand;

/// <summary>Records the answer to a request. It influences no decision.</summary>
public sealed record NoteAnswer(
    NodeId Via, long Call, long At, OperatorAnswer Answer) : ClusterCommand;

/// <summary>Records that a node archived transactions that had to be undone (I5).</summary>
public sealed record RecordArchive(ArchivedTail Tail) : ClusterCommand;

/// <summary>Changes a member's name, address or tags.</summary>
public sealed record SetMember(MemberInfo Member) : ClusterCommand;

/// <summary>A node becomes a member: it gets the cluster's secret and the Raft log. It may vote later.</summary>
public sealed record AdmitMember(MemberInfo Member) : ClusterCommand;

/// <summary>Sets how many members should vote: 3, 5 or 7.</summary>
public sealed record SetVotersTarget(int Count) : ClusterCommand;

/// <summary>A member begins to leave, or to lose its vote: no new epoch counts on its acknowledgements.</summary>
public sealed record StartLeaving(Departure Departure) : ClusterCommand;

/// <summary>The member no longer votes, and no epoch that matters counts on it.</summary>
public sealed record EndLeaving(NodeId Node, long At) : ClusterCommand;

/// <summary>The member stays as it was, because the others could not go on without it. Only while it still votes.</summary>
public sealed record DropLeaving(NodeId Node, string Reason) : ClusterCommand;

/// <summary>
/// For a planned restart of the leader's agent: from the moment this is applied, no node replaces the leader for this time (0: the restart
/// is over). It is in the log because the next controller has to know it too.
/// </summary>
/// <param name="Life">The start of the agent that requested it. An extension that is applied late does not count for a later start.</param>
public sealed record ExtendLease(long Epoch, int Milliseconds, long Life) : ClusterCommand;

/// <summary>R13: puts the node into maintenance, or changes its end.</summary>
public sealed record BeginMaintenance(NodeId Node, Maintenance Maintenance) : ClusterCommand;

/// <summary>R13: ends the maintenance that lasts until this instant. If an operator has extended it meanwhile, it continues.</summary>
public sealed record EndMaintenance(NodeId Node, long Until, string Why) : ClusterCommand;
