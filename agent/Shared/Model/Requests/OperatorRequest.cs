using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>A request of an operator. Any node accepts it, and forwards it to the node that has to act.</summary>
/// <param name="SeenEpoch">The epoch that the operator saw; the request is refused in another one. 0: any epoch.</param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "verb")]
[JsonDerivedType(typeof(SwitchoverRequest), "switchover")]
[JsonDerivedType(typeof(SwitchoverCheckRequest), "switchover-check")]
[JsonDerivedType(typeof(LinkRequest), "link")]
[JsonDerivedType(typeof(StandbyRequest), "standby")]
[JsonDerivedType(typeof(UpgradeRequest), "upgrade")]
[JsonDerivedType(typeof(FailoverRequest), "failover")]
[JsonDerivedType(typeof(StepDownRequest), "step-down")]
[JsonDerivedType(typeof(PauseRequest), "pause")]
[JsonDerivedType(typeof(ReinitRequest), "reinit")]
[JsonDerivedType(typeof(VotersRequest), "voters")]
[JsonDerivedType(typeof(RemoveRequest), "remove")]
[JsonDerivedType(typeof(PlanSwitchoverRequest), "plan-switchover")]
[JsonDerivedType(typeof(CancelSwitchoverRequest), "cancel-switchover")]
[JsonDerivedType(typeof(DrillRequest), "drill")]
[JsonDerivedType(typeof(MaintenanceRequest), "maintenance")]
[JsonDerivedType(typeof(AddRequest), "add")]
[JsonDerivedType(typeof(VotingRequest), "vote")]
[JsonDerivedType(typeof(ConfigRequest), "config")]
[JsonDerivedType(typeof(RestartRequest), "restart")]
[JsonDerivedType(typeof(RollingRequest), "rolling-restart")]
[JsonDerivedType(typeof(RebootRequest), "rolling-reboot")]
[JsonDerivedType(typeof(StopRollingRequest), "stop-rolling-restart")]
[JsonDerivedType(typeof(AddUserRequest), "add-user")]
[JsonDerivedType(typeof(RemoveUserRequest), "remove-user")]
[JsonDerivedType(typeof(UserPasswordRequest), "user-password")]
[JsonDerivedType(typeof(ListUsersRequest), "list-users")]
[JsonDerivedType(typeof(RepairUserRequest), "repair-user")]
[JsonDerivedType(typeof(RotatePasswordRequest), "rotate-password")]
[JsonDerivedType(typeof(FinishRotationRequest), "finish-rotation")]
[JsonDerivedType(typeof(SlowLogRequest), "slow-log")]
[JsonDerivedType(typeof(QueriesRequest), "queries")]
[JsonDerivedType(typeof(PastQueriesRequest), "past-queries")]
[JsonDerivedType(typeof(CopyHistoryRequest), "copy-history")]
[JsonDerivedType(typeof(KillRequest), "kill")]
[JsonDerivedType(typeof(BackupRequest), "backup")]
[JsonDerivedType(typeof(ListBackupsRequest), "list-backups")]
[JsonDerivedType(typeof(KeepKeyRequest), "keep-backup-key")]
[JsonDerivedType(typeof(VerifyBackupsRequest), "verify-backups")]
[JsonDerivedType(typeof(CompareRequest), "compare")]
public closed record OperatorRequest(long SeenEpoch);

/// <summary>A planned change of leader, which loses nothing. <paramref name="To"/> null: to the best follower.</summary>
/// <param name="WaitMilliseconds">
/// How long statements and transactions of the leader's clients may take to end before the switchover is dropped; 0: it is dropped if any
/// is under way. Null: it waits only for statements that keep the leader writable, for 10 s.
/// </param>
/// <param name="Force">The sessions are ended after that time, and the switchover is not dropped.</param>
/// <param name="WritersOnly">See <see cref="IInterruptsClients.WritersOnly"/>.</param>
/// <remarks>An agent refuses properties that it does not know, so values that were not requested are not sent.</remarks>
public sealed record SwitchoverRequest(
    long SeenEpoch,
    NodeId? To,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] long? WaitMilliseconds = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Force = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool WritersOnly = false)
    : OperatorRequest(SeenEpoch), IInterruptsClients;

/// <summary>Checks whether a <see cref="SwitchoverRequest"/> would be accepted now. Changes nothing.</summary>
public sealed record SwitchoverCheckRequest(long SeenEpoch, NodeId? To) : OperatorRequest(SeenEpoch);

/// <summary>
/// A <see cref="SwitchoverRequest"/> for a later time: exactly one of <paramref name="At"/> and <paramref name="InMilliseconds"/>, both by
/// the controller's wall clock, at most 31 days ahead. It can be planned even if it would be unsafe now.
/// </summary>
/// <param name="DryRun">Only returns the reasons against the plan, and against a switchover now. Changes nothing.</param>
public sealed record PlanSwitchoverRequest(long SeenEpoch, NodeId? To, DateTimeOffset? At, long? InMilliseconds, bool DryRun)
    : OperatorRequest(SeenEpoch);

/// <summary>Cancels the switchover that is under way, if the old leader has not handed over yet; otherwise the planned one.</summary>
public sealed record CancelSwitchoverRequest(long SeenEpoch) : OperatorRequest(SeenEpoch);

/// <summary>
/// Causes a failover on purpose: the leader's agent kills its mysqld. Refused, with all reasons, if no failover is possible now.
/// </summary>
/// <param name="DryRun">Only checks whether the request would be accepted now. Changes nothing.</param>
public sealed record DrillRequest(long SeenEpoch, bool DryRun) : OperatorRequest(SeenEpoch);

/// <summary>
/// Replaces the current leader now. With <paramref name="AcceptDataLoss"/>, <paramref name="To"/> leads the next epoch even if it may lack
/// acknowledged commits.
/// </summary>
public sealed record FailoverRequest(long SeenEpoch, NodeId? To, bool AcceptDataLoss) : OperatorRequest(SeenEpoch);

/// <summary>The leader hands over to the best follower. Clients are treated as in <see cref="SwitchoverRequest"/>.</summary>
public sealed record StepDownRequest(
    long SeenEpoch,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] long? WaitMilliseconds = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Force = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool WritersOnly = false)
    : OperatorRequest(SeenEpoch), IInterruptsClients;

/// <summary>Pauses automatic failover, or resumes it.</summary>
public sealed record PauseRequest(long SeenEpoch, bool Paused) : OperatorRequest(SeenEpoch);

/// <summary>Deletes the node's data and clones it again from another member. Refused for the leader.</summary>
public sealed record ReinitRequest(
    long SeenEpoch,
    NodeId Node,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] long? WaitMilliseconds = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Force = false)
    : OperatorRequest(SeenEpoch), IInterruptsClients;

/// <summary>Sets how many members should vote: 3, 5 or 7. Members that are ready get a vote, or some lose theirs, one at a time.</summary>
public sealed record VotersRequest(long SeenEpoch, int Count) : OperatorRequest(SeenEpoch);

/// <summary>Removes a member for good; if it leads, another node takes over first.</summary>
/// <param name="DryRun">Only checks whether the request would be accepted now. Changes nothing.</param>
public sealed record RemoveRequest(long SeenEpoch, NodeId Node, bool DryRun = false) : OperatorRequest(SeenEpoch);

/// <summary>Puts a node into maintenance, or ends that. If the node leads, it hands over first.</summary>
/// <param name="ForMilliseconds">The duration by the controller's wall clock, 1 s to 31 days; null: the maintenance ends.</param>
/// <param name="Reason">One line of at most 200 characters; null: none.</param>
public sealed record MaintenanceRequest(long SeenEpoch, NodeId Node, long? ForMilliseconds, string? Reason) : OperatorRequest(SeenEpoch);

/// <summary>
/// Adds a node whose agent runs with this ring's key and has no peers. Done when the node is a member; then it gets the data.
/// </summary>
/// <param name="Host">Its IP address.</param>
/// <param name="Port">Its ring port.</param>
/// <param name="Votes">As in <see cref="VotingRequest"/>; null: the cluster decides.</param>
public sealed record AddRequest(long SeenEpoch, string Host, int Port, bool? Votes) : OperatorRequest(SeenEpoch);

/// <summary>
/// Whether a member should vote. The number of voters stays the same: a new voter replaces one that no operator chose, and a voter is
/// released only if another member can replace it. Done when the request is recorded; the change follows as soon as it is safe.
/// </summary>
public sealed record VotingRequest(long SeenEpoch, NodeId Node, bool Votes) : OperatorRequest(SeenEpoch);

/// <summary>Changes the cluster's settings of mysqld. If a server would refuse one of them, nothing is changed.</summary>
/// <param name="Set">Names and values of settings.</param>
/// <param name="Unset">Settings that return to each node's own value, or to mysqld's default.</param>
/// <param name="IfVersion">The version that the change is meant for; it is refused at another one. Null: any version.</param>
/// <param name="DryRun">Only checks whether the request would be accepted now. Changes nothing.</param>
public sealed record ConfigRequest(
    long SeenEpoch, ImmutableSortedDictionary<string, string>? Set, ImmutableSortedSet<string>? Unset, long? IfVersion, bool DryRun)
    : OperatorRequest(SeenEpoch);

/// <summary>
/// Restarts the mysqld of a follower; that of the leader only if no other node can lead, and with <paramref name="InterruptWrites"/>.
/// </summary>
/// <param name="InterruptWrites">
/// The operator accepts that nothing can be written until the node leads again. Only for a node that is the only voter.
/// </param>
public sealed record RestartRequest(
    long SeenEpoch,
    NodeId Node,
    bool InterruptWrites = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] long? WaitMilliseconds = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Force = false)
    : OperatorRequest(SeenEpoch), IInterruptsClients;

/// <summary>
/// Restarts one mysqld after another; the leader hands over and is restarted last. Done when it has begun; the view shows the progress.
/// </summary>
/// <param name="All">Also restart members that need no restart.</param>
/// <param name="DryRun">Only returns the order. Changes nothing.</param>
public sealed record RollingRequest(
    long SeenEpoch,
    bool All,
    bool DryRun,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] long? WaitMilliseconds = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Force = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool WritersOnly = false)
    : OperatorRequest(SeenEpoch), IInterruptsClients;

/// <summary>Ends the rolling restart or reboot after the current step.</summary>
public sealed record StopRollingRequest(long SeenEpoch) : OperatorRequest(SeenEpoch);

/// <summary>A request that the agent of one server carries out.</summary>
public closed record ServerRequest(long SeenEpoch) : OperatorRequest(SeenEpoch);

/// <summary>Reads what the server's statements cost, and which sessions wait for others. Changes nothing, but needs a token.</summary>
/// <param name="By">One of <see cref="ServerLoad.Orders"/>.</param>
/// <param name="Most">How many statements to return, 1 to <see cref="ServerLoad.MaxStatements"/>.</param>
public sealed record QueriesRequest(long SeenEpoch, NodeId Node, string By, int Most) : ServerRequest(SeenEpoch);

/// <summary>Reads the newest entries of the server's slow query log. Changes nothing, but needs a token.</summary>
public sealed record SlowLogRequest(long SeenEpoch, NodeId Node, int Most) : ServerRequest(SeenEpoch)
{
    /// <summary>Only statements that ran at some moment from then to <see cref="Until"/>; null: no limit.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset? Since { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset? Until { get; init; }
}

/// <summary>Ends a client's session; its transaction is rolled back.</summary>
public sealed record KillRequest(long SeenEpoch, NodeId Node, long Session) : ServerRequest(SeenEpoch)
{
    /// <summary>The <see cref="SessionView.Stamp"/> that was listed; null: whichever session has the number now.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Stamp { get; init; }
}

/// <summary>Makes a base copy of this node's data now. Done when the copy has begun.</summary>
public sealed record BackupRequest(long SeenEpoch, NodeId Node) : ServerRequest(SeenEpoch)
{
    /// <summary>See <see cref="CopyNames"/>; null: the copy is retired like the scheduled ones.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Name { get; init; }

    /// <summary>How long a named copy stays; null: until it is deleted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int? KeepDays { get; init; }
}

/// <summary>Lists the backups; this node reads them from their storage. Changes nothing.</summary>
public sealed record ListBackupsRequest(long SeenEpoch, NodeId Node) : ServerRequest(SeenEpoch);

/// <summary>Proves that the backup key is also kept outside of the cluster: the answer to <see cref="BackupsView.Question"/>.</summary>
public sealed record KeepKeyRequest(long SeenEpoch, NodeId Node, string Answer) : ServerRequest(SeenEpoch);

/// <summary>Compares this node's tables with the restored backups now. Done when the comparison has begun.</summary>
public sealed record VerifyBackupsRequest(long SeenEpoch, NodeId Node) : ServerRequest(SeenEpoch);

/// <summary>Compares a follower's rows and definitions with the leader's. After a few seconds it is answered with the progress.</summary>
/// <param name="Schema">Null: all schemas.</param>
/// <param name="Table">Null: all objects of the schema.</param>
/// <param name="Comparison">The <see cref="ComparisonView.Id"/> to wait for; null: a new comparison begins.</param>
public sealed record CompareRequest(long SeenEpoch, NodeId Node, string? Schema, string? Table, long? Comparison)
    : ServerRequest(SeenEpoch)
{
    /// <summary>A follower asks the leader only for <see cref="OperatorAnswer.StopWords"/> of the table.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AsksStopWords { get; init; }
}

/// <summary>A request about MySQL accounts for tools (<see cref="UserRules"/>); the leader's agent carries it out.</summary>
public closed record UserRequest(long SeenEpoch) : ServerRequest(SeenEpoch);

/// <summary>Creates an account. The answer has its password, which is shown nowhere else.</summary>
/// <param name="For">One of <see cref="UserRules.Purposes"/>.</param>
/// <param name="Schema">A reader's only schema, or one in which another account gets additional rights; null: none.</param>
public sealed record AddUserRequest(long SeenEpoch, string Name, string For, string? Schema) : UserRequest(SeenEpoch)
{
    /// <summary>On each node; null: no limit of its own.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int? MaxConnections { get; init; }
}

public sealed record RemoveUserRequest(long SeenEpoch, string Name) : UserRequest(SeenEpoch);

/// <summary>Gives an account a new password, which is in the answer.</summary>
public sealed record UserPasswordRequest(long SeenEpoch, string Name) : UserRequest(SeenEpoch);

/// <summary>Gives the application's account a new password, which is in the answer. The old one still works.</summary>
public sealed record RotatePasswordRequest(long SeenEpoch) : UserRequest(SeenEpoch);

/// <summary>Ends the application's old password.</summary>
public sealed record FinishRotationRequest(long SeenEpoch) : UserRequest(SeenEpoch);

/// <summary>Lists the accounts. Changes nothing, but needs a token.</summary>
/// <param name="All">Also the application's account, and those that were made by SQL.</param>
public sealed record ListUsersRequest(
    long SeenEpoch, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool All = false) : UserRequest(SeenEpoch);

/// <summary>Restores the rights of the application's account. An account that may grant rights could have taken them away.</summary>
/// <param name="Password">The password in client.cnf replaces one that a client has set.</param>
public sealed record RepairUserRequest(
    long SeenEpoch,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Password = false) : UserRequest(SeenEpoch);
