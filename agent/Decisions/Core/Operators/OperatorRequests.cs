using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>Operators' requests. Any node accepts a request, forwards it to the node that has to act, and returns the answer.</summary>
internal sealed class OperatorRequests(NodeContext node) : NodePart
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(35);
    private readonly OperatorRequestHandler _handler = new(node.Options.Rules);
    private readonly Dictionary<long, Call> _calls = []; // received here, not answered yet

    /// <summary>On the controller: the failover that an operator requested; null: none.</summary>
    public (long Epoch, string Reason, NodeId? Preferred, NodeId? LossAccepted)? Failover => _handler.Failover;

    /// <summary>On the controller: nodes that are being added and are not members yet.</summary>
    public IEnumerable<AddRequest> Invitations => _handler.Invitations;

    /// <summary>On the controller: when an answer is due at the latest.</summary>
    public Instant NextSettlement => _handler.NextDeadline;

    public bool HasOpenRequests => NextSettlement != Instant.Never;

    public override Instant NextDeadline => _calls.Count == 0 ? Instant.Never : new Instant(_calls.Values.Min(c => c.Deadline.Micros));

    /// <summary>The epoch in which a drill last killed this node's mysqld; 0: never.</summary>
    public long DrilledEpoch { get; private set; }

    /// <summary>The leader has applied everything that is applied here, and has not released its epoch: it continues to lead.</summary>
    private bool LeaderContinues => node.State.Current is { Closed: false } open && node.Reports.Of(open.Leader) is { } known
        && known.AppliedIndex >= node.AppliedIndex && known.Released < open.Number;

    public override void BeforeRounds()
    {
        while (node.Busy.TakeDue() is var (from, ask))
        {
            Requested(from, ask, mayWait: false);
        }
    }

    /// <summary>An operator's request arrived at this node.</summary>
    public void Called(OperatorCalled call)
    {
        var ask = new ForwardedRequest(call.CallId, call.Request, call.Caller);
        if (call.Refused is { } why)
        {
            var refused = new OperatorAnswer(OperatorOutcome.Refused, why);
            node.Audit.Send(node.Self, ask, refused);
            node.Out.Reply(call.CallId, refused);
            return;
        }

        if (call.Request is ServerRequest server)
        {
            if (node.Server.DestinationOf(call.CallId, server) is { } member)
            {
                Forward(member, ask);
            }

            return;
        }

        var destination = call.Request is ReinitRequest reinit ? node.IsMember(reinit.Node) ? reinit.Node : null : node.Raft?.Leader;
        if (destination is not { } to || node.AddressOf(to) is null)
        {
            node.Out.Reply(call.CallId, OperatorRequestHandler.Refused(RequestCodes.NoController, call.Request is ReinitRequest
                ? "no such member; 'mysqlha status' lists the members"
                : "this node reaches no majority of the voters, so nothing can be decided; try again or ask another node"));
            return;
        }

        if (NeedsReport(call.Request) && node.Reports.Of(to) is null)
        {
            var unheard = OperatorRequestHandler.Refused(ReasonCodes.NotHeard, $"{node.NameOf(to)} is not heard; see 'mysqlha status'");
            node.Audit.Send(node.Self, ask, unheard);
            node.Out.Reply(call.CallId, unheard);
            return;
        }

        Forward(to, ask, OperatorRequestHandler.WaitOf(call.Request));
    }

    /// <summary>The caller of such a request would wait long for a node that does not answer.</summary>
    private static bool NeedsReport(OperatorRequest request) => request is RebootRequest
        || (request is RestartRequest or RollingRequest or ReinitRequest && ClientGrace.Of(request) != ClientGrace.None);

    /// <summary>Forwards a request to the node that has to act.</summary>
    private void Forward(NodeId to, ForwardedRequest ask, TimeSpan longer = default)
    {
        _calls[ask.CallId] = new Call(node.Now + AnswerTimeout + longer, ask.Request, node.Raft?.Term, node.State.Current?.Number ?? 0);
        node.Send(to, ask);
    }

    /// <summary>A request was forwarded to this node, perhaps by itself.</summary>
    /// <param name="mayWait">False: it has waited for clients already.</param>
    public void Requested(NodeId from, ForwardedRequest ask, bool mayWait = true)
    {
        if (ask.Request is ReinitRequest)
        {
            var refused = ReinitRefusal();
            if (refused is null && mayWait && node.Busy.Delays(from, ask, node.Self))
            {
                return;
            }

            var done = refused ?? Reinit(ClientGrace.Of(ask.Request));
            node.Audit.Send(from, ask, done);
            node.Send(from, new ForwardedResponse(ask.CallId, done));
        }
        else if (ask.Request is ServerRequest server)
        {
            node.Server.Requested(from, ask, server);
        }
        else if (!node.IsController)
        {
            node.Send(from, new ForwardedResponse(
                ask.CallId, OperatorRequestHandler.Refused(RequestCodes.NotController, "the controller just changed; try again")));
        }
        else if (ask.Request is ConfigRequest or RestartRequest)
        {
            node.Delegated.Requested(from, ask, mayWait);
        }
        else
        {
            Handle(from, ask);
        }
    }

    /// <summary>Kills mysqld for a drill, once: a late message finds another epoch, or a mysqld that does not lead.</summary>
    public void Requested(NodeId from, DrillOrder drill)
    {
        if (node.Raft?.Leader == from && node.State.IsOpenFor(node.Self, drill.Epoch)
            && node.Mysqld.Role == MysqldRole.Leading && node.Mysqld.RoleEpoch == drill.Epoch)
        {
            DrilledEpoch = drill.Epoch;
            _ = node.Steps.Kill(new Reason(RequestCodes.Drill, "an operator asked for a drill"));
        }
    }

    public void Answered(long callId, OperatorAnswer answer)
    {
        if (_calls.Remove(callId))
        {
            node.Out.Reply(callId, answer);
        }
    }

    /// <summary>On the controller: answers the requests that are done.</summary>
    public void Settle()
    {
        node.Greeter.Invite();
        foreach (var (origin, callId, answer, entry) in _handler.Settle(node.Now, node.State, LeaderContinues, node.Greeter.Outcome))
        {
            node.Send(origin, new ForwardedResponse(callId, answer));
            if (entry is not null && node.Audit.IsKept(entry))
            {
                node.Audit.ProposeAnswer(entry, answer);
            }
        }
    }

    /// <summary>Answers requests that arrived at this node.</summary>
    public override void AfterRounds()
    {
        if (_calls.Count == 0)
        {
            return;
        }

        // After a change of controller, this node can still tell from its applied state that a request is done.
        foreach (var (callId, call) in _calls.ToList())
        {
            if (ByState(call) is { } done)
            {
                Answered(callId, done);
            }
        }

        foreach (var (callId, _) in _calls.Where(c => node.Now >= c.Value.Deadline).ToList())
        {
            Answered(callId, new OperatorAnswer(
                OperatorOutcome.Unknown, new Reason(RequestCodes.TimedOut, "no answer from the controller; see 'mysqlha status'")));
        }
    }

    /// <summary>This node became the controller, or is no longer the controller.</summary>
    public void Clear() => _handler.Clear();

    private OperatorAnswer? ByState(Call call) => call.Request switch
    {
        RemoveRequest { Node: var removed } when removed == node.Self && node.Local.RemovedBecause.Length > 0 =>
            OperatorRequestHandler.Done(ReasonCodes.Removed, "this node is no longer a member; its data is left alone"),
        VotersRequest or RemoveRequest or VotingRequest => AnswersByState.DoneBy(call.Request, node.State),
        SwitchoverRequest or StepDownRequest when node.Raft?.Term != call.Term && node.Options.Rules.AnswerFromState =>
            AnswersByState.NextLeader(call.Request, call.Epoch, node.State),
        _ => null,
    };

    private void Handle(NodeId from, ForwardedRequest ask)
    {
        var entry = node.Audit.EntryOf(from, ask);
        var (answer, command) = _handler.Handle(node.Now, from, ask.CallId, ask.Request, node.Observer.Observe(), entry);
        if (answer is not null)
        {
            _ = entry is null || node.Audit.Propose(entry.With(answer));
        }
        else if (!node.Audit.Propose(entry) || (command is not null && !node.Proposals.Propose(command)))
        {
            answer = OperatorRequestHandler.Refused(RequestCodes.NotController, "the controller is changing; try again");
        }

        if (answer is not null)
        {
            node.Send(from, new ForwardedResponse(ask.CallId, answer));
        }
        else if (ask.Request is DrillRequest)
        {
            var open = node.State.Current!;
            node.Out.Event(
                EventCodes.Drill, $"an operator asked for a drill: {node.NameOf(open.Leader)} will kill its mysqld", open.Leader,
                open.Number);
            node.Send(open.Leader, new DrillOrder(open.Number));
        }
    }

    private OperatorAnswer? ReinitRefusal()
    {
        if (node.State.Current is not { Closed: false } current)
        {
            return OperatorRequestHandler.Refused(ReasonCodes.NoLeader, "there is no leader, and a clone needs one; try again later");
        }

        if (current.Leader == node.Self)
        {
            return OperatorRequestHandler.Refused(ReasonCodes.Leads, "this node leads; switch over first");
        }

        var against = ClonePolicy.AgainstReinit(node.Reconciler.Observe());
        return against.IsEmpty ? null : OperatorRequestHandler.Refused([.. against.Select(a => new Reason(ReasonCodes.NotCloneable, a))]);
    }

    private OperatorAnswer Reinit(ClientGrace grace)
    {
        var atWork = node.Busy.AtWork;
        if (grace.AgainstRestart(atWork) is { IsEmpty: false } against)
        {
            return OperatorRequestHandler.Refused(against);
        }

        node.KeepLocal(node.Local with { ReinitAsked = true });
        node.ReportSoon();
        return OperatorRequestHandler.Done(
            ReasonCodes.Reinit,
            "the node's data will be cloned again from another member" + (atWork is null ? "" : $". That ends {atWork}"));
    }

    /// <param name="Term">That of the controller which got the request.</param>
    /// <param name="Epoch">The current one when the request arrived.</param>
    private sealed record Call(Instant Deadline, OperatorRequest Request, long? Term, long Epoch);
}
