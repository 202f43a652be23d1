using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <param name="EndedByItself">mysqld ended before it answered, and the agent did not kill it.</param>
public sealed record StartResult(bool EndedByItself);

/// <param name="First">The transactions with which the epoch begins.</param>
/// <param name="SetsAside">Clients are locked out, because the server has tables to set aside.</param>
public sealed record PromoteResult(GtidSet First, bool SetsAside = false);

/// <param name="Final">The executed transactions when no commit was left.</param>
/// <param name="Ended">The sessions that kept the server from becoming read-only.</param>
public sealed record DemoteResult(GtidSet Final, ImmutableArray<ClientSession> Ended);

/// <param name="DataLost">The old data is deleted, and the new data is not complete: the directory has to be created again.</param>
public sealed record CloneResult(ArchivedTail? Archived, bool DataLost = false);

/// <param name="IsIncomplete">The repair has changed rows, and failed afterwards.</param>
public sealed record RepairResult(bool IsIncomplete);

/// <param name="AtStartOnly">The settings that mysqld reads only when it starts.</param>
/// <param name="NotTaken">A reason for each setting that mysqld refuses.</param>
public sealed record SettingsResult(ImmutableArray<string> AtStartOnly, ImmutableArray<Reason> NotTaken)
{
    public static readonly SettingsResult None = new([], []);
}

/// <param name="Freed">In bytes.</param>
/// <param name="Committed">Only for a stopped mysqld: the transactions before its last log.</param>
public sealed record PurgeResult(long Freed, GtidSet? Committed = null);

public sealed record RelayLogPiece(GtidSet Set, byte[] Events);

/// <param name="Sessions">The sessions that the applier waits for, or waited for.</param>
/// <param name="UnknownHolder">The applier waits for a lock, and MySQL does not say which session holds it.</param>
public sealed record ApplierBlockers(ImmutableArray<ClientSession> Sessions, bool UnknownHolder = false)
{
    public static readonly ApplierBlockers None = new([]);
}

/// <param name="Sessions">The sessions that delay a switchover.</param>
/// <param name="Commit">A large commit that delays the others; null: there is none.</param>
public sealed record ClientsFound(ImmutableArray<ClientSession> Sessions, LargeCommit? Commit = null)
{
    public static readonly ClientsFound None = new([]);
}

/// <param name="Link">The record to log; null: the step is repeated later.</param>
public sealed record LinkStepResult(LinkRecord? Link, LinkProgress? Progress, OperatorAnswer? Answer = null);

/// <param name="Data">The transactions that changed data, and so are not errant.</param>
/// <param name="NotFound">The transactions that are in no binary log of this server.</param>
/// <param name="Ends">The transactions that ended an XA transaction.</param>
public sealed record ErrantFindings(GtidSet Data, GtidSet NotFound, ImmutableArray<XaEnd> Ends);
