using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// An operation on the node's mysqld. The runner carries it out beside the loop, and answers with an <see cref="EffectDone"/> of the same
/// id. Of the steps that <see cref="MysqldPolicy"/> orders, one is under way at a time, apart from markers, scheduled events and the kill.
/// Each other effect belongs to a part of the node, and waits for no step.
/// </summary>
public closed record Effect
{
    /// <summary>Set by <see cref="PendingEffects"/>.</summary>
    public long Id { get; init; }
}

/// <summary>Create the data directory, with the cluster's accounts in it.</summary>
/// <param name="Adopt">Use the node's existing data instead of new data: add the accounts, and mark the directory as the agent's.</param>
public sealed record InitialiseData(string ClusterSecret, ImmutableArray<NodeId> Members, bool Adopt = false) : Effect;

/// <summary>Start mysqld read-only, closed to clients, without replication; done when it answers.</summary>
public sealed record StartMysqld : Effect, IEffect<StartResult>
{
    /// <summary>The cluster's settings that this node uses.</summary>
    public SettingsTaken Settings { get; init; } = SettingsTaken.None;
}

/// <summary>
/// Change settings on the running mysqld. Settings that are unset return to this node's default. The result names those that need a
/// restart.
/// </summary>
public sealed record ApplySettings(ImmutableSortedDictionary<string, string> Set, ImmutableArray<string> Unset)
    : Effect, IEffect<SettingsResult>;

/// <summary>Check whether mysqld would accept these settings, now or at its next start. Nothing is changed.</summary>
/// <param name="All">All settings with which mysqld would then be started.</param>
public sealed record CheckSettings(ImmutableSortedDictionary<string, string> Set, ImmutableSortedDictionary<string, string> All)
    : Effect, IEffect<SettingsResult>;

/// <summary>
/// While mysqld is down: archive the transactions beyond <paramref name="Keep"/> in its last binary log, and cut them off. A failure says
/// why that was not possible.
/// </summary>
public sealed record RewindBinlog(long Epoch, string ServerUuid, GtidSet Began, GtidSet Keep) : Effect, IEffect<ArchivedTail>;

/// <summary>
/// While mysqld is down: the present program recovers the data without clients, and shuts down. A newer one may refuse crashed data.
/// </summary>
/// <param name="Next">The program that the node takes afterwards, also after a failure.</param>
public sealed record CloseData(ProgramOrder Next) : Effect;

/// <summary>While mysqld is down: read from its binary log which transactions it holds.</summary>
/// <param name="Began">The transactions with which the last epoch that it led began. The engine has them.</param>
public sealed record ReadOwnLog(long Epoch, GtidSet Began) : Effect, IEffect<ServerAtRest>;

/// <summary>SIGKILL at once, even while another effect is under way. <see cref="MysqldExited"/> reports the death.</summary>
public sealed record KillMysqld(Reason Why) : Effect;

/// <summary>Read the server's status.</summary>
/// <param name="LeaderChanges">A switchover or failover is under way, and may wait for this server.</param>
public sealed record ProbeMysqld(bool LeaderChanges) : Effect;

/// <summary>Find out which of these mysqlds can be reached from the address that this node's receiver uses.</summary>
/// <param name="Deadline">The time limit for all of them together. A server that has not answered by then counts as not reached.</param>
public sealed record MeasureReach(ImmutableArray<MemberInfo> Others, TimeSpan Deadline) : Effect, IEffect<ImmutableSortedSet<NodeId>>;

/// <summary>
/// Stop the receiver, then the replica side of semi-synchronous replication, then read which transactions the server holds (R1).
/// </summary>
public sealed record StopReceiving(long Epoch) : Effect, IEffect<GtidSet>;

/// <summary>Read the first of these transactions from the relay log, up to <see cref="LastCommits.MostBytes"/>.</summary>
public sealed record ReadRelayLog(GtidSet Wanted) : Effect, IEffect<RelayLogPiece>;

/// <summary>Receive what another member has read from its relay log. Nothing is acknowledged, and the receiver is off afterwards.</summary>
public sealed record ReceiveCommits(GtidSet Set, byte[] Events) : Effect;

/// <summary>The relay log cannot be read: stop both replication threads, delete it and forget the source.</summary>
public sealed record DropRelayLog : Effect, IEffect<ArchivedTail>
{
    /// <summary>Transactions in it that are archived first.</summary>
    public GtidSet Extra { get; init; } = GtidSet.Empty;
}

/// <summary>
/// Make these tables equal to the leader's, and those at which the applier stops meanwhile. Then purge the binary logs, which may have
/// wrong rows. The effect fails at once when the epoch ends.
/// </summary>
public sealed record RepairTables(long Epoch, MemberInfo Leader, ImmutableArray<TableName> Tables) : Effect, IEffect<RepairResult>
{
    /// <summary>See <see cref="DataDefect.StopWords"/>.</summary>
    public ImmutableArray<TableName>? StopWords { get; init; }
}

/// <summary>While mysqld is down: archive the transactions beyond <paramref name="Keep"/>, and mark the data as incomplete.</summary>
public sealed record DiscardData(GtidSet Keep) : Effect, IEffect<ArchivedTail>;

/// <summary>Receive from the leader. Returns the received transactions that are lost; if there are any, the receiver stays off.</summary>
public sealed record FollowSource(long Epoch, MemberInfo Leader, bool SemiSync) : Effect, IEffect<GtidSet>
{
    /// <summary>
    /// This server no longer leads, and its final GTID set, if any, was reported. A commit that still waits for an acknowledgement is
    /// therefore errant, and its client may be told OK.
    /// </summary>
    public bool ReportedFinalSet { get; init; }
}

/// <summary>Wait for at most a heartbeat until these transactions are applied. If they are, it returns them.</summary>
public sealed record AwaitApplied(GtidSet Set) : Effect, IEffect<GtidSet>;

/// <summary>
/// Make the server the writable source. The runner reads <see cref="CoreOutput.LeaseUntil"/> again right before the statement that makes it
/// writable.
/// </summary>
/// <param name="After">
/// The old leader's final set, which is applied; the receiver is removed later (<see cref="ForgetSource"/>). Null: everything is applied,
/// and the receiver is stopped first.
/// </param>
public sealed record PromoteServer(long Epoch, int AcksNeeded, ReplicationAccess Access, GtidSet? After = null)
    : Effect, IEffect<PromoteResult>
{
    /// <summary>R21: read_only stays on, so only the agent and the link can write.</summary>
    public bool ReadOnly { get; init; }

    /// <summary>Lock ordinary clients out first.</summary>
    public bool ClosedToClients { get; init; }

    /// <summary>Lock them out also if the server then holds more than this; null: more is allowed.</summary>
    public GtidSet? Settled { get; init; }

    public bool ClosesWith(GtidSet executed) => ClosedToClients || Settled?.Contains(executed) == false;
}

/// <summary>On a leader: remove the settings of its former source, after everything received is applied.</summary>
public sealed record ForgetSource : Effect;

/// <summary>On a leader whose semi-synchronous replication is off: switch it on again, so that commits wait for acknowledgements.</summary>
public sealed record RequireAcks(long Epoch, int Count) : Effect;

/// <summary>Delay each group of commits by this many microseconds before it is synced.</summary>
/// <param name="Usual">The delay in the cluster's configuration, which is the minimum.</param>
public sealed record DelayCommits(int Microseconds, int Usual) : Effect;

/// <summary>What happens to CREATE USER, GRANT and similar statements of clients.</summary>
public enum AccountStatementMode
{
    Run,
    Wait,
    Fail,
}

/// <summary>The mode lasts until the next effect of this kind, or until mysqld or the agent ends.</summary>
public sealed record HoldAccountStatements(AccountStatementMode Mode) : Effect;

/// <summary>
/// Purge as many of the oldest binary logs as the disk needs, if their transactions are all in <paramref name="Had"/> and archived.
/// </summary>
/// <param name="Rotate">If the last log is long, begin a new one first, so that the long one can be purged next time.</param>
public sealed record PurgeLogs(GtidSet Had, bool Rotate) : Effect, IEffect<PurgeResult>
{
    /// <summary>
    /// mysqld is down, so the agent deletes the files, except those that are not archived for the backups yet. If the disk stays full,
    /// it deletes its reserve.
    /// </summary>
    public bool Stopped { get; init; }

    /// <summary>As far as room would stay scarce, the logs of these transactions are purged too, archived or not.</summary>
    public GtidSet IfScarce { get; init; } = GtidSet.Empty;
}

/// <summary>
/// Create and unlock the replication accounts of some members, and lock those of others, without writing to the binary log.
/// </summary>
public sealed record SetAccess(ReplicationAccess Access) : Effect;

/// <summary>START REPLICA SQL_THREAD, after it had ended.</summary>
public sealed record StartApplier : Effect;

/// <summary>Find out which clients' sessions the applier waits for.</summary>
/// <param name="Ends">Also end these sessions.</param>
public sealed record FreeApplier(bool Ends) : Effect, IEffect<ApplierBlockers>;

/// <summary>Find out which clients of this leader delay a switchover.</summary>
/// <param name="Ends">Also end the sessions that <paramref name="Grace"/> waits for.</param>
public sealed record ProbeClients(ClientGrace Grace, bool Ends) : Effect, IEffect<ClientsFound>;

/// <summary>Commit a marker. The effect ends when W followers have acknowledged it.</summary>
public sealed record WriteMarker(long Epoch) : Effect;

public sealed record OpenServerToClients : Effect;

/// <summary>Carry out an operator's request on this server.</summary>
public sealed record RunRequest(ServerRequest Request) : Effect, IEffect<OperatorAnswer>;

/// <summary>
/// Enable the scheduled events that ran on the previous leader. Each one costs a commit that waits for its acknowledgement.
/// </summary>
public sealed record EnableEvents : Effect;

/// <summary>
/// R21. A <see cref="DemoteServer"/> cancels the step, and removes the link's channel before the server becomes read-only.
/// </summary>
/// <param name="Request">The request whose first step it is.</param>
public sealed record RunLinkStep(long Epoch, LinkStep Step, LinkRecord? Link, LinkRequest? Request) : Effect, IEffect<LinkStepResult>;

/// <summary>R25: read the newest turn from the backups of the cluster <paramref name="Root"/>. It needs no mysqld.</summary>
/// <param name="Known">The result if no later one exists; null: search all turns.</param>
public sealed record ReadPrimaryTerm(string Root, PrimaryTerm? Known) : Effect, IEffect<StandbyResult>
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);
}

/// <summary>R25. A <see cref="DemoteServer"/> cancels the step and removes the channel, as for a link.</summary>
/// <param name="Turn">The turn to append; for other steps the newest one.</param>
public sealed record RunStandbyStep(long Epoch, StandbyStep Step, StandbyRecord Record, PrimaryTerm Turn) : Effect, IEffect<StandbyResult>;

/// <summary>R26: archive <paramref name="Lost"/>, and exchange the data of the stopped mysqld for the copy with this mark.</summary>
public sealed record InstallCopy(GtidSet Mark, GtidSet Lost) : Effect, IEffect<ArchivedTail>;

/// <summary>Read in this server's binary log what these errant transactions did.</summary>
public sealed record ReadErrants(GtidSet Errant) : Effect, IEffect<ErrantFindings>;

/// <summary>
/// Commit these errant transactions under their own GTIDs: ends of XA transactions as they were, all others as empty transactions.
/// </summary>
/// <param name="AsLeader">Only while this server is writable. Each commit waits for its acknowledgements.</param>
public sealed record CommitErrants(ErrantTransactions Errant, bool AsLeader) : Effect;

/// <summary>
/// The applier stopped at the end of an XA transaction that has already ended on this server. If both ended the same way, continue after
/// it. Otherwise the effect fails.
/// </summary>
/// <param name="Force">Continue in any case: there is no leader, and this node may have to lead with its data as it is.</param>
public sealed record PassKnownEnd(bool Force) : Effect;

/// <summary>Make the server read-only, and wait until the statement returns. After the deadline the effect fails.</summary>
public sealed record DemoteServer(long Epoch, TimeSpan Deadline) : Effect, IEffect<DemoteResult>;

/// <summary>
/// Archive <paramref name="Extra"/> (if any), clone from the donor, give the server a new uuid; mysqld is stopped at the end.
/// </summary>
public sealed record ReseedServer(MemberInfo Donor, GtidSet Extra, Reason Why) : Effect, IEffect<CloneResult>;

/// <summary>End the clone that is under way. This effect has no result of its own: <see cref="ReseedServer"/> fails.</summary>
public sealed record AbandonClone : Effect;
