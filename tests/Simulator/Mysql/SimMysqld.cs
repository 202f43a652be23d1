using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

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
    public SimLargeWork Large => field ??= new SimLargeWork(world, this);
    public SimConnections Connections { get; } = new(world, node);

    /// <summary>Null: one flush is not configured, so the engine loses nothing.</summary>
    public SimFlushSwitch? Flushes { get; set; }

    /// <summary>The server has attached to a leader or was cloned since this data directory was created.</summary>
    public bool EverFollowed { get; set; }
    public bool HasData { get; private set; }

    /// <summary>The data directory is marked as holding an unfinished clone.</summary>
    public bool HalfMade { get; private set; }

    /// <summary>A row of pre-existing data that awaits adoption; 0: none.</summary>
    public long RowToAdopt { get; set; }
    public bool Running { get; private set; }
    public bool ReadOnly { get; private set; } = true;

    /// <summary>The event scheduler is on, and events from other servers are enabled.</summary>
    public bool RunsEvents { get; private set; }
    public bool Offline { get; private set; } = true;
    public bool SemiSyncSource { get; private set; }
    public int AcksNeeded { get; private set; }
    public string Uuid { get; private set; } = "";

    /// <summary>In binary log order; these transactions survive any crash.</summary>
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

    /// <summary>CREATE USER and similar statements hold the lock that each login needs until they are acknowledged.</summary>
    public bool LoginsWait => _waiting.Any(c => c.Account);

    /// <summary>Nodes with an account to replicate from here that is not locked. Part of the data; never in the binary log.</summary>
    public HashSet<NodeId> LetIn { get; private set; } = [];

    /// <summary>As a follower: its acknowledgements are lost or delayed.</summary>
    public bool AcksLost { get; set; }
    public TimeSpan AckDelay { get; set; }

    /// <summary>As a follower: the extra delay of incoming transactions.</summary>
    public TimeSpan ReceiveDelay { get; set; }

    /// <summary>The delay between a marker's acknowledgement and its result reaching the agent.</summary>
    public TimeSpan MarkerDelay { get; set; }

    /// <summary>The extra duration of each effect of the agent; replication continues meanwhile.</summary>
    public TimeSpan SlowStatements { get; set; }

    /// <summary>The extra duration of a start, as in a crash recovery.</summary>
    public TimeSpan SlowStart { get; set; }

    /// <summary>The server's transactions cannot be read from its log while it is down.</summary>
    public bool LogUnreadable { get; set; }

    /// <summary>Starts fail, as with a full disk.</summary>
    public bool CannotStart { get; set; }

    /// <summary>Which life of the agent holds the effects lock; a later one takes it from the one before. 0: nobody.</summary>
    public long EffectsLock { get; private set; }

    public GtidSet Holds => Executed.Union(Received);

    /// <summary>Everything in the binary log, committed in the engine or not.</summary>
    public GtidSet Logged => Binlog.Aggregate(GtidSet.Empty, (set, t) => set.Union(t.Gtid));

    private sealed record Commit(Transaction Transaction, HashSet<NodeId> Acks, Action<bool> Reply, int Position, bool Account)
    {
        public bool Gone { get; set; }
    }

    private string NewUuid() => $"{node.Number:x8}-{world.Region?.Number ?? 0:x4}-0000-0000-{++_uuidNumber:x12}";

    public void Start()
    {
        (Running, ReadOnly, Offline, SemiSyncSource, EffectsLock, RunsEvents) = (true, true, true, false, 0, false);
        Connections.Started();
        node.Space?.MysqldStarted();
        BeginLog();
        RotateDamagedLog();
        _life++;
        _applying = _applies = false; // skip_replica_start
        ApplierErrorNumber = 0;

        // Recovery commits what is in the binary log, acknowledged or not.
        foreach (var transaction in Binlog)
        {
            CommitInEngine(transaction);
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
        Large.Die(_waiting.Select(c => c.Transaction));
        node.Space?.MysqldDied();
        EndClients();
        AccountGate.Set(AccountStatementMode.Run);
        _life++;
        foreach (var commit in _waiting.Where(c => !c.Gone))
        {
            commit.Reply(false);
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

    /// <summary>The content stored under the transaction's GTID in the binary log or relay log; null if neither has it.</summary>
    public long? ContentOf(Transaction transaction) =>
        _known.TryGetValue((transaction.Source, transaction.Number), out var logged) ? logged
        : _relayed.TryGetValue((transaction.Source, transaction.Number), out var relayed) ? relayed
        : null;

    /// <summary>The host lost its power: what the relay log had in the page cache only may be gone.</summary>
    public void LosePower(Random random)
    {
        Die();
        Flushes?.Engine.LosePower();
        var keep = RelaySynced + random.Next(Relay.Count - RelaySynced + 1);
        if (Relay.Count > RelaySynced && random.Next(4) == 0)
        {
            world.Tally.Count("relay logs torn");
            TearRelayLog();
        }
        else if (keep < Relay.Count)
        {
            TruncateRelay(keep);
        }
    }

    /// <summary>The executed set that the agent last read.</summary>
    public GtidSet Seen { get; private set; } = GtidSet.Empty;

    public MysqldStatus Status() => new()
    {
        ServerUuid = Uuid,
        Version = Version,
        Writable = !ReadOnly,
        ReadOnlyToClients = !ReadOnly && _refusesClients,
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
        ApplierTable = ErrorsNameTable && ApplierErrorNumber == 1062 ? Table : null,
        ApplierError = ApplierErrorNumber > 0 ? $"error {ApplierErrorNumber}" : "",
        RelayLogProblem = RelayLogProblem,
        LagSeconds = Lag,
        WaitingSessions = _waiting.Count,
        UnderWay = _waiting.Aggregate(GtidSet.Empty, (set, c) => set.Union(c.Transaction.Gtid)),
        LoginsWait = LoginsWait,
        AttachedAckers = Dumps.Count(d => d.SemiSync),
        SemiSyncSource = SemiSyncSource,
        ForClone = Clone,
        Markers = _stray.ToString(System.Globalization.CultureInfo.InvariantCulture),
    };

    /// <summary>
    /// Commits for a client or the agent. The callback runs once: true means OK; false means an error or a lost connection, so the outcome
    /// is unknown.
    /// </summary>
    public void Write(long content, bool agent, Action<bool> reply)
    {
        if (!Running || ReadOnly || !(agent || TakesClientWrites))
        {
            reply(false);
            return;
        }

        Submit(Next(content), reply);
    }

    public Transaction Next(long content, XaStep? xa = null) => new(Uuid, ++_ownNumber, content, node.Number + 1, xa);

    /// <summary>Writes a transaction to the binary log without any checks, then waits for its acknowledgements.</summary>
    public void Submit(Transaction transaction, Action<bool> reply, bool account = false)
    {
        if (WaitsForNextFile(() => Submit(transaction, reply, account), reply))
        {
            return;
        }

        Log(transaction);
        Connections.Keep(transaction, node);
        if (SemiSyncSource)
        {
            _waiting.Add(new Commit(transaction, [], reply, Binlog.Count, account));
        }
        else
        {
            CommitInEngine(transaction);
            reply(true);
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
                CommitInEngine(commit.Transaction);
                if (!commit.Gone)
                {
                    commit.Reply(true);
                }
            }
        }

        Rotate();
    }

    public long Life => _life;

    public void BecomeSource(int acksNeeded) => (SemiSyncSource, AcksNeeded) = (acksNeeded > 0, acksNeeded);

    /// <summary>A clock jump times semi-sync out: waiting commits are confirmed, and later ones do not wait.</summary>
    public void TimeOutSemiSync()
    {
        SemiSyncSource = false;
        foreach (var commit in _waiting.ToList())
        {
            _ = _waiting.Remove(commit);
            CommitInEngine(commit.Transaction);
            if (!commit.Gone)
            {
                commit.Reply(true);
            }
        }
    }

    /// <summary>SET GLOBAL super_read_only = IF(IS_USED_LOCK(…) = CONNECTION_ID(), 0, 1), by an agent of that life.</summary>
    public bool OpenForWrites(long life, bool refusesClients = false)
    {
        _refusesClients = refusesClients;
        ReadOnly = EffectsLock != life && !world.Mutation.Effects.OpensWithoutLock;
        if (!ReadOnly && !Offline)
        {
            world.Checkers.Readable(node, Rows);
        }

        return !ReadOnly;
    }

    /// <summary>ANALYZE of a temporary table, say: a transaction that changes nothing, on a read-only server too.</summary>
    public void Analyze(Action<bool> reply)
    {
        if (Running && !Offline)
        {
            Submit(Next(0), reply);
        }
        else
        {
            reply(false);
        }
    }

    /// <summary>Makes the server read-only. Scheduled events still run, but their writes are refused.</summary>
    public void CloseForWrites() => ReadOnly = true;

    /// <summary>Returns false if the server is read-only, because enabling an event is a commit.</summary>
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
                commit.Reply(false);
            }
        }
        else if (!ReadOnly)
        {
            world.Checkers.Readable(node, Rows);
        }
    }

    public void Trace(string what) => world.Log(node, what);

    public bool HasLogged(string source, long number) => _known.ContainsKey((source, number));

    private void Log(Transaction transaction)
    {
        if (_known.TryAdd((transaction.Source, transaction.Number), transaction.Content))
        {
            Binlog.Add(transaction);
            Flushes?.Engine.Prepare(transaction);
        }
    }

    private void CommitInEngine(Transaction transaction)
    {
        Flushes?.Engine.Commit(transaction);
        CommitDdl(transaction);
        var row = Executed.Contains(transaction.Source, transaction.Number) ? 0 : Branches.Apply(transaction);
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
