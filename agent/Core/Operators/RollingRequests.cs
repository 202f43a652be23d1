using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>Requests about rolling restarts: to begin one, or to end the present one.</summary>
internal static class RollingRequests
{
    /// <summary>
    /// The answer, and the command to propose; without a command the answer is due at once, otherwise when the command is applied.
    /// </summary>
    public static (OperatorAnswer Answer, SetRolling? Command) Handle(
        OperatorRequest request, ControllerInput seen, NodeId origin, long callId, AuditEntry? entry)
    {
        if (request is not RollingRequest wish)
        {
            return seen.State.Rolling is not { EndedAt: 0 } rolling
                ? (OperatorRequestHandler.Refused("nothing-to-cancel", "no rolling restart is under way"), null)
                : rolling.Stopping is { } already
                    // Each change of the rolling restart starts its time limits again.
                    ? (OperatorRequestHandler.Done(
                        "cancelled", $"the rolling restart already ends after the current step: {already.Text}"), null)
                : (OperatorRequestHandler.Done(
                        "cancelled",
                        rolling.UnderWay is null ? "the rolling restart ends" : "the rolling restart ends after the current step"),
                    new SetRolling(
                        rolling with { Revision = rolling.Revision + 1, Stopping = new Reason("cancelled", "an operator cancelled it") },
                        "an operator cancelled the rolling restart: it ends after the current step"));
        }

        var refusals = RollingPolicy.Refusals(seen, wish.All);
        if (!refusals.IsEmpty)
        {
            return (OperatorRequestHandler.Refused(refusals), null);
        }

        var order = RollingPolicy.Order(seen, wish.All, []);
        var known = RollingPolicy.AsFarAsKnown(seen, wish.All);
        if (order.IsEmpty && (wish.DryRun || !RollingPolicy.AwaitsReports(seen, wish.All)))
        {
            return (OperatorRequestHandler.Done("nothing-waits", $"nothing waits for a restart{known}"), null);
        }

        var names = order.IsEmpty ? $"those that wait{known}" : $"in this order: {RollingPolicy.Names(seen, wish.All, order)}";
        var busy = string.Concat(order.Select(m =>
            seen.Reports.GetValueOrDefault(m)?.AtWork is { } atWork ? $". Busy on {seen.State.NameOf(m)}: {atWork}" : ""));
        var grace = ClientGrace.Of(wish);
        return wish.DryRun ? (OperatorRequestHandler.Done("can-roll", $"would be restarted, {names}{busy}"), null)
            : (OperatorRequestHandler.Done("rolling-restart", $"a rolling restart begins, {names}"), new SetRolling(
                new RollingRestart
                {
                    Revision = (seen.State.Rolling?.Revision ?? 0) + 1,
                    At = seen.WallClock,
                    By = entry?.Caller.Name ?? "",
                    All = wish.All,
                    Clients = grace == ClientGrace.None ? null : grace,
                    Driver = seen.Self,
                    Via = origin,
                    Call = callId,
                },
                $"a rolling restart begins, {names}"));
    }
}
