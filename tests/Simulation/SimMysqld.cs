using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Tests.Simulation;

/// <summary>
/// mysqld as a model: a synced binary log, an engine that commits after the acknowledgements, a relay log in the page cache,
/// a receiver and semi-sync as MySQL 9.7 was seen to behave (acknowledgements by position, never repeated, counted when late).
/// </summary>
internal sealed partial class SimMysqld(World world, SimNode node)
{
    private readonly List<Commit> _waiting = [];
    private readonly Dictionary<(string, long), long> _known = [];
    private readonly Dictionary<(string, long), long> _relayed = [];
    private int _uuidNumber;
    private long _ownNumber;
    private bool _applying;
    private long _life;

    public SimNode Node => node;
    public SimBranches Branches => field ??= new SimBranches(this);

    /// <summary>Since this data directory was made, it was attached to a leader, or cloned.</summary>
    public bool EverFollowed { get; set; }
    public bool HasData { get; private set; }

    /// <summary>A clone into this data directory was begun, and has not come to its end: the mark in it says so.</summary>
    public bool HalfMade { get; private set; }

    /// <summary>A row of data that no agent made, which waits to be taken over; 0: none.</summary>
    public long BroughtRow { get; set; }
    public bool Running { get; private set; }
    public bool ReadOnly { get; private set; } = true;

    /// <summary>The event scheduler is on, and what ran elsewhere is enabled.</summary>
    public bool RunsEvents { get; private set; }
    public bool Offline { get; private set; } = true;
    public bool SemiSyncSource { get; private set; }
    public int AcksNeeded { get; private set; }
    public string Uuid { get; private set; } = "";

    /// <summary>In binary log order; what is in here survives any crash.</summary>
    public List<Transaction> Binlog { get; private set; } = [];
    public GtidSet Executed { get; private set; } = GtidSet.Empty;
    public GtidSet Purged { get; private set; } = GtidSet.Empty;

    /// <summary>Rows that can be read.</summary>
    public HashSet<long> Rows { get; private set; } = [];
    public List<Transaction> Relay { get; } = [];
    public GtidSet Received { get; private set; } = GtidSet.Empty;
    public int RelaySynced { get; private set; }
    public SimReceiver? Receiver { get; private set; }
    public List<SimReceiver> Dumps { get; } = [];
    public bool ApplierStalled { get; set; }
    public int WaitingSessions => _waiting.Count;

    /// <summary>CREATE USER and its kind hold the lock that each login needs until they are acknowledged.</summary>
    public bool LoginsWait => _waiting.Any(c => c.Account);

    /// <summary>Nodes with an account to replicate from here that is not locked. Part of the data; never in the binary log.</summary>
    public HashSet<NodeId> LetIn { get; private set; } = [];

    /// <summary>As a follower: its acknowledgements are lost, or come later.</summary>
    public bool AcksLost { get; set; }
    public TimeSpan AckDelay { get; set; }

    /// <summary>As a follower: what is sent to it comes later.</summary>
    public TimeSpan ReceiveDelay { get; set; }

    /// <summary>How much later than it was acknowledged the agent hears of a marker.</summary>
    public TimeSpan MarkersTold { get; set; }

    /// <summary>What each effect of the agent takes longer; replication goes on meanwhile.</summary>
    public TimeSpan SlowStatements { get; set; }

    /// <summary>A crash recovery, say.</summary>
    public TimeSpan SlowStart { get; set; }

    /// <summary>What it holds is known only when it runs.</summary>
    public bool LogUnreadable { get; set; }

    /// <summary>Its next start fails: a full disk, say.</summary>
    public bool CannotStart { get; set; }

    /// <summary>Which life of the agent holds the effects lock; a later one takes it from the one before. 0: nobody.</summary>
    public long EffectsLock { get; private set; }

    public GtidSet Holds => Executed.Union(Received);

    /// <summary>Everything in the binary log, committed in the engine or not.</summary>
    public GtidSet Logged => Binlog.Aggregate(GtidSet.Empty, (set, t) => set.Union(t.Gtid));

    private sealed record Commit(Transaction Transaction, HashSet<NodeId> Acks, Action<bool> Told, int Position, bool Account)
    {
        public bool Gone { get; set; }
    }

    private string NewUuid() => $"{node.Number:x8}-0000-0000-0000-{++_uuidNumber:x12}";

    public void Start()
    {
        (Running, ReadOnly, Offline, SemiSyncSource, EffectsLock, RunsEvents) = (true, true, true, false, 0, false);
        BeginLog();
        _life++;
        _applying = _applies = false; // skip_replica_start
        ApplierErrorNumber = 0;

        // Recovery commits what is in the binary log, acknowledged or not.
        foreach (var transaction in Binlog)
        {
            Commit1(transaction);
        }
    }

    /// <summary>kill -9, or the host died. Clients waiting learn nothing.</summary>
    public void Die()
    {
        if (!Running)
        {
            return;
        }

        Running = false;
        EndClients();
        AccountGate.Set(AccountStatementMode.Run);
        _life++;
        foreach (var commit in _waiting.Where(c => !c.Gone))
        {
            commit.Told(false);
        }

        _waiting.Clear();
        Branches.Die();
        ForgetWriters();
        Receiver?.Stop();
        Receiver = null;
        foreach (var dump in Dumps.ToList())
        {
            dump.Drop();
        }

        ReadOnly = true;
    }

    /// <summary>A new agent kills the connection that holds the lock and takes it; an old one's statements find it gone.</summary>
    public void TakeLock(long life) => EffectsLock = Math.Max(EffectsLock, life);

    /// <summary>What the server holds of an identifier, in its binary log or in its relay log; null: nothing that it still knows.</summary>
    public long? ContentOf(Transaction transaction) =>
        _known.TryGetValue((transaction.Source, transaction.Number), out var logged) ? logged
        : _relayed.TryGetValue((transaction.Source, transaction.Number), out var relayed) ? relayed
        : null;

    /// <summary>The host lost its power: what the relay log had in the page cache only may be gone.</summary>
    public void LosePower(Random random)
    {
        Die();
        var keep = RelaySynced + random.Next(Relay.Count - RelaySynced + 1);
        if (Relay.Count > RelaySynced && random.Next(4) == 0)
        {
            world.Tally.Count("relay logs torn");
            TearRelayLog();
        }
        else if (keep < Relay.Count)
        {
            KeepOfRelay(keep);
        }
    }

    /// <summary>What its agent has seen of it.</summary>
    public GtidSet Seen { get; private set; } = GtidSet.Empty;

    public MysqldStatus Status() => new()
    {
        ServerUuid = Uuid,
        Writable = !ReadOnly,
        OfflineMode = Offline,
        Executed = Seen = Executed,
        Received = Received,
        Purged = Purged,
        ReceiverRunning = Receiver is { Attached: true },
        ReceiverConnecting = Receiver is { Attached: false, Error: 0 },
        SourceHost = Source?.Address.Host ?? "",
        ReceiverErrorNumber = Receiver?.Error ?? 0,
        ApplierRunning = _applies,
        ApplierErrorNumber = ApplierErrorNumber,
        ApplierError = ApplierErrorNumber > 0 ? $"error {ApplierErrorNumber}" : "",
        RelayLogProblem = RelayLogProblem,
        LagSeconds = Executed.Contains(Received) ? 0 : 1,
        WaitingSessions = _waiting.Count,
        UnderWay = _waiting.Aggregate(GtidSet.Empty, (set, c) => set.Union(c.Transaction.Gtid)),
        LoginsWait = LoginsWait,
        AttachedAckers = Dumps.Count(d => d.SemiSync),
        SemiSyncSource = SemiSyncSource,
        ForClone = Clone,
        Markers = _stray.ToString(System.Globalization.CultureInfo.InvariantCulture),
    };

    /// <summary>
    /// A client's or the agent's commit. Told once: true is OK; false is an error or a lost connection, which proves nothing.
    /// </summary>
    public void Write(long content, bool agent, Action<bool> told)
    {
        if (!Running || ReadOnly || (Offline && !agent))
        {
            told(false);
            return;
        }

        Submit(Next(content), told);
    }

    public Transaction Next(long content, XaStep? xa = null) => new(Uuid, ++_ownNumber, content, node.Number + 1, xa);

    /// <summary>Past all that would refuse a write: into the binary log, and to wait for its acknowledgements.</summary>
    public void Submit(Transaction transaction, Action<bool> told, bool account = false)
    {
        if (WaitsForNextFile(() => Submit(transaction, told, account), told))
        {
            return;
        }

        Log(transaction);
        if (SemiSyncSource)
        {
            _waiting.Add(new Commit(transaction, [], told, Binlog.Count, account));
        }
        else
        {
            Commit1(transaction);
            told(true);
        }

        foreach (var dump in Dumps.ToList())
        {
            dump.Pump();
        }
    }

    /// <summary>An acknowledgement, by position: it completes everything before it. One that comes late still counts.</summary>
    public void Acknowledge(long life, NodeId from, int position)
    {
        if (!Running || life != _life)
        {
            return;
        }

        foreach (var commit in _waiting.Where(c => c.Position <= position).ToList())
        {
            _ = commit.Acks.Add(from);
            if (commit.Acks.Count >= AcksNeeded)
            {
                _ = _waiting.Remove(commit);
                Commit1(commit.Transaction);
                if (!commit.Gone)
                {
                    commit.Told(true);
                }
            }
        }

        Rotate();
    }

    public long Life => _life;

    public void BecomeSource(int acksNeeded) => (SemiSyncSource, AcksNeeded) = (acksNeeded > 0, acksNeeded);

    /// <summary>A jump of the clock ends each wait: who waits is told OK, and nobody waits from then on.</summary>
    public void TimeOutSemiSync()
    {
        SemiSyncSource = false;
        foreach (var commit in _waiting.ToList())
        {
            _ = _waiting.Remove(commit);
            Commit1(commit.Transaction);
            if (!commit.Gone)
            {
                commit.Told(true);
            }
        }
    }

    /// <summary>SET GLOBAL super_read_only = IF(IS_USED_LOCK(…) = CONNECTION_ID(), 0, 1), by an agent of that life.</summary>
    public bool OpenForWrites(long life)
    {
        ReadOnly = EffectsLock != life && !world.Mutation.Effects.OpensWithoutLock;
        if (!ReadOnly && !Offline)
        {
            world.Checkers.Readable(node, Rows);
        }

        return !ReadOnly;
    }

    /// <summary>ANALYZE of a temporary table, say: a transaction that changes nothing, on a read-only server too.</summary>
    public void Analyze(Action<bool> told)
    {
        if (Running && !Offline)
        {
            Submit(Next(0), told);
        }
        else
        {
            told(false);
        }
    }

    /// <summary>Events are tried on, and refused.</summary>
    public void CloseForWrites() => ReadOnly = true;

    /// <summary>False where it is read-only: enabling an event is a commit.</summary>
    public bool RunEvents() => RunsEvents = !ReadOnly;

    public void SetOffline(bool offline)
    {
        Offline = offline;
        if (offline)
        {
            EndClients();
            Branches.EndSessions();
            foreach (var commit in _waiting.Where(c => !c.Gone))
            {
                commit.Gone = true;
                commit.Told(false);
            }
        }
        else if (!ReadOnly)
        {
            world.Checkers.Readable(node, Rows);
        }
    }

    public void Tell(string what) => world.Log(node, what);

    public bool HasLogged(string source, long number) => _known.ContainsKey((source, number));

    private void Log(Transaction transaction)
    {
        if (_known.TryAdd((transaction.Source, transaction.Number), transaction.Content))
        {
            Binlog.Add(transaction);
        }
    }

    private void Commit1(Transaction transaction)
    {
        CommitDdl(transaction);
        var row = Executed.Contains(transaction.Source, transaction.Number) ? 0 : Branches.Take(transaction);
        Executed = Executed.Union(transaction.Gtid);
        if (row != 0 && Rows.Add(row) && !ReadOnly && !Offline)
        {
            world.Checkers.Readable(node, [row]);
        }

        if (transaction.Source == Uuid)
        {
            _ownNumber = Math.Max(_ownNumber, transaction.Number);
        }
    }
}
