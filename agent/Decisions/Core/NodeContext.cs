using MySqlHa.Model;
using MySqlHa.Consensus;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>
/// What the parts of a node share: the time, the replicated state of the cluster, the record that this node stores on its disk, and the
/// output of the step. Everything else belongs to one part, and the other parts reach it from here.
/// </summary>
internal sealed class NodeContext
{
    private readonly Action<NodeId, PeerMessage> _receive;

    /// <param name="receive">Handles what this node sends to itself.</param>
    public NodeContext(CoreOptions options, CoreRestored restored, Random random, Instant now, Action<NodeId, PeerMessage> receive)
    {
        Options = options;
        Random = random;
        Now = now;
        StartedAt = now;
        _receive = receive;
        Effects = new PendingEffects(Out);
        Local = restored.Local with
        {
            Life = restored.Local.Life + 1,
            Group = restored.Local.ClusterId.Length > 0 ? options.Group.Group : "",
        };
        Mysqld = new MysqldTracker(options.Timing);
        Mysqld.Begin(restored.Mysqld, restored.MysqldPid);
        var adopts = options.Adopts && Local.ClusterId.Length == 0;
        var facts = new MemberFacts(options.Group.Group, options.Name, Local.ClusterId, options.AgentVersion, adopts);
        Gossip = new Swim(
            new MemberRecord(options.Self, options.Address, 0, MemberStatus.Alive, facts), SwimOptions.From(options.Timing), random, now);
        Gossip.AddSeeds(options.Seeds);

        Ring = new RingMembers(this);
        Reports = new MemberReports(this);
        Identities = new MemberIdentities(options.Timing);
        Log = new ReplicatedLog(this, restored.Announced);
        Changes = new ChangeRecorder(this);
        Leases = new LeaseCoordinator(this, restored);
        Epochs = new EpochConfirmation(this);
        Restart = new PlannedAgentRestart(this);
        Observer = new ClusterObserver(this);
        Controller = new ClusterController(this);
        Join = new ClusterJoin(this);
        Greeter = new MemberGreeter(this);
        Removal = new MemberRemoval(this);
        Older = new OlderAgents(this);
        Switchover = new SwitchoverProgress(this);
        Probe = new MysqldProbe(this);
        Mysql = new MysqldReconciler(this);
        Results = new StepResults(this);
        Clones = new CloneCoordination(this, restored.Mysqld);
        Applier = new ApplierUnblocker(this);
        Clients = new LeaderClients(this);
        Drain = new ProxyDrain(this);
        Link = new LinkDriver(this);
        Turns = new TurnWatch(this);
        Standby = new StandbyDriver(this);
        Busy = new BusyClients(this);
        Settings = new SettingsReconciler(this);
        Binlogs = new BinlogPurger(this);
        Room = new RoomKeeper(this);
        Transfer = new CommitTransfer(this);
        Throttle = new CommitThrottle(this);
        AccountHold = new AccountStatementHold(this);
        Errants = new ErrantReconciler(this);
        Reach = new ReplicationReachability(this);
        Host = new HostConditions(this);
        Repairs = new DataRepairs(this);
        Receiver = new ReceiverFailures(this);
        Operators = new OperatorRequests(this);
        Delegated = new DelegatedRequests(this);
        Server = new ServerRequests(this);
        Audit = new AuditTrail(this);
        Rolling = new RollingRestartDriver(this);
        Reboot = new MachineReboot(this);
        Reporter = new StatusReporter(this);
        Routing = new ClientRouting(this);
    }

    public CoreOptions Options { get; }
    public NodeId Self => Options.Self;
    public Timing Timing => Options.Timing;
    public Random Random { get; }
    public Instant StartedAt { get; }
    public Instant Now { get; private set; }

    /// <summary>Unix milliseconds. Shown to people, and used for planned switchovers.</summary>
    public long WallClock { get; private set; }

    /// <summary>The output of this step.</summary>
    public OutputBuilder Out { get; } = new();

    public PendingEffects Effects { get; }

    /// <summary>The record on this node's disk. A change is durable before any other output of the step is carried out.</summary>
    public LocalRecord Local { get; private set; }

    /// <summary>The replicated state, as of <see cref="AppliedIndex"/>.</summary>
    public ClusterState State { get; set; } = ClusterState.Empty;

    /// <summary>The index of the last log entry that <see cref="State"/> contains.</summary>
    public long AppliedIndex { get; set; }

    /// <summary>Null: this node belongs to no cluster yet, or was removed from it.</summary>
    public RaftCore? Raft { get; set; }

    /// <summary>This node leads Raft, and decides for the cluster.</summary>
    public bool IsController => Raft is { LeaderIsReady: true };

    public long CurrentEpoch => State.Current?.Number ?? 0;

    public Swim Gossip { get; }
    public MysqldTracker Mysqld { get; }

    public RingMembers Ring { get; }
    public MemberReports Reports { get; }
    public MemberIdentities Identities { get; }
    public ReplicatedLog Log { get; }
    public ChangeRecorder Changes { get; }
    public LeaseCoordinator Leases { get; }
    public EpochConfirmation Epochs { get; }
    public PlannedAgentRestart Restart { get; }
    public ClusterObserver Observer { get; }
    public ClusterController Controller { get; }
    public ClusterJoin Join { get; }
    public MemberGreeter Greeter { get; }
    public MemberRemoval Removal { get; }

    public OlderAgents Older { get; }
    public SwitchoverProgress Switchover { get; }
    public MysqldProbe Probe { get; }
    public MysqldReconciler Mysql { get; }
    public StepResults Results { get; }
    public CloneCoordination Clones { get; }

    public DataRepairs Repairs { get; }

    public ReceiverFailures Receiver { get; }
    public ApplierUnblocker Applier { get; }
    public LeaderClients Clients { get; }
    public ProxyDrain Drain { get; }

    public LinkDriver Link { get; }

    public TurnWatch Turns { get; }

    public StandbyDriver Standby { get; }
    public BusyClients Busy { get; }
    public SettingsReconciler Settings { get; }
    public BinlogPurger Binlogs { get; }
    public RoomKeeper Room { get; }
    public CommitTransfer Transfer { get; }
    public CommitThrottle Throttle { get; }
    public AccountStatementHold AccountHold { get; }
    public ErrantReconciler Errants { get; }
    public ReplicationReachability Reach { get; }
    public HostConditions Host { get; }
    public OperatorRequests Operators { get; }
    public DelegatedRequests Delegated { get; }
    public ServerRequests Server { get; }
    public AuditTrail Audit { get; }
    public RollingRestartDriver Rolling { get; }
    public MachineReboot Reboot { get; }
    public StatusReporter Reporter { get; }
    public ClientRouting Routing { get; }

    public void BeginStep(Instant now, long wallClock)
    {
        Now = Instant.Later(Now, now);
        WallClock = wallClock;
    }

    public void KeepLocal(LocalRecord record)
    {
        Local = record;
        Out.KeepLocal(record);
    }

    public void Send(NodeId to, PeerMessage message)
    {
        if (to == Self)
        {
            _receive(to, message);
        }
        else if (AddressOf(to) is { } address && (message is ExchangeFrame or RemovedNotice || !Older.Has(to)))
        {
            Out.Frame(to, address, message, Reports.AcceptsDatagrams(to) && Urgency.Of(message));
        }
    }

    public bool IsMember(NodeId node) => State.Members.ContainsKey(node);

    /// <summary>The newest known address. The address that the member gossips takes precedence over the replicated state.</summary>
    public NodeAddress? AddressOf(NodeId node) => Gossip.Find(node)?.Address ?? State.Members.GetValueOrDefault(node)?.Address;

    /// <summary>Name and address, for messages.</summary>
    public string NameOf(NodeId node) =>
        State.Members.TryGetValue(node, out var member) ? $"{member.Name} ({member.Address.Host})" : node.Short;
}
