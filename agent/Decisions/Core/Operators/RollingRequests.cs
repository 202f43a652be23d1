using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>Requests about rolling restarts and reboots: to begin one, or to end the present one.</summary>
internal static class RollingRequests
{
    /// <summary>
    /// The answer, and the command to propose; without a command the answer is due at once, otherwise when the command is applied.
    /// </summary>
    public static (OperatorAnswer Answer, SetRolling? Command) Handle(
        OperatorRequest request,
        ControllerInput input,
        NodeId origin,
        long callId,
        AuditEntry? entry)
    {
        var grace = ClientGrace.Of(request);
        var begun = new RollingRestart
        {
            Revision = (input.State.Rolling?.Revision ?? 0) + 1,
            At = input.WallClock,
            By = entry?.Caller.Name ?? "",
            All = request is RollingRequest { All: true } or RebootRequest { All: true },
            Clients = grace == ClientGrace.None ? null : grace,
            Driver = input.Self,
            Via = origin,
            Call = callId,
        };
        return request switch
        {
            RollingRequest restart => Restart(restart, input, begun),
            RebootRequest reboot => Reboot(reboot, input, begun),
            _ => Cancel(input.State.Rolling),
        };
    }

    private static (OperatorAnswer, SetRolling?) Cancel(RollingRestart? rolling)
    {
        if (rolling is not { EndedAt: 0 })
        {
            return (OperatorRequestHandler.Refused(RequestCodes.NothingToCancel, "no rolling restart is under way"), null);
        }

        var it = $"the rolling {rolling.Verb()}";
        if (rolling.Stopping is { } already)
        {
            // Each change of the record starts its time limits again.
            return (OperatorRequestHandler.Done(RequestCodes.Cancelled, $"{it} already ends after the current step: {already.Text}"), null);
        }

        var endsNow = rolling.UnderWay is null or { Reboot.Stage: not RebootStage.Ordered };
        var answer = OperatorRequestHandler.Done(
            RequestCodes.Cancelled, endsNow ? $"{it} ends" : $"{it} ends after the current step");
        var stopping = rolling with
        {
            Revision = rolling.Revision + 1,
            Stopping = new Reason(RequestCodes.Cancelled, "an operator cancelled it"),
        };
        return (answer, new SetRolling(stopping, $"an operator cancelled {it}: it ends after the current step"));
    }

    private static (OperatorAnswer, SetRolling?) Reboot(
        RebootRequest request, ControllerInput input, RollingRestart begun)
    {
        var timeout = request.TimeoutMilliseconds
            ?? (long)RebootRequest.UsualTimeout.TotalMilliseconds;
        var rolling = begun with
        {
            Reboot = new RebootRun(timeout, request.InterruptWrites, InWindow: false)
            {
                AwaitsProgress = request.TimeoutMilliseconds is null,
            },
        };
        var refusals = RebootConditions.AgainstBeginning(input, rolling);
        if (!refusals.IsEmpty)
        {
            return (OperatorRequestHandler.Refused(refusals), null);
        }

        var order = RebootConditions.Order(input, rolling);
        if (order.IsEmpty)
        {
            return (OperatorRequestHandler.Done(RequestCodes.NothingWaits, "no machine needs a reboot; --all reboots them anyway"), null);
        }

        var names = $"in this order: {RollingPolicy.Names(input, all: true, order)}";
        return request.DryRun
            ? (OperatorRequestHandler.Done(RequestCodes.CanRoll, $"would be rebooted, {names}"), null)
            : Begin(rolling, names);
    }

    private static (OperatorAnswer, SetRolling?) Restart(
        RollingRequest request, ControllerInput input, RollingRestart begun)
    {
        var refusals = RollingPolicy.Refusals(input, request.All);
        if (!refusals.IsEmpty)
        {
            return (OperatorRequestHandler.Refused(refusals), null);
        }

        var order = RollingPolicy.Order(input, request.All, []);
        var known = RollingPolicy.AsFarAsKnown(input, request.All);
        if (order.IsEmpty && (request.DryRun || !RollingPolicy.AwaitsReports(input, request.All)))
        {
            return (OperatorRequestHandler.Done(RequestCodes.NothingWaits, $"nothing waits for a restart{known}"), null);
        }

        var names = order.IsEmpty
            ? $"those that wait{known}"
            : $"in this order: {RollingPolicy.Names(input, request.All, order)}";
        var busy = string.Concat(order.Select(m =>
            input.Reports.GetValueOrDefault(m)?.AtWork is { } atWork
                ? $". Busy on {input.State.NameOf(m)}: {atWork}"
                : ""));
        return request.DryRun
            ? (OperatorRequestHandler.Done(RequestCodes.CanRoll, $"would be restarted, {names}{busy}"), null)
            : Begin(begun, names);
    }

    private static (OperatorAnswer, SetRolling?) Begin(RollingRestart rolling, string names)
    {
        var text = $"a rolling {rolling.Verb()} begins, {names}";
        return (OperatorRequestHandler.Done(RequestCodes.RollingRestart, text), new SetRolling(rolling, text));
    }
}
