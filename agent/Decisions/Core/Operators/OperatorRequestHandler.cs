using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// The controller's side of operator requests: refuses with all reasons, or starts the change and answers when it is over.
/// </summary>
internal sealed class OperatorRequestHandler(NodeRules rules)
{
    /// <summary>After this time, a request that is still under way is answered as unknown.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>How long a greeted agent may take to answer. It answers at once, but a packet or two may be lost.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(8);
    private readonly List<Call> _open = [];

    /// <summary>
    /// A requested failover, with its reason and the node that may lead without proof. Kept until the next epoch is open, or until
    /// the request is answered.
    /// </summary>
    public (long Epoch, string Reason, NodeId? Preferred, NodeId? LossAccepted)? Failover { get; private set; }

    /// <summary>Handles a request: returns an answer, or the command to propose (null: none), and then the answer follows later.</summary>
    public (OperatorAnswer? AtOnce, ClusterCommand? Command) Handle(
        Instant now, NodeId origin, long callId, OperatorRequest request, ControllerInput input, AuditEntry? entry)
    {
        var epoch = input.State.Current?.Number ?? 0;
        if (request.SeenEpoch != 0 && request.SeenEpoch != epoch && rules.CheckSeenEpoch)
        {
            return (Refused(RequestCodes.OtherEpoch, $"the request names epoch {request.SeenEpoch}, but the current one is {epoch}"), null);
        }

        if (SingleVoterRules.Against(input, request) is { } alone)
        {
            return (Refused([alone]), null);
        }

        ClusterCommand? command = null;
        OperatorAnswer? whenDone = null;
        switch (request)
        {
            case PlanSwitchoverRequest planRequest:
                (whenDone, command) = HandlePlan(planRequest, input);
                break;
            case CancelSwitchoverRequest:
                (whenDone, command) = HandleCancel(input);
                break;
            case DrillRequest drill:
                var against = DrillPolicy.Refusals(input);
                if (!against.IsEmpty || drill.DryRun)
                {
                    return (against.IsEmpty ? DrillPolicy.WhatWouldHappen(input) : Refused(against), null);
                }

                break;
            case SwitchoverRequest or StepDownRequest or SwitchoverCheckRequest:
                var target = request switch
                {
                    SwitchoverRequest switchover => switchover.To,
                    SwitchoverCheckRequest check => check.To,
                    _ => null,
                };
                var refusals = ControllerPolicy.SwitchoverRefusals(input, target);
                if (!refusals.IsEmpty)
                {
                    return (Refused(refusals), null);
                }

                var leading = input.Reports.GetValueOrDefault(input.State.Current!.Leader);
                var clients = leading?.Clients ?? [];
                if (request is SwitchoverCheckRequest && clients.Any(c => c.KeepsWritable))
                {
                    return (Refused(
                        RequestCodes.ClientsInTheWay, $"clients of the leader are busy: {BlockingSessions.Named(clients)}. A switchover"
                        + $" waits for them for {BlockingSessions.StatementTimeout.TotalSeconds:0} s and is then dropped;"
                        + " --grace gives them longer, --force ends them"), null);
                }

                if (request is SwitchoverCheckRequest)
                {
                    var able = ControllerPolicy.SwitchoverTargets(input).Where(n => target is null || n == target);
                    var names = string.Join(" or ", able.Select(n => Name(input.State, n)));
                    var verdict = leading?.Pinned is null ? "nothing is in the way" : "possible, but clients would get errors";
                    return (Done(RequestCodes.CanSwitchOver, $"{verdict}: {names} would lead epoch {epoch + 1}. Nothing was changed"
                        + BlockingSessions.DescribeImpact(clients) + (leading?.Pinned is { } pinned ? $". {pinned}" : "")), null);
                }

                var cause = request is StepDownRequest ? "an operator asked the leader to step down" : "an operator asked for a switchover";
                var start = ControllerPolicy.SwitchoverTo(input, input.State.Current!, target, cause);
                command = start with { Clients = ClientGrace.Of(request) };
                break;
            case PauseRequest pause:
                command = new SetPaused(pause.Paused);
                break;
            case MaintenanceRequest { ForMilliseconds: null } over:
                if (!input.State.Maintenance.TryGetValue(over.Node, out var ending))
                {
                    return (Refused(RequestCodes.NotInMaintenance, $"{Name(input.State, over.Node)} is not in maintenance"), null);
                }

                command = new EndMaintenance(over.Node, ending.Until, "an operator ended it");
                break;
            case MaintenanceRequest { ForMilliseconds: { } time } begin:
                var wrong = OperatorPreferences.Refusals(input, begin.Node, time);
                if (!wrong.IsEmpty)
                {
                    return (Refused(wrong), null);
                }

                command = new BeginMaintenance(
                    begin.Node, new Maintenance(input.WallClock, input.WallClock + time, begin.Reason ?? ""));
                break;
            case FailoverRequest failover when FailoverRequests.Refusal(input, failover) is { } refusal:
                return (Refused([refusal]), null);
            case FailoverRequest failover:
                Failover = (epoch, "an operator asked for a failover", failover.To, failover.AcceptDataLoss ? failover.To : null);
                break;
            case VotersRequest { Count: not (3 or 5 or 7) } voters:
                return (Refused(RequestCodes.BadCount, $"a cluster cannot have {voters.Count} voters; choose 3, 5 or 7"), null);
            case VotersRequest voters:
                command = new SetVotersTarget(voters.Count);
                break;
            case RemoveRequest remove:
                var needed = ControllerPolicy.RemoveRefusals(input, remove.Node);
                if (!needed.IsEmpty)
                {
                    return (Refused(needed), null);
                }

                if (remove.DryRun)
                {
                    var first = input.State.Current?.Leader != remove.Node ? ""
                        : "; it leads, and another node takes over first"
                            + (input.Reports.GetValueOrDefault(remove.Node)?.Clients.RemoveAll(c => c.IsPrepared())
                                is { IsEmpty: false } busy
                            ? $" and waits for clients: {BlockingSessions.Named(busy)}" : "");
                    return (Done(ReasonCodes.CanRemove, $"nothing is in the way: {Name(input.State, remove.Node)} would be removed{first}."
                        + " Nothing was changed"), null);
                }

                command = new StartLeaving(new Departure(remove.Node, Stays: false, "an operator removed it"));
                break;
            case AddRequest add:
                var unwelcome = VotePreferences.AddRefusals(input, add);
                if (!unwelcome.IsEmpty)
                {
                    return (Refused(unwelcome), null);
                }

                break;
            case VotingRequest vote:
                var impossible = VotePreferences.Refusals(input, vote.Node, vote.Votes);
                if (!impossible.IsEmpty)
                {
                    return (Refused(impossible), null);
                }

                command = new SetMember(input.State.Members[vote.Node] with { Votes = vote.Votes });
                break;
            case RollingRequest or RebootRequest or StopRollingRequest:
                (whenDone, command) = RollingRequests.Handle(request, input, origin, callId, entry);
                break;
            case UpgradeRequest upgrade:
                (whenDone, command) = UpgradeRequests.Handle(upgrade, input);
                break;
            default:
                return (Refused(RequestCodes.UnknownVerb, $"the controller does not know the request {request.GetType().Name}"), null);
        }

        if (whenDone is not null && command is null)
        {
            return (whenDone, null);
        }

        var deadline = now + Timeout + WaitOf(request);
        _open.Add(new Call(origin, callId, request, epoch, deadline) { Command = command, WhenDone = whenDone, Entry = entry });
        return (null, command);
    }

    /// <summary>How much longer the request may take because of clients.</summary>
    public static TimeSpan WaitOf(OperatorRequest request) => IInterruptsClients.DelayOf(request)
        + (request is SwitchoverRequest { Force: true } or StepDownRequest { Force: true } ? TimeSpan.FromSeconds(60) : TimeSpan.Zero);

    private static (OperatorAnswer Answer, PlanSwitchover? Command) HandlePlan(PlanSwitchoverRequest request, ControllerInput input)
    {
        var furthest = (long)PlanPolicy.Furthest.TotalMilliseconds;
        var at = request.At?.ToUnixTimeMilliseconds()
            ?? (input.WallClock + Math.Clamp(request.InMilliseconds ?? 0, 0, furthest + 1));
        var refusals = PlanPolicy.Refusals(input, request.To, at);
        var now = refusals.Any(r => r.Is(ReasonCodes.NoLeader)) ? [] : ControllerPolicy.SwitchoverRefusals(input, request.To);
        if (!refusals.IsEmpty || (request.DryRun && !now.IsEmpty))
        {
            return (Refused(request.DryRun ? [.. refusals.Concat(now).DistinctBy(r => r.Code)] : refusals), null);
        }

        var plan = new PlannedSwitchover(input.State.Current!.Leader, request.To, at, input.WallClock);
        var what = PlanPolicy.Describe(input.State, plan);
        if (request.DryRun)
        {
            return (Done(RequestCodes.CanBePlanned, $"nothing is in the way of {what} now. Nothing was changed"), null);
        }

        var hint = now.IsEmpty ? "" : $". At this time it could not begin: {string.Join("; ", now.Select(r => r.Text))}";
        return (Done(RequestCodes.Planned, $"{what} is planned{hint}"), new PlanSwitchover(plan));
    }

    private static (OperatorAnswer Answer, ClusterCommand? Command) HandleCancel(ControllerInput input)
    {
        const string Why = "an operator cancelled it";
        var current = input.State.Current;
        if (input.State.Switchover is { } begun && begun.Epoch == current?.Number)
        {
            if (current.Closed || input.Reports.GetValueOrDefault(current.Leader)?.Released >= current.Number)
            {
                return (TooLate(), null);
            }

            return begun.Target == current.Leader
                ? (Refused(RequestCodes.ChangeOfMembers,
                    "the cluster only changes which followers' acknowledgements count; the leader stays"), null)
                : (Done(RequestCodes.Cancelled, $"the switchover is cancelled; {Name(input.State, current.Leader)} remains leader"),
                    new DropSwitchover(begun.Epoch, Why) { When = input.WallClock, Cancelled = true });
        }

        if (input.State.HandingOver() is not null)
        {
            return (TooLate(), null);
        }

        return input.State.Plan is { } plan
            ? (Done(RequestCodes.Cancelled, $"{PlanPolicy.Describe(input.State, plan)} is cancelled"),
                new DropPlan(plan, Why, input.WallClock) { Cancelled = true })
            : (Refused(RequestCodes.NothingToCancel, "no switchover is planned or under way"), null);
    }

    private static OperatorAnswer TooLate() =>
        Refused(RequestCodes.TooLate, "too late: the leader has already handed over; 'mysqlha status' shows who leads next");

    /// <summary>Nodes that are being added and are not members yet.</summary>
    public IEnumerable<AddRequest> Invitations => _open.Select(c => c.Request).OfType<AddRequest>();

    /// <summary>Returns the answers that are now due.</summary>
    /// <param name="leaderLeadsOn">The leader has applied the same state and has not released its epoch.</param>
    /// <param name="invited">Returns why the addition of a node failed, given how long it has been under way; null: it has not.</param>
    public ImmutableArray<(NodeId Origin, long CallId, OperatorAnswer Answer, AuditEntry? Entry)> Settle(
        Instant now, ClusterState state, bool leaderLeadsOn, Func<AddRequest, TimeSpan, OperatorAnswer?> invited)
    {
        if (Failover is null && _open.Count == 0)
        {
            return [];
        }

        var due = ImmutableArray.CreateBuilder<(NodeId, long, OperatorAnswer, AuditEntry?)>();
        foreach (var call in _open.ToList())
        {
            // Until the command is applied, a switchover in the state is an earlier one.
            call.Begun |=
                call.Request is RemoveRequest { Node: var node } ? state.Leaving?.Node == node : state.Switchover?.Epoch == call.Epoch;
            var answer = Outcome(call, state, leaderLeadsOn)
                ?? (call.Request is AddRequest add ? invited(add, now - (call.Deadline - Timeout)) : null)
                ?? (now < call.Deadline ? null
                    : new OperatorAnswer(OperatorOutcome.Unknown, new Reason(RequestCodes.TimedOut, call.Request is FailoverRequest
                    ? "no new leader takes writes after 30 s, and the request has expired; see 'mysqlha status'"
                    : "still in progress after 30 s; see 'mysqlha status'")));
            if (answer is not null)
            {
                _ = _open.Remove(call);
                // The audit trail records how a rolling restart ended, not that it began.
                var started = call.Request is RollingRequest or RebootRequest && answer.Outcome == OperatorOutcome.Done;
                due.Add((call.Origin, call.CallId, answer, started ? null : call.Entry));
            }
        }

        if (!_open.Exists(c => c.Request is FailoverRequest) || (state.Current is { Closed: false } open && open.Number > Failover?.Epoch))
        {
            Failover = null;
        }

        return due.ToImmutable();
    }

    /// <summary>This node is no longer the controller. A forwarding node sees the result in the state, or resends its request.</summary>
    public void Clear()
    {
        _open.Clear();
        Failover = null;
    }

    public Instant NextDeadline => _open.Count == 0 ? Instant.Never : _open.Min(c => c.Deadline);

    public static OperatorAnswer Refused(ReasonCode code, string text) => new(OperatorOutcome.Refused, new Reason(code, text));

    internal static OperatorAnswer Refused(params ImmutableArray<Reason> reasons) => new(OperatorOutcome.Refused, Reason.Joined(reasons));

    internal static OperatorAnswer Done(ReasonCode code, string text) => new(OperatorOutcome.Done, new Reason(code, text));

    internal static string Name(ClusterState state, NodeId node) => state.Members.GetValueOrDefault(node)?.Name ?? node.Short;

    private static OperatorAnswer? Outcome(Call call, ClusterState state, bool leaderLeadsOn)
    {
        var request = call.Request;
        var epoch = call.Epoch;
        var current = state.Current;
        switch (request)
        {
            case PauseRequest pause when state.Paused == pause.Paused:
                return pause.Paused
                    ? Done(ReasonCodes.Paused, "automatic failover is paused")
                    : Done(ReasonCodes.Resumed, "automatic failover is on");
            case PauseRequest:
                return null;
            case MaintenanceRequest { ForMilliseconds: null } over:
                return state.Maintenance.ContainsKey(over.Node) ? null
                    : Done(RequestCodes.MaintenanceOver, $"the maintenance of {Name(state, over.Node)} is over");
            case MaintenanceRequest begin when call.Command is BeginMaintenance { Maintenance: var maintenance }:
                return state.Maintenance.GetValueOrDefault(begin.Node) != maintenance ? null
                    : current is not { Closed: false } || current.Leader != begin.Node
                        ? Done(
                            ReasonCodes.Maintenance, $"{Name(state, begin.Node)} is in maintenance until {TimeText.Of(maintenance.Until)}")
                    : state.SwitchoverDropped.Length > 0
                        ? Refused(
                            RequestCodes.LeadsOn,
                            $"{Name(state, begin.Node)} is in maintenance, but still leads: {state.SwitchoverDropped}")
                    : null;
            case PlanSwitchoverRequest when call.Command is PlanSwitchover { Plan: var plan }:
                return state.Plan == plan ? call.WhenDone
                    : current is not { Closed: false } || current.Leader != plan.From || state.Plan is not null
                        ? Refused(RequestCodes.NotPlanned, "the leader changed, or another switchover was planned, at the same moment;"
                            + " see 'mysqlha status' and try again")
                    : null;
            case CancelSwitchoverRequest when call.Command is DropPlan { Plan: var plan }:
                return current is { HandedOver: true } && current.Number > epoch ? TooLate()
                    : state.Plan != plan && state.Switchover?.Plan != plan ? call.WhenDone
                    : current is { Closed: true } ? TooLate()
                    : null;
            case RollingRequest or RebootRequest or StopRollingRequest when call.Command is SetRolling { Next: var next }:
                return !(state.Rolling?.Revision >= next.Revision) ? null
                    : state.Rolling.At == next.At && (state.Rolling.Stopping is null) == (next.Stopping is null) ? call.WhenDone
                    : Refused(RequestCodes.RollingRestart, "the next step, or another rolling restart, began at the same moment;"
                        + " see 'mysqlha status' and try again");
            case UpgradeRequest when call.Command is SetUpgrade { Next: var next }:
                return !(state.Upgrade?.Revision >= next.Revision) ? null
                    : (state.Upgrade.At, state.Upgrade.Asked) == (next.At, next.Asked) ? call.WhenDone
                    : Refused(RequestCodes.Upgrade, "the next step of the upgrade began at the same moment; try again");
            case CancelSwitchoverRequest:
                return current is not { Closed: false } || current.Number != epoch ? TooLate()
                    : state.Switchover is null && leaderLeadsOn ? call.WhenDone
                    : null;
            case VotersRequest or RemoveRequest or AddRequest or VotingRequest when AnswersByState.DoneBy(request, state) is { } done:
                return done;
            case RemoveRequest when call.Begun && state is { Leaving: null, LeavingDropped.Length: > 0 }:
                return Refused(RequestCodes.LeavingDropped, state.LeavingDropped);
            case VotersRequest or RemoveRequest or AddRequest or VotingRequest:
                return null;
            case SwitchoverRequest or StepDownRequest when call.Begun && current?.Number == epoch && state.SwitchoverDropped.Length > 0:
                return Refused(ReasonCodes.SwitchoverDropped, state.SwitchoverDropped);
            default:
                return AnswersByState.NextLeader(request, epoch, state);
        }
    }

    /// <summary>A request that was accepted and is not answered yet.</summary>
    private sealed record Call(NodeId Origin, long CallId, OperatorRequest Request, long Epoch, Instant Deadline)
    {
        public bool Begun { get; set; }

        /// <summary>The proposed command, and the answer once it is applied; null: the answer is determined in another way.</summary>
        public ClusterCommand? Command { get; init; }
        public OperatorAnswer? WhenDone { get; init; }

        /// <summary>Its entry in the audit trail; null: none.</summary>
        public AuditEntry? Entry { get; init; }
    }
}
