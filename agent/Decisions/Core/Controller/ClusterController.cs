using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Consensus;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>
/// The controller is the node that leads Raft. It decides for the cluster, one proposal at a time; the decisions are
/// <see cref="ControllerPolicy"/>'s.
/// </summary>
internal sealed class ClusterController(NodeContext node) : NodePart
{
    private const string AgentStops = "the agent stops";
    private ControllerDecision _decision = ControllerDecision.Wait();
    private ControllerInput? _observed; // the input of _decision
    private bool _handsOver; // a requested hand-over waits for a voter to catch up
    private Instant _movedAt = Instant.Zero;

    /// <summary>0: this node is not the controller.</summary>
    public long Term { get; private set; }

    /// <summary>When this node became the controller.</summary>
    public Instant Since { get; private set; } = Instant.Zero;

    /// <summary>When an epoch was last closed, as far as this agent saw.</summary>
    public Instant ClosedAt { get; private set; } = Instant.Zero;

    public Instant OpenedAt { get; private set; } = Instant.Zero;

    /// <summary>Since when the removal of a member is stuck; null: it is not.</summary>
    public Instant? DepartureStuckSince { get; private set; }

    /// <summary>Why the controller does what it does, or what it waits for.</summary>
    public ImmutableArray<Reason> Reasons => node.IsController ? _decision.Reasons : [];

    public override Instant NextDeadline => !node.IsController ? Instant.Never : Instant.Earlier(
        Instant.Earlier(node.Leases.NextLapse, node.Operators.NextSettlement),
        Instant.Earlier(node.Observer.NextPlan, node.Switchover.ClientsTold ? Instant.Never : node.Switchover.ClientsToldAt));

    public void Applied(ClusterCommand command)
    {
        OpenedAt = command is OpenEpoch ? node.Now : OpenedAt;
        ClosedAt = command is CloseEpoch ? node.Now : ClosedAt;
    }

    /// <summary>Notices that this node became the Raft leader, or stopped being it.</summary>
    public void NoteRole()
    {
        var raft = node.Raft!;
        if (raft.LeaderIsReady && Term != raft.Term)
        {
            Term = raft.Term;
            Since = node.Now;
            node.Proposals.ForgetProposals();
            node.Leases.BecomeController();
            node.Observer.ForgetPlan();
            node.Observer.ForgetCutOff();
            ForgetRequests();
            node.Out.Event(EventCodes.Controller, $"this node is the controller (term {raft.Term})");
        }
        else if (raft.Role != RaftRole.Leader && Term != 0)
        {
            Term = 0;
            _handsOver = false;
            _decision = ControllerDecision.Wait();
            _observed = null;
            ForgetRequests();
        }
    }

    /// <summary>The agent stops, so it hands Raft's leadership over, and nobody has to wait for an election.</summary>
    public void Resign() => _handsOver = !HandOver(AgentStops);

    public override void Advance() => node.RepeatRoundIf(Control());

    /// <summary>Decides, and makes at most one proposal. Returns true if it made one.</summary>
    private bool Control()
    {
        if (!node.IsController || node.Proposals.ProposalUnderWay)
        {
            return false;
        }

        if (_handsOver && HandOver(AgentStops))
        {
            _handsOver = false;
            return true;
        }

        node.Operators.Settle();
        node.Delegated.Settle();
        node.Observer.WatchPlan();
        node.Observer.WatchLeader();
        Decide();
        WatchDeparture();
        var command = _decision.Proposal ?? (_decision.Change is null ? Housekeeping() : null);
        return command is not null ? node.Proposals.Propose(command)
            : _decision.Change is { } change ? node.Proposals.ProposeVoters(change)
            : _decision.HandOver is { } why && node.Now - _movedAt > node.Timing.Lease ? HandOver(why.Text)
            : MoveAwayFromLeader();
    }

    /// <summary>
    /// Decides again only if the observations changed, because most steps change nothing. A decision to wait does not depend on the wall
    /// clock.
    /// </summary>
    private void Decide()
    {
        var observed = node.Observer.Observe(wallClock: 0);
        var waits = _decision is { Proposal: null, Change: null, HandOver: null };
        if (!waits || observed != _observed)
        {
            _decision = ControllerPolicy.Decide(observed with { WallClock = node.WallClock });
            _observed = observed;
        }
    }

    /// <summary>Commands that can wait until nothing else has to be decided.</summary>
    private ClusterCommand? Housekeeping() =>
        node.Restart.EndIfOver() ?? node.Changes.PhasesToNote() ?? MovedMember() ?? OperatorPreferences.Retagged(_observed!)
        ?? node.Rolling.Next()
        ?? (node.State.Upgrade is { } upgrade && upgrade.IsOpen()
            ? UpgradePolicy.Decide(_observed! with { WallClock = node.WallClock }, upgrade).Propose
            : null);

    private void ForgetRequests()
    {
        node.Operators.Clear();
        node.Delegated.Clear();
    }

    private void WatchDeparture()
    {
        var stuck = _decision.Reasons.Any(r => r.Is(RequestCodes.LeavingWaits, RequestCodes.VotersWait)) && node.State.Leaving is not null;
        DepartureStuckSince = stuck ? DepartureStuckSince ?? node.Now : null;
    }

    /// <summary>Updates a member whose address or name in gossip differs from the replicated state.</summary>
    private SetMember? MovedMember()
    {
        foreach (var (id, known) in node.State.Members)
        {
            if (node.Gossip.Find(id) is { Status: MemberStatus.Alive } said
                && (known.Address != said.Address || known.Name != said.Facts.Name))
            {
                return new SetMember(known with { Name = said.Facts.Name, Address = said.Address });
            }
        }

        return null;
    }

    /// <summary>
    /// Moves the controller away from the MySQL leader's node. If both are lost together, the next controller has to wait for a whole lease
    /// before the old leader's lease counts as expired. On separate nodes, neither loss delays the other. The next
    /// controller would not know an open request.
    /// </summary>
    private bool MoveAwayFromLeader() =>
        node.State.Current is { Closed: false, Established: true } current && current.Leader == node.Self
        && node.Now - _movedAt >= node.Timing.Lease * 5
        && !(node.Operators.HasOpenRequests && node.Options.Rules.AnswerBeforeMoving)
        && HandOver("the controller moves away from the leader's node");

    /// <summary>Transfers Raft's leadership to a voter that is up to date. False: there is none now, or this node does not lead.</summary>
    private bool HandOver(string why)
    {
        if (node.Raft is not { Role: RaftRole.Leader } raft)
        {
            return false;
        }

        var target = raft.Configuration.Voters
            .Where(v => v != node.Self && v != node.State.Current?.Leader && v != node.State.Leaving?.Node
                && raft.MatchIndex(v) == raft.LastIndex
                && raft.LastHeard(v) is { } heard && node.Now - heard < node.Timing.Heartbeat * 2)
            .Select(v => (NodeId?)v).FirstOrDefault();
        if (target is not { } to || !raft.TransferLeadership(node.Now, to))
        {
            return false;
        }

        _movedAt = node.Now;
        node.Out.Event(EventCodes.ControllerMoves, $"{why}; {node.NameOf(to)} will become the controller");
        return true;
    }
}
