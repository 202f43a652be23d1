using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>
/// Builds the parts of a node. A part gets the <see cref="NodeState"/> and the parts that it uses, which are therefore built before it.
/// Only the controller's parts, which use each other, and those that decide or report on the whole node get this class.
/// </summary>
internal sealed class NodeContext : NodeState
{
    /// <param name="receive">Handles what this node sends to itself.</param>
    public NodeContext(CoreOptions options, CoreRestored restored, Random random, Instant now, Action<NodeId, PeerMessage> receive)
        : base(options, restored, random, now, receive)
    {
        Ring = new RingMembers(this);
        Identities = new MemberIdentities(Timing);
        Proposals = new LogProposals(this);
        Leases = new LeaseCoordinator(this, Proposals, restored);
        Epochs = new EpochConfirmation(this);
        Restart = new PlannedAgentRestart(this, Leases, Proposals);
        Audit = new AuditTrail(this, Proposals);
        Host = new HostConditions(this);
        Reboot = new MachineReboot(this);
        Busy = new BusyClients(this);
        Switchover = new SwitchoverProgress(this);
        Clients = new LeaderClients(this, Switchover, Host);
        Drain = new ProxyDrain(this, Switchover, Clients);
        Routing = new ClientRouting(this, Ring, Switchover, Drain, Reboot);
        Link = new LinkDriver(this, Leases, Proposals, Audit, Drain);
        PrimaryTerms = new PrimaryTermTracker(this);
        Standby = new StandbyDriver(this, Leases, Proposals, Audit, PrimaryTerms);
        Steps = new MysqldSteps(this);
        Applier = new ApplierUnblocker(this, Steps);
        Settings = new SettingsReconciler(this);
        Binlogs = new BinlogPurger(this, Host);
        DiskPressure = new DiskPressure(this);
        Errants = new ErrantReconciler(this, Steps);
        Clones = new CloneCoordination(this, restored.Mysqld);
        Repairs = new DataRepairs(this, Host);
        Receiver = new ReceiverFailures(this);
        Reach = new ReplicationReachability(this);
        AccountHold = new AccountStatementHold(this, Switchover);
        Results = new StepResults(this, Steps, Settings, Repairs, PrimaryTerms, Errants);
        Reconciler = new MysqldReconciler(this);
        Transfer = new CommitTransfer(this, Reconciler, Steps, Results);
        Server = new ServerRequests(this, Audit, Link, Standby, Host, Results, AccountHold);
        Log = new ReplicatedLog(this, restored.Announced);
        Changes = new ChangeRecorder(this);
        Observer = new ClusterObserver(this);
        Controller = new ClusterController(this);
        Rolling = new RollingRestartDriver(this);
        Join = new ClusterJoin(this);
        Greeter = new MemberGreeter(this);
        Operators = new OperatorRequests(this);
        Delegated = new DelegatedRequests(this);
        Removal = new MemberRemoval(this);
        Reporter = new StatusReporter(this);
        Parts =
        [
            Ring, Greeter, Join, Log, Changes, Controller, Delegated, Leases, Epochs, Host, Busy,

            // What runs on mysqld beside the main step comes before the step that its role requires.
            new MysqldProbe(this), Applier, Clients, Drain, Settings, Binlogs, DiskPressure, new CommitThrottle(this, Switchover), Errants,
            Transfer, Switchover, Receiver, Clones, PrimaryTerms, Reconciler, AccountHold, Standby, Link,
            Operators, Reach, Reporter, Routing,
        ];
    }

    /// <summary>In the order in which they advance, which decides the order of effects, messages and events.</summary>
    public ImmutableArray<NodePart> Parts { get; }

    public RingMembers Ring { get; }

    public MemberIdentities Identities { get; }

    public LogProposals Proposals { get; }

    public LeaseCoordinator Leases { get; }

    public EpochConfirmation Epochs { get; }

    public PlannedAgentRestart Restart { get; }

    public AuditTrail Audit { get; }

    public HostConditions Host { get; }

    public MachineReboot Reboot { get; }

    public BusyClients Busy { get; }

    public SwitchoverProgress Switchover { get; }

    public LeaderClients Clients { get; }

    public ProxyDrain Drain { get; }

    public ClientRouting Routing { get; }

    public LinkDriver Link { get; }

    public PrimaryTermTracker PrimaryTerms { get; }

    public StandbyDriver Standby { get; }

    public MysqldSteps Steps { get; }

    public ApplierUnblocker Applier { get; }

    public SettingsReconciler Settings { get; }

    public BinlogPurger Binlogs { get; }

    public DiskPressure DiskPressure { get; }

    public ErrantReconciler Errants { get; }

    public CloneCoordination Clones { get; }

    public DataRepairs Repairs { get; }

    public ReceiverFailures Receiver { get; }

    public ReplicationReachability Reach { get; }

    public AccountStatementHold AccountHold { get; }

    public StepResults Results { get; }

    public MysqldReconciler Reconciler { get; }

    public CommitTransfer Transfer { get; }

    public ServerRequests Server { get; }

    public ReplicatedLog Log { get; }

    public ChangeRecorder Changes { get; }

    public ClusterObserver Observer { get; }

    public ClusterController Controller { get; }

    public RollingRestartDriver Rolling { get; }

    public ClusterJoin Join { get; }

    public MemberGreeter Greeter { get; }

    public OperatorRequests Operators { get; }

    public DelegatedRequests Delegated { get; }

    public MemberRemoval Removal { get; }

    public StatusReporter Reporter { get; }
}
