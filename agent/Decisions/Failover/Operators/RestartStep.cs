using MySqlHa.Model;
using static MySqlHa.Failover.RollingPolicy;
using static MySqlHa.Failover.RollingSteps;

namespace MySqlHa.Failover;

/// <summary>One restart of a rolling restart: orders it when that is safe, and waits until the node is back.</summary>
internal sealed class RestartStep(
    ControllerInput input, RollingRestart rolling, RollingStep step, RollingInput progress)
{
    private string Name => Short(input.State, step.Node);

    private MemberReport? Report => input.ReportOf(step.Node);

    private bool IsOrdered => step.Token != 0;

    private bool IsInPlace => ZoneRestarts.RestartsInPlace(input, rolling, step.Node);

    /// <summary>Clients get time only before the order.</summary>
    private ClientGrace Grace => IsOrdered ? ClientGrace.None : rolling.Clients ?? ClientGrace.None;

    public RollingAct Decide()
    {
        if (IsOrdered && Report is { } report && IsBack(report))
        {
            return Complete(report);
        }

        var clientsHaveTime = Report?.AtWork is not null && progress.For < Grace.BeforeRestart();
        if (clientsHaveTime && rolling.Stopping is null)
        {
            return RollingAct.Wait;
        }

        if (WhyOverdue() is { } overdue)
        {
            return End(input, rolling, OperatorOutcome.Unknown, overdue);
        }

        return IsOrdered ? RepeatOrder() : RecordOrder();
    }

    private bool IsBack(MemberReport report)
    {
        var serves = Follows(input, step.Node)
            || SettingsPolicy.IsLeading(input.State.Current, report);
        return serves && HasRestarted(report);
    }

    /// <summary>The node's mysqld is another process than the one that was to be restarted.</summary>
    private bool HasRestarted(MemberReport report)
    {
        var hasOtherPid = step.Pid > 0 && report.MysqldPid > 0 && report.MysqldPid != step.Pid;
        return report.Restarted >= step.Token || hasOtherPid;
    }

    private RollingAct Complete(MemberReport report)
    {
        var ended = rolling.With(step with { EndedAt = input.WallClock });
        if (report.Settings is { Problems: [var problem, ..] })
        {
            var why = new Reason(RequestCodes.NotTaken, $"{Name}: {problem.Text}");
            return End(input, ended, OperatorOutcome.Refused, why);
        }

        // If the configuration changed meanwhile, the member may need another restart, and gets it.
        var sameSettings = step.Settings == input.State.Settings.Version;
        if (sameSettings && report.Settings is { PendingRestart: { IsEmpty: false } still })
        {
            var why = new Reason(
                RequestCodes.StillWaits,
                $"{Name} was restarted, but still needs a restart for {string.Join(", ", still)}");
            return End(input, ended, OperatorOutcome.Refused, why);
        }

        var serves = input.State.Current?.Leader == step.Node ? "leads" : "follows";
        var took = Seconds(step, input.WallClock);
        return Set(ended, $"rolling restart: {Name} {serves} again after {took}");
    }

    private Reason? WhyOverdue()
    {
        var isLate = progress.For >= BackTimeout + Grace.BeforeRestart();
        if (isLate && !IsComingBack(input, rolling, progress))
        {
            var why = input.State.Current is { Closed: false } open
                ? ControllerPolicy.FollowerRefusals(input, open, step.Node)
                    .Select(r => $": {r.Text}")
                    .FirstOrDefault()
                : ": there is no leader";
            var what = Standstill(Name, progress)
                ?? $"{Name} does not follow again after {BackTimeout.TotalMinutes:0} minutes";
            return new Reason(RequestCodes.NotBack, what + why);
        }

        var isInMaintenance = input.State.Maintenance.ContainsKey(step.Node);
        return IsOrdered && isInMaintenance && progress.For >= PassingTimeout
            ? new Reason(ReasonCodes.Maintenance, $"{Name} is in maintenance, and does not follow again")
            : null;
    }

    private RollingAct RecordOrder()
    {
        if (rolling.Stopping is { } stopping)
        {
            return End(input, rolling, OperatorOutcome.Refused, stopping);
        }

        var ordered = step with
        {
            Token = progress.Token,
            Pid = Report?.MysqldPid ?? 0,
            Settings = input.State.Settings.Version,
            Clients = Report?.AtWork is { } atWork ? $"the restart ends {atWork}" : null,
        };
        return WaitForObstacles($"{Name} is not restarted") ?? Set(rolling.With(ordered));
    }

    /// <summary>The order is sent for as long as the node reports its old mysqld.</summary>
    private RollingAct RepeatOrder()
    {
        if (Report is not { Mysqld: MysqldState.Running } report || HasRestarted(report))
        {
            return RollingAct.Wait;
        }

        return WaitForObstacles($"{Name} is not asked again to restart, but may still do so")
            ?? new RollingAct(Restart: step, Leading: IsInPlace);
    }

    /// <summary>Null: nothing is against the restart.</summary>
    private RollingAct? WaitForObstacles(string what)
    {
        var against = input.Rules.RestartOnlyWhenSafe
            ? SettingsPolicy.RestartRefusals(input, step.Node, interruptWrites: IsInPlace)
            : [];
        against = against.AddRange(Grace.AgainstRestart(Report?.AtWork));
        return against.IsEmpty ? null : WaitOrEnd(input, rolling, progress, against, what);
    }
}
