using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// An operation on the node's mysqld. The runner carries it out beside the loop, and answers with an <see cref="EffectDone"/> of the same
/// id. At most one is under way at a time. Exceptions, which never wait: <see cref="KillMysqld"/>, <see cref="ProbeMysqld"/>,
/// <see cref="MeasureReach"/>, <see cref="WriteMarker"/>, <see cref="EnableEvents"/>, <see cref="ApplySettings"/>,
/// <see cref="CheckSettings"/>, <see cref="PurgeLogs"/>, <see cref="DelayCommits"/>, <see cref="RunRequest"/>, <see cref="RunLinkStep"/>,
/// <see cref="ProbeClients"/>, <see cref="FreeApplier"/>, <see cref="HoldAccountStatements"/>, <see cref="FindRoomUsers"/>,
/// <see cref="EndClients"/>, <see cref="ReadRelayLog"/>, and those about errant transactions.
/// </summary>
public closed record Effect(long Id);

/// <summary>Create the data directory, with the cluster's accounts in it.</summary>
/// <param name="Adopt">Use the node's existing data instead of new data: add the accounts, and mark the directory as the agent's.</param>
public sealed record InitialiseData(long Id, string ClusterSecret, ImmutableArray<NodeId> Members, bool Adopt = false) : Effect(Id);

/// <summary>Start mysqld read-only, closed to clients, without replication; done when it answers.</summary>
public sealed record StartMysqld(long Id) : Effect(Id)
{
    /// <summary>The cluster's settings that this node uses.</summary>
    public SettingsTaken Settings { get; init; } = SettingsTaken.None;
}

/// <summary>
/// Change settings on the running mysqld. Settings that are unset return to this node's default. The result names those that need a
/// restart.
/// </summary>
public sealed record ApplySettings(long Id, ImmutableSortedDictionary<string, string> Set, ImmutableArray<string> Unset) : Effect(Id);

/// <summary>Check whether mysqld would accept these settings, now or at its next start. Nothing is changed.</summary>
/// <param name="All">All settings with which mysqld would then be started.</param>
public sealed record CheckSettings(
    long Id, ImmutableSortedDictionary<string, string> Set, ImmutableSortedDictionary<string, string> All) : Effect(Id);

/// <summary>
/// While mysqld is down: archive the transactions beyond <paramref name="Keep"/> in its last binary log, and cut them off. A failure says
/// why that was not possible.
/// </summary>
public sealed record RewindBinlog(long Id, long Epoch, string ServerUuid, GtidSet Began, GtidSet Keep) : Effect(Id);

/// <summary>
/// While mysqld is down: the present program recovers the data without clients, and shuts down. A newer one may refuse crashed data.
/// </summary>
/// <param name="Next">The program that the node takes afterwards, also after a failure.</param>
public sealed record CloseData(long Id, ProgramOrder Next) : Effect(Id);

/// <summary>While mysqld is down: read from its binary log which transactions it holds.</summary>
/// <param name="Began">The transactions with which the last epoch that it led began. The engine has them.</param>
public sealed record ReadOwnLog(long Id, long Epoch, GtidSet Began) : Effect(Id);

/// <summary>SIGKILL at once, even while another effect is under way. <see cref="MysqldExited"/> reports the death.</summary>
public sealed record KillMysqld(long Id, Reason Why) : Effect(Id);

/// <summary>Read the server's status.</summary>
/// <param name="LeaderChanges">A switchover or failover is under way, and may wait for this server.</param>
public sealed record ProbeMysqld(long Id, bool LeaderChanges) : Effect(Id);

/// <summary>Find out which of these mysqlds can be reached from the address that this node's receiver uses.</summary>
/// <param name="Deadline">The time limit for all of them together. A server that has not answered by then counts as not reached.</param>
public sealed record MeasureReach(long Id, ImmutableArray<MemberInfo> Others, TimeSpan Deadline) : Effect(Id);

/// <summary>
/// Stop the receiver, then the replica side of semi-synchronous replication, then read which transactions the server holds (R1).
/// </summary>
public sealed record StopReceiving(long Id, long Epoch) : Effect(Id);

/// <summary>Read the first of these transactions from the relay log, up to <see cref="LastCommits.MostBytes"/>.</summary>
public sealed record ReadRelayLog(long Id, GtidSet Wanted) : Effect(Id);

/// <summary>Receive what another member has read from its relay log. Nothing is acknowledged, and the receiver is off afterwards.</summary>
public sealed record ReceiveCommits(long Id, GtidSet Set, byte[] Events) : Effect(Id);

/// <summary>The relay log cannot be read: stop both replication threads, delete it and forget the source.</summary>
public sealed record DropRelayLog(long Id) : Effect(Id)
{
    /// <summary>Transactions in it that are archived first.</summary>
    public GtidSet Extra { get; init; } = GtidSet.Empty;
}

/// <summary>
/// Make these tables equal to the leader's, and those at which the applier stops meanwhile. Then purge the binary logs, which may have
/// wrong rows. The effect fails at once when the epoch ends; <see cref="EffectResult.DataLost"/> tells whether it had changed anything.
/// </summary>
public sealed record RepairTables(long Id, long Epoch, MemberInfo Leader, ImmutableArray<TableName> Tables) : Effect(Id)
{
    /// <summary>See <see cref="DataDefect.StopWords"/>.</summary>
    public ImmutableArray<TableName>? StopWords { get; init; }
}

/// <summary>While mysqld is down: archive the transactions beyond <paramref name="Keep"/>, and mark the data as incomplete.</summary>
public sealed record DiscardData(long Id, GtidSet Keep) : Effect(Id);

public sealed record FollowSource(long Id, long Epoch, MemberInfo Leader, bool SemiSync) : Effect(Id)
{
    /// <summary>
    /// This server no longer leads, and its final GTID set, if any, was reported. A commit that still waits for an acknowledgement is
    /// therefore errant, and its client may be told OK.
    /// </summary>
    public bool ReportedFinalSet { get; init; }
}

/// <summary>Wait for at most a heartbeat until these transactions are applied. If they are, they are the result's set.</summary>
public sealed record AwaitApplied(long Id, GtidSet Set) : Effect(Id);

/// <summary>
/// Make the server the writable source. The runner reads <see cref="CoreOutput.LeaseUntil"/> again right before the statement that makes it
/// writable.
/// </summary>
/// <param name="After">
/// The old leader's final set, which is applied; the receiver is removed later (<see cref="ForgetSource"/>). Null: everything is applied,
/// and the receiver is stopped first.
/// </param>
public sealed record PromoteServer(long Id, long Epoch, int AcksNeeded, ReplicationAccess Access, GtidSet? After = null) : Effect(Id)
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
public sealed record ForgetSource(long Id) : Effect(Id);

/// <summary>On a leader whose semi-synchronous replication is off: switch it on again, so that commits wait for acknowledgements.</summary>
public sealed record RequireAcks(long Id, long Epoch, int Count) : Effect(Id);

/// <summary>Delay each group of commits by this many microseconds before it is synced.</summary>
/// <param name="Usual">The delay in the cluster's configuration, which is the minimum.</param>
public sealed record DelayCommits(long Id, int Microseconds, int Usual) : Effect(Id);

/// <summary>What happens to CREATE USER, GRANT and similar statements of clients.</summary>
public enum AccountStatementMode
{
    Run,
    Wait,
    Fail,
}

/// <summary>The mode lasts until the next effect of this kind, or until mysqld or the agent ends.</summary>
public sealed record HoldAccountStatements(long Id, AccountStatementMode Mode) : Effect(Id);

/// <summary>
/// Purge as many of the oldest binary logs as the disk needs, if their transactions are all in <paramref name="Had"/> and archived.
/// </summary>
/// <param name="Rotate">If the last log is long, begin a new one first, so that the long one can be purged next time.</param>
public sealed record PurgeLogs(long Id, GtidSet Had, bool Rotate) : Effect(Id)
{
    /// <summary>
    /// mysqld is down, so the agent deletes the files, except those that are not archived for the backups yet. If the disk stays full,
    /// it deletes its reserve. The result's set has the transactions before the last log.
    /// </summary>
    public bool Stopped { get; init; }

    /// <summary>As far as room would stay scarce, the logs of these transactions are purged too, archived or not.</summary>
    public GtidSet IfScarce { get; init; } = GtidSet.Empty;
}

/// <summary>
/// Create and unlock the replication accounts of some members, and lock those of others, without writing to the binary log.
/// </summary>
public sealed record SetAccess(long Id, ReplicationAccess Access) : Effect(Id);

/// <summary>START REPLICA SQL_THREAD, after it had ended.</summary>
public sealed record StartApplier(long Id) : Effect(Id);

/// <summary>Find out which clients' sessions the applier waits for.</summary>
/// <param name="Ends">Also end these sessions.</param>
public sealed record FreeApplier(long Id, bool Ends) : Effect(Id);

/// <summary>Find out which clients of this leader delay a switchover.</summary>
/// <param name="Ends">Also end the sessions that <paramref name="Grace"/> waits for.</param>
public sealed record ProbeClients(long Id, ClientGrace Grace, bool Ends) : Effect(Id);

/// <summary>Find out which clients may be filling the disk.</summary>
public sealed record FindRoomUsers(long Id) : Effect(Id);

/// <summary>End statements and sessions of clients, and use the reserve. The effect does not wait for their rollbacks.</summary>
public sealed record EndClients(long Id, RoomRemedy Remedy) : Effect(Id);

/// <summary>Commit a marker. The effect ends when W followers have acknowledged it.</summary>
public sealed record WriteMarker(long Id, long Epoch) : Effect(Id);

public sealed record OpenServerToClients(long Id) : Effect(Id);

/// <summary>Carry out an operator's request on this server. The result has the answer.</summary>
public sealed record RunRequest(long Id, ServerRequest Request) : Effect(Id);

/// <summary>
/// Enable the scheduled events that ran on the previous leader. Each one costs a commit that waits for its acknowledgement.
/// </summary>
public sealed record EnableEvents(long Id) : Effect(Id);

/// <summary>
/// R21. A <see cref="DemoteServer"/> cancels the step, and removes the link's channel before the server becomes read-only.
/// </summary>
/// <param name="Request">The request whose first step it is.</param>
public sealed record RunLinkStep(long Id, long Epoch, LinkStep Step, LinkRecord? Link, LinkRequest? Request) : Effect(Id);

/// <summary>R25: read the newest turn from the backups of the cluster <paramref name="Root"/>. It needs no mysqld.</summary>
/// <param name="Known">The result if no later one exists; null: search all turns.</param>
public sealed record ReadTurn(long Id, string Root, Turn? Known) : Effect(Id)
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);
}

/// <summary>R25. A <see cref="DemoteServer"/> cancels the step and removes the channel, as for a link.</summary>
/// <param name="Turn">The turn to append; for other steps the newest one.</param>
public sealed record RunStandbyStep(long Id, long Epoch, StandbyStep Step, StandbyRecord Record, Turn Turn) : Effect(Id);

/// <summary>R26: archive <paramref name="Lost"/>, and exchange the data of the stopped mysqld for the copy with this mark.</summary>
public sealed record InstallCopy(long Id, GtidSet Mark, GtidSet Lost) : Effect(Id);

/// <summary>Read in this server's binary log what these errant transactions did.</summary>
public sealed record ReadErrants(long Id, GtidSet Errant) : Effect(Id);

/// <summary>
/// Commit these errant transactions under their own GTIDs: ends of XA transactions as they were, all others as empty transactions.
/// </summary>
/// <param name="AsLeader">Only while this server is writable. Each commit waits for its acknowledgements.</param>
public sealed record CommitErrants(long Id, ErrantTransactions Errant, bool AsLeader) : Effect(Id);

/// <summary>
/// The applier stopped at the end of an XA transaction that has already ended on this server. If both ended the same way, continue after
/// it. Otherwise the effect fails.
/// </summary>
/// <param name="Force">Continue in any case: there is no leader, and this node may have to lead with its data as it is.</param>
public sealed record PassKnownEnd(long Id, bool Force) : Effect(Id);

/// <summary>Make the server read-only, and wait until the statement returns. After the deadline the effect fails.</summary>
public sealed record DemoteServer(long Id, long Epoch, TimeSpan Deadline) : Effect(Id);

/// <summary>
/// Archive <paramref name="Extra"/> (if any), clone from the donor, give the server a new uuid; mysqld is stopped at the end.
/// </summary>
public sealed record ReseedServer(long Id, MemberInfo Donor, GtidSet Extra, Reason Why) : Effect(Id);

/// <summary>End the clone that is under way. This effect has no result of its own: <see cref="ReseedServer"/> fails.</summary>
public sealed record AbandonClone(long Id) : Effect(Id);

/// <summary>How an effect ended.</summary>
public sealed record EffectResult
{
    public bool FailedWith(ReasonCode code) => Failure?.Is(code) == true;

    /// <summary>A promotion has locked clients out, because the server has tables to set aside.</summary>
    public bool ClosedToClients { get; init; }

    public Reason? Failure { get; init; }

    /// <summary>The server's status after the effect. The next decision is based on it.</summary>
    public MysqldStatus? Status { get; init; }

    /// <summary>
    /// <see cref="StopReceiving"/>: received and executed transactions. <see cref="DemoteServer"/>: executed transactions when no commit
    /// was left. <see cref="FollowSource"/>: received transactions that are lost; if there are any, the receiver stays off.
    /// <see cref="ReadErrants"/>: transactions that changed data, and so are not errant.
    /// </summary>
    public GtidSet Set { get; init; } = GtidSet.Empty;
    public int MysqldPid { get; init; }

    /// <summary><see cref="ReadRelayLog"/>: the transactions of <see cref="Set"/>.</summary>
    public byte[] Events { get; init; } = [];

    /// <summary><see cref="ReadOwnLog"/>: the server_uuid in the log.</summary>
    public string ServerUuid { get; init; } = "";

    /// <summary><see cref="MeasureReach"/>: the nodes whose mysqld answered.</summary>
    public ImmutableSortedSet<NodeId>? Reached { get; init; }
    public ArchivedTail? Archived { get; init; }

    /// <summary>
    /// <see cref="FreeApplier"/>: the sessions that the applier waits for, or waited for. <see cref="ProbeClients"/>: those that delay the
    /// switchover. <see cref="DemoteServer"/>: those that were ended.
    /// </summary>
    public ImmutableArray<ClientSession> Sessions { get; init; } = [];

    /// <summary><see cref="ProbeClients"/>: a large commit that delays the others; null: there is none.</summary>
    public LargeCommit? Commit { get; init; }

    /// <summary><see cref="FreeApplier"/>: the applier waits for a lock, and MySQL does not say which session holds it.</summary>
    public bool UnknownHolder { get; init; }

    /// <summary><see cref="ReadErrants"/>: transactions that are in no binary log of this server.</summary>
    public GtidSet NotFound { get; init; } = GtidSet.Empty;

    /// <summary><see cref="ReadErrants"/>: the transactions that ended an XA transaction.</summary>
    public ImmutableArray<XaEnd> Ends { get; init; } = [];

    /// <summary>The old data is deleted, and the new data is not complete: the directory has to be created again.</summary>
    public bool DataLost { get; init; }

    /// <summary><see cref="StartMysqld"/>: mysqld ended by itself before it answered.</summary>
    public bool EndedInStart { get; init; }

    /// <summary><see cref="ApplySettings"/>, <see cref="CheckSettings"/>: settings that mysqld reads only when it starts.</summary>
    public ImmutableArray<string> AtStartOnly { get; init; } = [];

    /// <summary><see cref="ApplySettings"/>, <see cref="CheckSettings"/>: a reason for each setting that mysqld refuses.</summary>
    public ImmutableArray<Reason> NotTaken { get; init; } = [];

    /// <summary><see cref="RunRequest"/>.</summary>
    public OperatorAnswer? Answer { get; init; }

    /// <summary><see cref="FindRoomUsers"/>.</summary>
    public RoomUse? Room { get; init; }

    /// <summary><see cref="PurgeLogs"/>: how many bytes were freed.</summary>
    public long Freed { get; init; }

    /// <summary><see cref="RunLinkStep"/>: the record to log; null: the step is repeated later.</summary>
    public LinkRecord? Link { get; init; }
    public LinkProgress? LinkProgress { get; init; }

    /// <summary><see cref="ReadTurn"/>, <see cref="RunStandbyStep"/>.</summary>
    public StandbyResult? Standby { get; init; }

    public bool Ok => Failure is null;
}
