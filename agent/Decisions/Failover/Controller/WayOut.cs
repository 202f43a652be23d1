using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R18: the command that leads to writes if no node can lead by itself.</summary>
internal static class WayOut
{
    /// <summary>Adds the advice to the reasons of a controller that waits.</summary>
    public static ControllerDecision Advise(
        ControllerInput input, EpochRecord current, ControllerDecision decision) =>
        decision.Proposal is null && Command(input, current, decision) is { } advice
            ? decision with { Reasons = decision.Reasons.Add(new Reason(ReasonCodes.WayOut, advice)) }
            : decision;

    private static string? Command(
        ControllerInput input, EpochRecord current, ControllerDecision decision)
    {
        var waitsForResume = input.State.Paused && decision.Reasons.Any(r => r.Is(ReasonCodes.Paused));
        if (waitsForResume && (input.LeaseLapsed || !IsWritable(input, current)))
        {
            return "To let the cluster choose a leader, run 'mysqlha resume'";
        }

        if (!IsStuck(input, current) || Best(input) is not { } best)
        {
            return null;
        }

        if (input.State.Members.GetValueOrDefault(best.Node)?.Name is not { } name)
        {
            return null;
        }

        var kept = best.Defect is { } defect ? $", and keeps this defect: {defect.What}" : "";
        return "If no other node can be brought back,"
            + $" run 'mysqlha failover --to {name} --accept-data-loss'."
            + $" That loses the commits that {name} lacks or cannot apply{kept}";
    }

    private static bool IsStuck(ControllerInput input, EpochRecord current)
    {
        if (!current.Closed)
        {
            return input.ReportOf(current.Leader) is { CannotStart: true };
        }

        return input.SuccessorTimedOut
            && input.LossAccepted is null
            && !input.Reports.Values.Any(IsApplying);
    }

    private static bool IsWritable(ControllerInput input, EpochRecord open) =>
        input.ReportOf(open.Leader) is { Status.Writable: true, AckersMissing: false };

    private static bool IsApplying(MemberReport node) =>
        node is { CannotApply: false, Status: { ApplierRunning: true, AllApplied: false } };

    private static MemberReport? Best(ControllerInput input) => input.Reports.Values
        .Where(r => input.Voters.Contains(r.Node))
        .Where(r => r is { Mysqld: MysqldState.Running, Status.Executed.IsEmpty: false })
        .OrderByDescending(r => r.Status!.Executed.Count)
        .ThenBy(r => r.Defect is not null)
        .FirstOrDefault();
}
