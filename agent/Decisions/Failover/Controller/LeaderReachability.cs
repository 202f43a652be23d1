using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Which servers can connect to each other. If a leader's agent is heard, but its followers cannot connect to its mysqld, no commit is
/// acknowledged. Such a leader is replaced only by a node that its followers can reach, by their own measurements (I4). Safety does not
/// depend on this.
/// </summary>
public static class LeaderReachability
{
    /// <summary>
    /// The node's mysqld runs and receives nothing, and a connection to the leader's mysqld got no answer. False also if nothing was
    /// measured.
    /// </summary>
    public static bool IsParted(MemberReport report, NodeId leader) =>
        report.Node != leader
        && report is { Mysqld: MysqldState.Running, Status.ReceiverRunning: false }
        && report.Reaches?.Contains(leader) == false;

    /// <summary>The node whose commits would be acknowledged, if those of the current leader cannot be; null: there is none.</summary>
    public static NodeId? Better(ControllerInput input) =>
        input.State.Current is { Closed: false } open && IsCutOff(input, open)
            ? Better(input, open)
            : null;

    /// <summary>Why the epoch should be closed; null: no reason.</summary>
    internal static string? Failed(ControllerInput input, EpochRecord open)
    {
        if (!input.LeaderCutOffForLong || !input.Rules.ReplaceCutOffLeader)
        {
            return null;
        }

        var changesAnyway = input.State.HandingOver() is not null
            || input.State.Switchover?.Epoch == open.Number;
        return !changesAnyway && Better(input) is not null
            ? "the leader's mysqld is cut off from its followers"
            : null;
    }

    internal static IEnumerable<Reason> Reasons(ControllerInput input, EpochRecord open)
    {
        if (!IsCutOff(input, open))
        {
            yield break;
        }

        var parted = Names(input, open.Ackers.Where(a => IsParted(input, a, open)));
        var obstacles = open.Ackers.Select(a => WhyNot(input, open, a)).OfType<string>();
        var what = Better(input, open) is { } better
            ? $"{input.NameOf(better)} can take over"
            : $"no other node would be better: {string.Join("; ", obstacles)}";
        yield return new Reason(
            ReasonCodes.DataPlaneCut,
            $"writes wait: the mysqld of {input.NameOf(open.Leader)} cannot be reached from {parted}; {what}");
    }

    /// <summary>
    /// Too few of the node's future ackers can reach it to acknowledge a commit. A follower that has not measured counts as able.
    /// </summary>
    internal static bool IsOutOfReach(ControllerInput input, NodeId node)
    {
        var ackers = ControllerPolicy.Ackers(input, node);
        var able = ackers.Count(a => input.ReportOf(a)?.Reaches?.Contains(node) != false);
        return able < ControllerPolicy.AcksNeeded(ackers);
    }

    /// <summary>
    /// Fewer than W ackers can acknowledge. An acker that is not heard counts as able, unless the leader reports that too few are attached.
    /// </summary>
    private static bool IsCutOff(ControllerInput input, EpochRecord open)
    {
        var leader = input.ReportOf(open.Leader);
        if (leader is not { Mysqld: MysqldState.Running, Status: { Writable: true } status })
        {
            return false;
        }

        var able = open.Ackers.Count(a => input.ReportOf(a) is { } report
            ? report.Mysqld == MysqldState.Running && !IsParted(report, open.Leader)
            : status.AttachedAckers >= open.AcksNeeded);
        var othersSuffice = able >= open.AcksNeeded && input.Rules.OneIsNotCutOff;
        return !othersSuffice && open.Ackers.Any(a => IsParted(input, a, open));
    }

    private static NodeId? Better(ControllerInput input, EpochRecord open) =>
        open.Ackers.Where(a => WhyNot(input, open, a) is null)
            .Select(a => (NodeId?)a)
            .FirstOrDefault();

    /// <summary>Why commits would not be acknowledged if this acker led; null: they would.</summary>
    private static string? WhyNot(ControllerInput input, EpochRecord open, NodeId node)
    {
        var name = input.NameOf(node);
        var report = input.ReportOf(node);
        var isFit = report is { DiskFull: false, Unguarded: false } && report.MayPromise();
        if (!isFit || report?.Status is not { } status || input.State.Leaving?.Node == node)
        {
            return $"{name} cannot lead now";
        }

        var ackers = ControllerPolicy.Ackers(input, node);
        var needed = ControllerPolicy.AcksNeeded(ackers);
        var reaching = ackers
            .Where(a => a != open.Leader && input.IsRunning(a))
            .Count(a => input.Reports[a].Reaches?.Contains(node) == true);
        if (reaching < needed && input.Rules.ReplaceOnlyForBetter)
        {
            return $"{name} can be reached from {reaching} followers, and needs {needed}";
        }

        var errant = Errants.Known(input.Reports.Values);
        var covered = open.Ackers.Select(input.ReportOf)
            .Where(r => r?.MayPromise() == true)
            .Count(r => r?.Status is { } other && status.Holds.Contains(other.Holds.Minus(errant)));
        return covered < open.PromisesNeeded
            ? $"{name} does not hold everything that others received"
            : null;
    }

    private static bool IsParted(ControllerInput input, NodeId node, EpochRecord open) =>
        input.ReportOf(node) is { } report && IsParted(report, open.Leader);

    private static string Names(ControllerInput input, IEnumerable<NodeId> nodes) =>
        string.Join(", ", nodes.Select(input.NameOf));
}
