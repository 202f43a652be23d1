using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Consensus;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// One node as a pure step function: gossip, Raft, the controller's decisions, and the care for its own mysqld. It uses no clock, socket,
/// disk, SQL or process, and the same inputs at the same instants give the same outputs, so the agent and the simulator run the same code.
/// This class only decides which part handles an input. <see cref="NodeContext"/> lists the parts, and each has a file of its own.
/// </summary>
public sealed class NodeCore
{
    /// <summary>A limit, so that the agent does not hang if a bug keeps a part from ever settling.</summary>
    private const int MaxRounds = 16;
    private readonly NodeContext _node;
    private readonly ClusterViewBuilder _view;

    public NodeCore(CoreOptions options, CoreRestored restored, Random random, Instant now)
    {
        _node = new NodeContext(options, restored, random, now, Receive);
        _view = new ClusterViewBuilder(_node);
        if (_node.Local is { ClusterId.Length: > 0, RemovedBecause: "" })
        {
            _node.Log.Start(restored.Raft);
        }

        _node.KeepLocal(_node.Local);
    }

    public LocalRecord Local => _node.Local;

    public ClusterState State => _node.State;

    /// <summary>The index of the last log entry that <see cref="State"/> contains.</summary>
    public long AppliedIndex => _node.AppliedIndex;

    /// <summary>Empty until the cluster is founded. The cluster's secret is in <see cref="Local"/>.</summary>
    public string ClusterId => _node.Local.ClusterId;

    /// <summary>The cluster began with the data of a node or of a primary, whose accounts and settings belong to its owner.</summary>
    public bool BeganWithData => _node.State.Adopter is not null || (_node.State.Standby is { } standby && standby.Root != ClusterId);

    public bool IsController => _node.IsController;

    public RaftRole RaftRole => _node.Raft?.Role ?? RaftRole.Follower;

    public long RaftTerm => _node.Raft?.Term ?? 0;

    /// <summary>The voters, by this node's Raft log; empty before it has one.</summary>
    public ImmutableSortedSet<NodeId> Voters => _node.Raft?.Configuration.Voters ?? [];

    /// <summary>Where clients of this node's proxy go.</summary>
    public ClientRoutes Routes => _node.Routing.Routes;

    /// <summary>What session proxies are told.</summary>
    public SessionRoute SessionRoute => _node.Routing.ForSessions();

    /// <summary>The last status of this node's mysqld; null: there is none.</summary>
    public MysqldStatus? MysqldStatus => _node.Mysqld.Status;

    /// <summary>From this, session proxies learn how long a leader worked, and how it ended.</summary>
    public MysqldWork MysqldWork => new(_node.Mysqld.Role, _node.Mysqld.RoleEpoch, _node.Mysqld.WorksUntil, _node.Host.IsDiskFull);

    /// <summary>The node's mysqld may be writable, so an agent that cannot continue must not leave it running.</summary>
    public bool MysqldMayBeWritable =>
        _node.Mysqld.Role is MysqldRole.Leading or MysqldRole.Demoted || _node.Mysqld.Status is { Writable: true };

    /// <summary>The agent can stop without a delay for others.</summary>
    public bool MayStop => _node.Restart.MayStop;

    /// <summary>The agent has to stop, and let its machine reboot.</summary>
    public bool MustReboot => _node.Reboot.IsDue;

    /// <summary>When <see cref="Tick"/> is due, at the latest.</summary>
    public Instant NextDeadline => _node.Parts.Aggregate(Instant.Never, (next, part) => Instant.Earlier(next, part.NextDeadline));

    /// <summary>For an agent that cannot continue because its disk is full: the transactions whose binary logs may be deleted.</summary>
    public GtidSet PurgeableLogs() => _node.Binlogs.PurgeableWhenStopped();

    /// <summary>Whether this node may be writable at the instant.</summary>
    public bool MayLead(Instant at) => at < _node.Leases.Until;

    /// <summary>The state of the cluster for the API, the page and the metrics, as of this instant.</summary>
    public ClusterView View(Instant now) => _view.Build(now);

    /// <summary>
    /// Handles one input, and returns everything that has to be done. <paramref name="wallClock"/> (Unix milliseconds) is shown to people,
    /// and decides when a planned switchover is due. Inputs must come in the order of their instants.
    /// </summary>
    public CoreOutput Step(Instant now, long wallClock, CoreInput input)
    {
        _node.BeginStep(now, wallClock);
        if (_node.Options.Rules.ForgiveOwnPause)
        {
            _node.Mysqld.AgentSteps(_node.Now);
        }

        Handle(input);
        Advance();
        return _node.Out.Take(_node.Leases.Until, _node.Leases.FenceAt);
    }

    private void Handle(CoreInput input)
    {
        switch (input)
        {
            case Tick:
                break;
            case DatagramReceived when _node.Options.Standalone:
                break; // a standalone node does not answer, or other nodes would count it as a member of their ring
            case DatagramReceived d:
                _node.Gossip.StepDatagram(_node.Now, (d.Host, d.Port), d.Message);
                break;
            case FrameReceived f:
                Receive(f.From, f.Message);
                break;
            case EffectDone done:
                if (!_node.Effects.Deliver(done))
                {
                    _node.Results.Ended(done);
                }

                break;
            case MysqldExited exited:
                MysqldEnded(exited);
                break;
            case SignOfLifeNoted:
                _node.Mysqld.GaveSignOfLife(_node.Now);
                break;
            case DiskFills:
                _node.DiskPressure.DiskFills();
                break;
            case RoomNoted noted:
                _node.Binlogs.Measured(noted);
                break;
            case ClientsNoted noted:
                _node.Busy.Noted(noted);
                break;
            case ProxiesNoted noted:
                _node.Drain.Noted(noted);
                break;
            case DefectFound found:
                _node.Repairs.Found(found.Defect);
                break;
            case DamageGone:
                _node.Repairs.DamageIsGone();
                break;
            case OwnZoneMeasured measured:
                _node.Settings.Defaults.Measured(measured);
                break;
            case LeaderZoneMeasured measured:
                _node.Settings.Defaults.Offer(measured.Zone);
                break;
            case EventRaised noted:
                _node.Out.Event(noted.What);
                break;
            case ActivityNoted activity:
                _node.Steps.Activity = activity.Text;
                break;
            case OperatorCalled call:
                _node.Operators.Called(call);
                break;
            case StopAsked:
                _node.Controller.Resign();
                _node.Restart.Begin();
                break;
            case HostInput host:
                _node.Host.Handle(host);
                break;
            default:
                throw new InvalidOperationException($"a node cannot handle the input {input.GetType().Name}");
        }
    }

    private void MysqldEnded(MysqldExited exited)
    {
        _node.Out.Event(EventCodes.MysqldExited, $"mysqld is gone: {exited.How}");
        _node.Mysqld.Exited(_node.Now);
        foreach (var part in _node.Parts)
        {
            part.MysqldExited();
        }

        _node.ReportSoon();
    }

    /// <summary>Handles a message of another node, or of this node to itself.</summary>
    private void Receive(NodeId from, PeerMessage message)
    {
        if (message is ExchangeFrame exchange)
        {
            if (!_node.Options.Standalone)
            {
                _node.Gossip.StepExchange(_node.Now, from, exchange.Exchange);
            }

            return;
        }

        if (_node.Removal.NotifyIfRemoved(from) || _node.Ring.IsForeign(from, message) || _node.Removal.Ignores(from, message)
            || _node.Older.Ignores(from, message))
        {
            return;
        }

        switch (message)
        {
            case RaftFrame frame:
                if (frame.ClusterId == _node.Local.ClusterId)
                {
                    _node.Raft?.Step(_node.Now, from, frame.Message);
                }

                break;
            case ReportFrame report:
                _node.Reporter.Received(from, report.Report);
                break;
            case LeaseRequest ask:
                _node.Leases.Requested(from, ask);
                break;
            case LeaseResponse answer:
                _node.Leases.Answered(answer);
                break;
            case AgentRestartRequest ask:
                _node.Restart.Requested(from, ask);
                break;
            case ReadIndexRequest ask:
                _node.Epochs.Requested(from, ask);
                break;
            case ReadIndexResponse answer:
                _node.Epochs.Answered(answer);
                break;
            case JoinRequest ask:
                _node.Join.Requested(from, ask);
                break;
            case JoinAccepted welcome:
                _node.Join.Welcomed(welcome);
                break;
            case JoinRefused refused:
                _node.Join.Refused(refused);
                break;
            case RemovedNotice notice:
                _node.Removal.Notified(from, notice);
                break;
            case ForwardedRequest ask:
                _node.Operators.Requested(from, ask);
                break;
            case ForwardedResponse answered:
                _node.Operators.Answered(answered.CallId, answered.Answer);
                break;
            case AuditFrame audit:
                _ = _node.Audit.Propose(audit.Entry);
                break;
            case StandbyProposal standby:
                _node.Standby.Proposed(from, standby.Next);
                break;
            case LinkProposal link:
                _node.Link.Proposed(from, link.Next);
                break;
            case DrillOrder drill:
                _node.Operators.Requested(from, drill);
                break;
            case SettingsTrial ask:
                _node.Settings.Requested(from, ask);
                break;
            case SettingsTrialResult tried:
                _node.Delegated.Tried(tried);
                break;
            case RebootOrder reboot:
                _node.Reboot.Requested(from, reboot);
                break;
            case RestartOrder restart:
                _node.Delegated.Requested(from, restart);
                break;
            case CommitsMessage commits:
                _node.Transfer.Receive(from, commits);
                break;
            default:
                _node.Join.HandleFounding(from, message);
                break;
        }
    }

    /// <summary>One part may wait for what another one learns, so the rounds are repeated until nothing changes.</summary>
    private void Advance()
    {
        foreach (var part in _node.Parts)
        {
            part.BeforeRounds();
        }

        _node.NeedsAnotherRound = true;
        for (var round = 0; round < MaxRounds && _node.NeedsAnotherRound; round++)
        {
            _node.NeedsAnotherRound = false;
            foreach (var part in _node.Parts)
            {
                part.Advance();
            }
        }

        foreach (var part in _node.Parts)
        {
            part.AfterRounds();
        }
    }
}
