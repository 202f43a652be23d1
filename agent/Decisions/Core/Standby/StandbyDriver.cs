using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>R25, on a leader: carries out the moves of <see cref="StandbyPolicy"/>, and has each record logged before the next.</summary>
internal sealed class StandbyDriver(
    NodeState node, LeaseCoordinator leases, LogProposals proposals, AuditTrail audit, PrimaryTermTracker terms) : NodePart
{
    /// <summary>The pause before a routine step, and after a failed one. It trades the standby's lag for requests to the backups.</summary>
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(0.5);

    /// <summary>Shorter than the wait of <see cref="OperatorRequests"/> for an answer, so the operator gets that of this driver.</summary>
    private static readonly TimeSpan LongestCall = TimeSpan.FromSeconds(25);

    private readonly LeaderReadiness _leader = new(node, leases);
    private readonly EffectSlot _stepping = new(node.Effects);
    private (NodeId From, ForwardedRequest Ask, Instant Since)? _caller;
    private StandbyCall? _call;
    private OperatorAnswer? _answer;
    private StandbyRecord? _proposed;
    private Instant _next = Instant.Zero;
    private bool _hasFailed;
    private (long Epoch, StandbyPhase Phase, StandbyProgress Result)? _progress;

    /// <summary>Null: this node does not lead, or has no result of this phase.</summary>
    public StandbyProgress? Progress
    {
        get
        {
            if (node.State.Standby is not { } record || !_leader.Leads)
            {
                return null;
            }

            var isCurrent = _progress?.Epoch == node.CurrentEpoch && _progress?.Phase == record.Phase;
            var last = isCurrent ? _progress?.Result : null;
            var hasNoBackups = node.Options.BackupsConfigured == false;
            var cause = hasNoBackups ? "its agent.yaml has no 'backup'; add it again" : terms.Failure;
            var cutOff = $"the leader cannot read which cluster is the primary: {cause}";
            return terms.KeepsFailing || hasNoBackups ? (last ?? new StandbyProgress()) with { Problem = cutOff } : last;
        }
    }

    /// <summary>Why this cluster has no record although it should; null: nothing is wrong.</summary>
    public string? Unrecorded
    {
        get
        {
            if (node.State is not { Standby: null, Current: not null })
            {
                return null;
            }

            if (node.Options.StandbyOf is not null)
            {
                return "'standby-of' has no effect, because this cluster was created without it; remove it, or create a new cluster";
            }

            return terms.Seen?.Number > 0 && _leader.Leads && node.Reports.Unheard() is [_, ..] unheard
                ? $"a standby waits for members that are not heard: {string.Join(", ", unheard)}; start or remove them"
                : null;
        }
    }

    public bool HasRequest => _caller is not null;

    public override Instant NextDeadline => _next > node.Now ? _next : Instant.Never;

    private long Revision => node.State.Standby?.Revision ?? 0;

    /// <summary>The first record waits for every member: one that is not heard may have an agent that ignores it.</summary>
    private bool IsInUse => node.State.Standby is not null || (terms.Seen?.Number > 0 && node.Reports.Unheard() is []);

    public void Requested(NodeId from, ForwardedRequest ask, StandbyRequest request)
    {
        if (node.State.Standby is { } record && _caller is null)
        {
            _caller = (from, ask, node.Now);
            _call = new StandbyCall(request, record.Turn.Generation);
            _next = Instant.Zero;
            return;
        }

        var why = _caller is null
            ? "this cluster neither is a standby nor has one; create one with 'standby-of'"
            : $"another request is under way ({_caller.Value.Ask.Request}); wait for its end";
        audit.Answer(from, ask, OperatorRequestHandler.Refused(RequestCodes.Standby, why));
    }

    /// <summary>On the controller.</summary>
    public void Proposed(NodeId from, StandbyRecord next)
    {
        if (node.IsController && node.State.IsOpenFor(from, next.Epoch) && next.Revision == Revision + 1)
        {
            _ = proposals.Propose(new SetStandby(next));
        }
    }

    public override void Advance() => node.RepeatRoundIf(Drive());

    /// <summary>Returns whether it has proposed something.</summary>
    private bool Drive()
    {
        if (_proposed is { } proposed && (Revision >= proposed.Revision || !node.State.IsOpenFor(node.Self, proposed.Epoch)))
        {
            _proposed = null;
            _next = Instant.Zero;
        }

        Remember();
        var isIdle = _proposed is null && !_stepping.IsBusy && !(_hasFailed && node.Now < _next);
        if (isIdle && _leader.IsReady && IsInUse && !StandbyGate.IsBehind(node.State, node.Local))
        {
            var input = Observe();
            Make(StandbyPolicy.Next(input), input);
        }

        Answer();
        if (_proposed is null || node.Now < _next || node.Raft?.Leader is not { } controller)
        {
            return false;
        }

        _next = node.Now + node.Timing.Heartbeat;
        node.Send(controller, new StandbyProposal(_proposed));
        return true;
    }

    private void Ended(RunStandbyStep effect, StandbyInput input, StandbyResult result)
    {
        _next = node.Now + Every;
        _hasFailed = result.Problem is not null;
        if (result.Turn is { } turn)
        {
            terms.Saw(turn);
        }

        if (effect.Step == StandbyStep.Close)
        {
            node.Mysqld.ProbeNow();
        }

        // The operator may have been told already that the request has failed.
        var hasLostCall = input.Call is not null && !ReferenceEquals(input.Call.Request, _call?.Request);
        if (_leader.Leads && effect.Epoch == node.CurrentEpoch && input.Record.Revision == Revision && !hasLostCall)
        {
            Note(result, input.Record.Phase);
            Make(StandbyPolicy.After(input, effect.Step, result), input);
        }
    }

    private void Remember()
    {
        if (node.State.Standby is not { } record || record.Revision <= node.Local.StandbyRevision)
        {
            return;
        }

        if (_leader.Leads || record.Login != node.Local.Login)
        {
            node.KeepLocal(node.Local with { StandbyRevision = record.Revision, Login = record.Login });
        }
    }

    private StandbyInput Observe()
    {
        var record = StandbyGate.RecordOf(node.State);
        return new StandbyInput(node.State, record, terms.Seen ?? PrimaryTerm.First(record.Root))
        {
            SeenFor = terms.Seen is null ? TimeSpan.Zero : node.Now - terms.SeenSince,
            ReachesBackups = terms is { Seen: not null, Failure: null },
            OwnsRecord = record.Epoch == node.CurrentEpoch && record.Life == node.Local.Life,
            Executed = node.Mysqld.Status!.Executed,
            HasBaseCopy = _call is not null && HasBaseCopy(),
            WallClock = DateTimeOffset.FromUnixTimeMilliseconds(node.WallClock),
            Call = _call,
            Rules = node.Options.StandbyRules,
        };
    }

    /// <summary>After a new copy of the primary's data, the cluster's own archive has a gap until its next base copy.</summary>
    private bool HasBaseCopy()
    {
        var hasGap = node.Reports.Fresh.Values.Any(report => report.Problems.Any(problem => problem.Is(ReasonCodes.BackupGap)));
        return !hasGap && node.Reports.All.Values.Any(r => r.Report.SeenOfBackups?.Copied is not null);
    }

    private void Make(StandbyMove move, StandbyInput input)
    {
        if (input.Call is not null)
        {
            _answer = move.Answer;
            _call = move.Answer is null ? move.Call ?? _call : null;
            input = input with { Call = _call };
        }

        if (move.Record is { } record)
        {
            _proposed = record with { Revision = Revision + 1, Epoch = node.CurrentEpoch, Life = node.Local.Life };
            _next = Instant.Zero;
        }
        else if (move.Step is { } step && MayRun(step) && (!move.IsRoutine || node.Now >= _next))
        {
            var effect = new RunStandbyStep(node.CurrentEpoch, step, input.Record, move.Turn ?? input.Newest);
            _stepping.Begin(effect, (result, failure) => Ended(effect, input, result ?? new StandbyResult { Problem = failure?.Text }));
        }
    }

    private bool MayRun(StandbyStep step) =>
        _leader.CanCommit || step is StandbyStep.Append or StandbyStep.Watch or StandbyStep.Close;

    private void Note(StandbyResult result, StandbyPhase phase)
    {
        var progress = result.Progress ?? (Progress ?? new StandbyProgress()) with { Problem = result.Problem };
        _progress = (node.CurrentEpoch, phase, progress);
    }

    /// <summary>A promotion is confirmed only when clients can write.</summary>
    private void Answer()
    {
        if (_caller is not var (from, ask, since))
        {
            return;
        }

        var isOpening = _answer is { Outcome: OperatorOutcome.Done, Promotion: not null }
            && node.Mysqld.Status is not { ReadOnlyToClients: false };
        var isOver = !_leader.Leads || node.Now - since > LongestCall;
        if (isOver || (_answer is not null && !isOpening))
        {
            var why = new Reason(
                RequestCodes.Standby, "the leader is changing, lacks followers or waits for the backups; see 'mysqlha standby status'");
            var answer = _answer is not null && !isOpening ? _answer : new OperatorAnswer(OperatorOutcome.Unknown, why);
            _caller = null;
            _call = null;
            _answer = null;
            audit.Answer(from, ask, answer);
        }
    }
}
