using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>What this node should do to its mysqld now, and why.</summary>
public closed record MysqldAction(Reason Why)
{
    /// <summary>Nothing to do, or something else has to happen first.</summary>
    public sealed record Hold(Reason Why) : MysqldAction(Why)
    {
        /// <summary>Transactions that the leader seems to lack. Meanwhile the agent reads what they did.</summary>
        public GtidSet Surplus { get; init; } = GtidSet.Empty;
    }

    /// <summary>Create the data directory.</summary>
    public sealed record Initialise(Reason Why) : MysqldAction(Why);

    public sealed record Start(Reason Why) : MysqldAction(Why);

    /// <summary>R22, while mysqld is down: let the present program close the data cleanly, then take the new one.</summary>
    public sealed record ChangeProgram(ProgramOrder Program, Reason Why) : MysqldAction(Why);

    /// <summary>R22, while there is no data: record this program.</summary>
    public sealed record TakeProgram(ProgramOrder Program, Reason Why) : MysqldAction(Why);

    /// <summary>
    /// While mysqld is down: archive the transactions beyond <paramref name="Keep"/> in the last binary log of the epoch's leader, and cut
    /// them off (R10).
    /// </summary>
    public sealed record Rewind(
        long Epoch, string ServerUuid, GtidSet Began, GtidSet Keep, Reason Why) : MysqldAction(Why);

    /// <summary>
    /// Semi-synchronous replication was found to be off on this leader. What it commits from now on must not be undone by a rewind.
    /// </summary>
    public sealed record ForgoRewind(Reason Why) : MysqldAction(Why);

    /// <summary>Commits complete here without an acknowledgement, although the epoch requires some: switch the waiting on again.</summary>
    public sealed record RequireAcks(long Epoch, int Count, Reason Why) : MysqldAction(Why);

    /// <summary>Fence: SIGKILL now, whatever else is under way.</summary>
    public sealed record Kill(Reason Why) : MysqldAction(Why);

    /// <summary>Stop the receiver and store the promise (R1).</summary>
    public sealed record MakePromise(
        long Epoch, AckHistory AckHistory, Reason Why) : MysqldAction(Why);

    /// <summary>
    /// The same while mysqld is down: its transactions are read from the binary log, of an epoch that began with <paramref name="Began"/>.
    /// </summary>
    public sealed record PromiseAtRest(
        long Epoch, AckHistory AckHistory, GtidSet Began, Reason Why) : MysqldAction(Why);

    /// <summary>Record that this node's data was compared with the leader's.</summary>
    public sealed record NoteChecked(Reason Why) : MysqldAction(Why);

    public sealed record Follow(
        long Epoch,
        NodeId Leader,
        bool SemiSync,
        Attachment Attachment,
        Reason Why) : MysqldAction(Why)
    {
        /// <summary>What this server wrote as a leader (<see cref="LocalRecord.Written"/>); null: as recorded.</summary>
        public GtidSet? Written { get; init; }
    }

    /// <summary>
    /// R6: delete the relay log, because it cannot be read. Before that, this node's acknowledgement history is marked as in doubt.
    /// </summary>
    public sealed record DropRelayLog(Reason Why) : MysqldAction(Why)
    {
        /// <summary>Transactions in it that can never be applied, and are archived first.</summary>
        public GtidSet Extra { get; init; } = GtidSet.Empty;
    }

    /// <summary>Start the applier: it ended, and there are transactions to apply.</summary>
    public sealed record StartApplier(Reason Why) : MysqldAction(Why);

    /// <summary>Record that this node holds everything that it ever acknowledged.</summary>
    public sealed record ConfirmAckHistory(Attachment Attachment, Reason Why) : MysqldAction(Why);

    /// <summary>Wait for the applier, which tells sooner than the next status query.</summary>
    public sealed record AwaitApplied(GtidSet Set, Reason Why) : MysqldAction(Why);

    /// <summary>Become writable, after locking out the members that <paramref name="Access"/> excludes.</summary>
    public sealed record Promote(
        long Epoch, int AcksNeeded, ReplicationAccess Access, Reason Why) : MysqldAction(Why)
    {
        /// <summary>In a hand-over: the old leader's final GTID set, which is applied. Null: there was no hand-over.</summary>
        public GtidSet? After { get; init; }

        /// <summary>R21: only the agent and the link can write.</summary>
        public bool ReadOnly { get; init; }

        /// <summary>Ordinary clients are locked out before the server becomes writable, until a commit is acknowledged.</summary>
        public bool ClosedToClients { get; init; }

        /// <summary>
        /// Also lock clients out if the server holds more than this by then: an XA transaction may have ended here meanwhile that no other
        /// node knows of. Null: more is allowed.
        /// </summary>
        public GtidSet? Settled { get; init; }
    }

    /// <summary>On a leader: remove the replication settings and relay logs of its former source.</summary>
    public sealed record ForgetSource(Reason Why) : MysqldAction(Why);

    /// <summary>R5: create and unlock the accounts of members that may replicate from here, and lock the others'.</summary>
    public sealed record SetAccess(ReplicationAccess Access, Reason Why) : MysqldAction(Why);

    /// <summary>Commit a small transaction that W followers have to acknowledge.</summary>
    public sealed record Mark(long Epoch, Reason Why) : MysqldAction(Why);

    /// <summary>Let ordinary clients in.</summary>
    public sealed record OpenToClients(Reason Why) : MysqldAction(Why);

    /// <summary>Enable the scheduled events of the database, which arrive disabled on followers. It runs beside everything else.</summary>
    public sealed record EnableEvents(Reason Why) : MysqldAction(Why);

    public sealed record Demote(long Epoch, Reason Why) : MysqldAction(Why);

    /// <summary>Record that this node no longer leads the epoch, and never will again.</summary>
    public sealed record Release(long Epoch, Reason Why) : MysqldAction(Why);

    /// <summary>Archive the transactions that no other node has, then clone another member.</summary>
    public sealed record Reseed(NodeId Donor, GtidSet Extra, Reason Why) : MysqldAction(Why);

    /// <summary>End the clone that is under way, so that the next attempt can use another donor.</summary>
    public sealed record AbandonClone(Reason Why) : MysqldAction(Why);

    /// <summary>Record what is wrong with this node's data.</summary>
    public sealed record NoteDefect(DataDefect Defect) : MysqldAction(Defect.ToReason());

    /// <summary>Copy the tables of this node's defect from the leader, and purge the binary logs.</summary>
    public sealed record RepairTables(Reason Why) : MysqldAction(Why);

    /// <summary>While mysqld is down: archive the transactions beyond <paramref name="Keep"/>, and give the data directory up.</summary>
    public sealed record Discard(GtidSet Keep, Reason Why) : MysqldAction(Why);

    /// <summary>R26, while mysqld is down: archive <paramref name="Lost"/>, and make the copy with this mark the node's data.</summary>
    public sealed record InstallCopy(GtidSet CopyMark, GtidSet Lost, Reason Why) : MysqldAction(Why);
}
