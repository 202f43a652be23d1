using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>The state of one replication thread.</summary>
public enum ReplicationState
{
    /// <summary>No source is configured.</summary>
    None,
    Off,
    Connecting,
    On,
}

/// <summary>The receiver. Semi-synchronous acknowledgements are about what it has received.</summary>
/// <param name="SourceUuid">The server_uuid of the last source; empty before the first connection.</param>
/// <param name="ErrorNumber">MySQL's number of the last error, 0 for none.</param>
public sealed record ReceiverStatus(ReplicationState State, string SourceHost, int SourcePort, string User, string SourceUuid,
    int ErrorNumber, string ErrorText)
{
    public static readonly ReceiverStatus None = new(ReplicationState.None, "", 0, "", "", 0, "");
}

/// <summary>The applier.</summary>
/// <param name="ErrorNumber">The last error of the coordinator or any worker, 0 for none.</param>
public sealed record ApplierStatus(ReplicationState State, int ErrorNumber, string ErrorText)
{
    public static readonly ApplierStatus None = new(ReplicationState.None, 0, "");

    /// <summary>ER_REPLICA_RELAY_LOG_READ_FAILURE.</summary>
    public const int CannotRead = 13121;

    /// <summary>The user's table at which it stopped; null: unknown.</summary>
    public TableName? Table { get; init; }

    /// <summary>The DDL that it has run for a second or more; null: none.</summary>
    public AppliedStatement? Applying { get; init; }
}

/// <param name="What">Like <c>ALTER TABLE shop.orders</c>, without the rest of its text.</param>
/// <param name="Left">How long it still needs if it is as fast as on the leader; null: that time is over.</param>
public sealed record AppliedStatement(string What, TimeSpan? Left);

/// <summary>
/// Both sides of semi-synchronous replication: what is configured, and what is active (they differ until a thread is restarted).
/// </summary>
/// <param name="WaitSessions">
/// Sessions whose commit waits for an acknowledgement now. Commits queued behind those are not counted: 1 means at least one.
/// </param>
/// <param name="SourceClients">Acknowledging replicas attached now.</param>
/// <param name="WaitCount">How many must acknowledge a commit, if the source side is enabled.</param>
public sealed record SemiSyncStatus(
    bool SourceEnabled, bool SourceActive, int SourceClients, int WaitSessions, int WaitCount, bool ReplicaEnabled, bool ReplicaActive);

/// <summary>Settings that decide whether a server can be cloned.</summary>
public sealed record CloneSettings(
    string CharacterSet, string Collation, string PageSize, string DataFilePath, string LowerCase, long MaxAllowedPacket);

/// <summary>The server's own status at one moment.</summary>
/// <param name="Received">
/// Transactions in the relay log, or applied from it since. They survive a restart of mysqld, but not always one of the host.
/// </param>
/// <param name="Markers">How many rows the table of markers has, and a checksum of them all.</param>
/// <param name="LoginsWait">
/// A commit of an account statement (CREATE USER, say) waits for its acknowledgement: until then nobody can log in.
/// </param>
/// <param name="Lag">
/// The age of the oldest transaction that is not applied yet; zero: everything received is applied; null: unknown.
/// </param>
public sealed record ServerStatus(
    string ServerUuid,
    string Version,
    bool SuperReadOnly,
    bool ReadOnly,
    bool OfflineMode,
    GtidSet Executed,
    GtidSet Purged,
    GtidSet Received,
    ReceiverStatus Receiver,
    ApplierStatus Applier,
    SemiSyncStatus SemiSync,
    TimeSpan? Lag,
    int ThreadsConnected,
    string Markers,
    bool LoginsWait,
    CloneSettings ForClone)
{
    /// <summary>
    /// On a leader: transactions that are in its binary log and not committed yet, because they wait for their acknowledgements.
    /// </summary>
    public GtidSet UnderWay { get; init; } = GtidSet.Empty;

    /// <summary>It still reads the pages that it had cached before its start.</summary>
    public bool LoadsCache { get; init; }

    /// <summary>All this server holds, applied or not.</summary>
    public GtidSet Held => Executed.Union(Received);

    public bool AllApplied => Executed.Contains(Received);
}

/// <summary>The result of a status query: one of those below.</summary>
public closed record ProbeOutcome
{
    public sealed record Answered(ServerStatus Status, TimeSpan Took) : ProbeOutcome;

    /// <summary>The server is alive and refuses the connection (too many connections, a wrong password).</summary>
    public sealed record TurnedAway(int ErrorNumber, string Sentence) : ProbeOutcome;

    /// <summary>No server is listening, or the connection broke.</summary>
    public sealed record Unreachable(string Sentence) : ProbeOutcome;

    /// <summary>No answer by the deadline.</summary>
    public sealed record Hangs(string Sentence) : ProbeOutcome;
}
