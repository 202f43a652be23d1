using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// R21, on a leader: runs the link's steps one at a time, and has each result logged before the next step. A new leader, or a new run of
/// its agent, first logs a revision of its own, so that no proposal of an earlier one can still be applied.
/// </summary>
internal sealed class LinkDriver(
    NodeState node, LeaseCoordinator leases, LogProposals proposals, AuditTrail audit, ProxyDrain drain) : NodePart
{
    /// <summary>The pause between regular steps. Less would give fresher progress, and more queries on the source.</summary>
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    /// <summary>A request that waits for longer is answered, well before <see cref="OperatorRequests"/> stops waiting.</summary>
    private static readonly TimeSpan LongestQueueing = TimeSpan.FromSeconds(10);

    /// <summary>When the last hold of the proxies is due. More would spare long transactions, and keep the operator waiting.</summary>
    private static readonly TimeSpan LongestDrain = TimeSpan.FromSeconds(5);

    private readonly LeaderReadiness _leader = new(node, leases);
    private readonly EffectSlot _stepping = new(node.Effects);
    private bool _stepsForRequest;
    private LinkRecord? _proposed;
    private Call? _call;
    private LinkRecord? _prepared;
    private Instant _next = Instant.Zero;
    private (long Epoch, LinkPhase Phase, Instant At, LinkProgress Result)? _progress;

    /// <summary>Null: this node does not lead, or has no recent result of this phase.</summary>
    public LinkProgress? Progress
    {
        get
        {
            if (_progress is not { } last || !_leader.Leads)
            {
                return null;
            }

            var isOfThisPhase = last.Epoch == node.CurrentEpoch && last.Phase == Link?.Phase;
            var isRecent = node.Now - last.At < TimeSpan.FromSeconds(30);
            return isOfThisPhase && isRecent ? last.Result : null;
        }
    }

    public override Instant NextDeadline => _next > node.Now ? _next : Instant.Never;

    private LinkRecord? Link => node.State.Link;

    private long Revision => Link?.Revision ?? 0;

    public void Requested(NodeId from, ForwardedRequest ask, LinkRequest request)
    {
        if (request.Action == LinkAction.Start && node.Reports.Unheard() is [_, ..] unheard)
        {
            audit.Answer(
                from,
                ask,
                OperatorRequestHandler.Refused(
                    ReasonCodes.NotHeard,
                    $"a link has to wait for members that are not heard: {string.Join(", ", unheard)}; start or remove them"));
        }
        else if (_call is not null || node.State.Switchover is not null)
        {
            audit.Answer(
                from,
                ask,
                Refused(
                    "another request about the link, or a switchover, is under way; try again"));
        }
        else
        {
            _call = new Call(from, ask, request, node.Now);
        }
    }

    /// <summary>On the controller.</summary>
    public void Proposed(NodeId from, LinkRecord next)
    {
        if (node.IsController
            && node.State.IsOpenFor(from, next.Epoch)
            && next.Revision == Revision + 1)
        {
            _ = proposals.Propose(new SetLink(next));
        }
    }

    public override void Advance() => node.RepeatRoundIf(Drive());

    /// <summary>Returns whether it has proposed something.</summary>
    private bool Drive()
    {
        if (_proposed is { } proposed
            && (Revision >= proposed.Revision || !node.State.IsOpenFor(node.Self, proposed.Epoch)))
        {
            _proposed = null;
            _next = Instant.Zero;
        }

        if (_leader.Leads && Revision > node.Local.LinkRevision)
        {
            node.KeepLocal(node.Local with { LinkRevision = Revision });
        }

        AwaitDrain();
        Settle();
        var isIdle = _proposed is null && !_stepping.IsBusy && _prepared is null;
        var hasWork = _call is not null || LinkPolicy.Next(Link) is not null;
        if (isIdle && hasWork && _leader.IsReady && !LinkPolicy.IsBehind(node.State, node.Local))
        {
            Proceed();
        }

        if (_proposed is null || node.Now < _next || node.Raft?.Leader is not { } controller)
        {
            return false;
        }

        _next = node.Now + node.Timing.Heartbeat;
        node.Send(controller, new LinkProposal(_proposed));
        return true;
    }

    private void Ended(RunLinkStep step, LinkStepResult? result, Reason? failure)
    {
        // A request that is repeated quickly must not postpone the regular step that it waits for.
        if (step.Request is null)
        {
            _next = node.Now + Every;
        }

        var changes = step.Step is LinkStep.Close or LinkStep.DrainSource or LinkStep.DrainCluster;
        if (!node.State.IsOpenFor(node.Self, step.Epoch) || (step.Link?.Revision ?? 0) != Revision)
        {
            Answer(Unknown());
        }
        else if (failure is not null && step.Request is not null)
        {
            Answer(result?.Answer ?? Refused(failure.Text));
        }
        else if (failure is not null && changes)
        {
            Undo(failure);
        }
        else
        {
            Record(step, result, failure);
        }
    }

    private void Undo(Reason failure)
    {
        if (_call is { Begun: true })
        {
            _call = _call with { Result = Refused($"{failure.Text}. Writes stay where they were") };
        }

        Propose(LinkPolicy.Undone(Link!));
        node.Mysqld.ProbeNow(); // the step may have switched read_only on
    }

    private void Record(RunLinkStep step, LinkStepResult? result, Reason? failure)
    {
        var progress = failure is { Text: var why }
            ? new LinkProgress { Problem = why, WaitsFor = [why] }
            : result?.Progress;
        Note(progress);
        if (step.Request is not null && _call is not null)
        {
            _call = _call with { Since = node.Now, Findings = result?.Answer?.Findings };
        }

        if (failure is not null || result?.Link is not { } returned)
        {
            return;
        }

        var next = LinkPolicy.After(step.Step, returned);
        if (step.Step is LinkStep.PrepareSwitch or LinkStep.PrepareBack)
        {
            // On the way back nobody can log in early, because the source's accounts are still locked.
            var target = step.Step == LinkStep.PrepareSwitch ? node.Self : default(NodeId?);
            drain.OfLink = new DrainOrder(_stepping.Id, node.Now + LongestDrain, target, Switchover: null);
            _prepared = next;
        }
        else
        {
            Propose(next);
        }
    }

    private static OperatorAnswer Refused(string why) =>
        OperatorRequestHandler.Refused(RequestCodes.Link, why);

    private static OperatorAnswer Unknown() => new(
        OperatorOutcome.Unknown,
        new Reason(
            RequestCodes.Link,
            "the step has not ended yet, and will be finished or undone; see 'mysqlha link status'"));

    private void Proceed()
    {
        if (Link is { } link && NeedsClaim(link))
        {
            var undone = LinkPolicy.Undone(link);
            var checksLoss = node.Options.Rules.CopyAgainAfterLoss;
            Propose(checksLoss ? LinkPolicy.AfterLoss(node.State, undone) : undone);
        }
        else if (_call is { Begun: false, Request: var request } && _leader.CanCommit)
        {
            _call = _call with { Begun = true };
            BeginRequest(request);
        }
        else if (node.Now >= _next && LinkPolicy.Next(Link) is { } step && MayRun(step))
        {
            Begin(step, null);
        }
    }

    private bool NeedsClaim(LinkRecord link)
    {
        var isOwn = link.Epoch == node.CurrentEpoch && link.Life == node.Local.Life;
        return link.Phase != LinkPhase.Ended && !isOwn && node.Options.Rules.ClaimLink;
    }

    private bool MayRun(LinkStep step)
    {
        var isNotOpenYet = step == LinkStep.Lead && node.Mysqld.Status!.ReadOnlyToClients;
        return (_leader.CanCommit || LinkPolicy.IsChanging(Link)) && !isNotOpenYet;
    }

    private void BeginRequest(LinkRequest request)
    {
        if (LinkPolicy.Refusal(Link, request) is { } why)
        {
            Answer(Refused(why));
        }
        else if (LinkPolicy.FirstStep(request.Action) is { } first)
        {
            Begin(first, request);
        }
        else
        {
            Propose(Link! with { Phase = LinkPhase.Copying });
        }
    }

    private void Begin(LinkStep step, LinkRequest? request)
    {
        var effect = new RunLinkStep(node.CurrentEpoch, step, Link, request);
        _stepsForRequest = request is not null;
        _stepping.Begin(effect, (result, failure) => Ended(effect, result, failure));
    }

    private void Propose(LinkRecord next)
    {
        next = next with
        {
            Revision = Revision + 1,
            Epoch = node.CurrentEpoch,
            Life = node.Local.Life,
        };
        _proposed = next with { SideSince = LinkPolicy.SideSince(Link, next) };
        _next = Instant.Zero;
    }

    private void AwaitDrain()
    {
        if (_prepared is not null && (!_leader.Leads || _prepared.Epoch != node.CurrentEpoch))
        {
            _prepared = null;
            Answer(Refused("the leader is changing; try again"));
        }
        else if (_prepared is not null
            && !(drain.IsDraining && node.Options.Rules.DrainForLink))
        {
            if (_call is not null)
            {
                _call = _call with { Since = Instant.Later(_call.Since, drain.HeldSince) };
            }

            Propose(_prepared);
            drain.OfLink = drain.OfLink! with { IsProposed = true };
            _prepared = null;
        }

        if (_prepared is null && _proposed is null)
        {
            drain.OfLink = null;
        }
    }

    private void Note(LinkProgress? progress)
    {
        if (progress is { Problem: { } problem } && problem != Progress?.Problem)
        {
            node.Out.Event(EventCodes.Link, problem);
        }

        _progress = progress is null || Link is null
            ? null
            : (node.CurrentEpoch, Link.Phase, node.Now, progress);
    }

    private void Settle()
    {
        if (_call is not { } call || (_stepping.IsBusy && _stepsForRequest) || _prepared is not null)
        {
            return;
        }

        if (!_leader.Leads || node.Now - call.Since > LongestQueueing)
        {
            Answer(
                call.Begun
                    ? Unknown()
                    : Refused(
                        "the leader is changing, lacks followers or waits for the source; try again"));
        }
        else if (call.Begun && _proposed is null && Link is { } link && TakesWrites(link))
        {
            var paused = call.Request.Action is LinkAction.Switch or LinkAction.Back
                ? FormattableString.Invariant(
                    $"; writes paused for {(node.Now - call.Since).TotalSeconds:0.00} s")
                : "";
            var done = OperatorRequestHandler.Done(RequestCodes.Link, LinkView.SummaryOf(link) + paused);
            Answer(call.Result ?? done with { Findings = call.Findings });
        }
    }

    /// <summary>One side of the link is open to clients.</summary>
    private bool TakesWrites(LinkRecord link)
    {
        var clusterIsOpen = node.Mysqld.Status is { ReadOnlyToClients: false };
        return !LinkPolicy.IsChanging(link) && (link.KeepsClusterReadOnly() || clusterIsOpen);
    }

    private void Answer(OperatorAnswer answer)
    {
        if (_call is { } call)
        {
            _call = null;
            audit.Answer(call.From, call.Ask, answer);
        }
    }

    /// <param name="Since">When it arrived, when its first step ended, or when proxies began to hold their clients.</param>
    private sealed record Call(
        NodeId From, ForwardedRequest Ask, LinkRequest Request, Instant Since)
    {
        public bool Begun { get; init; }

        public LinkFindings? Findings { get; init; }

        /// <summary>The answer to give when the change is undone.</summary>
        public OperatorAnswer? Result { get; init; }
    }
}
