using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R23: what the controller does about reboots while no rolling restart or reboot is under way.</summary>
public static class RebootSchedule
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(10);

    /// <summary>Notes the return of a late node, or begins a rolling reboot in the maintenance window; null: nothing is to do.</summary>
    public static ClusterCommand? Decide(ControllerInput input)
    {
        var last = input.State.Rolling;
        if (last?.NotReturned() is { } late && input.State.Members.ContainsKey(late.Node))
        {
            var returned = last.With(late with { EndedAt = input.WallClock });
            return RebootPolicy.Serves(input, late.Node)
                ? RollingSteps.Set(returned).Propose
                : null;
        }

        var opened =
            input.Reports.Values.Max(r => RebootConditions.DueSince(r.Machine, input.WallClock));
        if (opened is null)
        {
            return null;
        }

        var ranInThisWindow = last is { Reboot: not null } && last.EndedAt >= opened;
        if (ranInThisWindow && !MayRetry(input, last!))
        {
            return null;
        }

        var rolling = new RollingRestart
        {
            Revision = (last?.Revision ?? 0) + 1,
            At = input.WallClock,
            By = "maintenance-window",
            Driver = input.Self,
            Reboot = new RebootRun(
                (long)RebootRequest.UsualTimeout.TotalMilliseconds,
                InterruptWrites: input.Standalone,
                InWindow: true)
            {
                AwaitsProgress = true,
            },
        };
        var names = RollingPolicy.Names(input, all: true, RebootConditions.Order(input, rolling));
        return RebootConditions.AgainstBeginning(input, rolling).IsEmpty
            ? new SetRolling(
                rolling,
                $"a rolling reboot begins in the maintenance window, in this order: {names}")
            : null;
    }

    /// <summary>An obstacle may pass within a window. A cancellation, or a node that was late, ends the reboots of this window.</summary>
    private static bool MayRetry(ControllerInput input, RollingRestart last) =>
        last is { Stopping: null, End.Outcome: not OperatorOutcome.Unknown }
        && input.WallClock - last.EndedAt >= RetryAfter.TotalMilliseconds;
}
