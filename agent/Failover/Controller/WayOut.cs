using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R18: the command that leads to writes if no node can lead by itself.</summary>
internal static class WayOut
{
    /// <summary>Adds the advice to the reasons of a controller that waits.</summary>
    public static ControllerDecision Advise(ControllerInput seen, EpochRecord current, ControllerDecision decision) =>
        decision.Proposal is null && Command(seen, current, decision) is { } advice
            ? decision with { Reasons = decision.Reasons.Add(new Reason("way-out", advice)) }
            : decision;

    private static string? Command(ControllerInput seen, EpochRecord current, ControllerDecision decision)
    {
        if (seen.State.Paused && decision.Reasons.Any(r => r.Code == "paused" && (seen.LeaseLapsed || !IsWritable(seen, current))))
        {
            return "To let the cluster choose a leader, run 'mysqlha resume'";
        }

        var isStuck = current.Closed
            ? seen is { SuccessorTimedOut: true, LossAccepted: null } && !seen.Reports.Values.Any(IsApplying)
            : seen.Reports.GetValueOrDefault(current.Leader) is { CannotStart: true };
        return isStuck && Best(seen) is { } best && seen.State.Members.GetValueOrDefault(best.Node)?.Name is { } name
            ? $"If no other node can be brought back, run 'mysqlha failover --to {name} --accept-data-loss'. That loses the commits that"
                + $" {name} lacks or cannot apply{(best.Defect is { } defect ? $", and keeps this defect: {defect.What}" : "")}"
            : null;
    }

    private static bool IsWritable(ControllerInput seen, EpochRecord open) =>
        seen.Reports.GetValueOrDefault(open.Leader) is { Status.Writable: true, AckersMissing: false };

    private static bool IsApplying(MemberReport node) =>
        node is { CannotApply: false, Status: { ApplierRunning: true, AllApplied: false } };

    private static MemberReport? Best(ControllerInput seen) => seen.Reports.Values
        .Where(r => seen.Voters.Contains(r.Node) && r is { Mysqld: MysqldState.Running, Status.Executed.IsEmpty: false })
        .OrderByDescending(r => r.Status!.Executed.Count).ThenBy(r => r.Defect is not null).FirstOrDefault();
}
