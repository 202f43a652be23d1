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
        report is { Mysqld: MysqldState.Running, Status.ReceiverRunning: false, Reaches: { } reached }
        && report.Node != leader && !reached.Contains(leader);

    /// <summary>The node whose commits would be acknowledged, if those of the current leader cannot be; null: there is none.</summary>
    public static NodeId? Better(ControllerInput seen) =>
        seen.State.Current is { Closed: false } open && IsCutOff(seen, open) ? Better(seen, open) : null;

    /// <summary>Why the epoch should be closed; null: no reason.</summary>
    internal static string? Failed(ControllerInput seen, EpochRecord open) =>
        seen.LeaderCutOffForLong && seen.Rules.ReplaceCutOffLeader && seen.State.HandingOver() is null
        && seen.State.Switchover?.Epoch != open.Number && Better(seen) is not null
            ? "the leader's mysqld is cut off from its followers"
            : null;

    internal static IEnumerable<Reason> Reasons(ControllerInput seen, EpochRecord open)
    {
        if (!IsCutOff(seen, open))
        {
            yield break;
        }

        var parted = Names(seen, open.Ackers.Where(a => IsParted(seen, a, open)));
        var what = Better(seen, open) is { } better
            ? $"{seen.State.NameOf(better)} can take over"
            : $"no other node would be better: {string.Join("; ", open.Ackers.Select(a => WhyNot(seen, open, a)).OfType<string>())}";
        yield return new Reason(
            "data-plane-cut", $"writes wait: the mysqld of {seen.State.NameOf(open.Leader)} cannot be reached from {parted}; {what}");
    }

    /// <summary>
    /// Too few of the node's future ackers can reach it to acknowledge a commit. A follower that has not measured counts as able.
    /// </summary>
    internal static bool IsOutOfReach(ControllerInput seen, NodeId node)
    {
        var ackers = ControllerPolicy.Ackers(seen, node);
        var able = ackers.Count(a => seen.Reports.GetValueOrDefault(a)?.Reaches?.Contains(node) != false);
        return able < ControllerPolicy.AcksNeeded(seen, ackers);
    }

    /// <summary>
    /// Fewer than W ackers can acknowledge. An acker that is not heard counts as able, unless the leader reports that too few are attached.
    /// </summary>
    private static bool IsCutOff(ControllerInput seen, EpochRecord open)
    {
        if (seen.Reports.GetValueOrDefault(open.Leader) is not { Mysqld: MysqldState.Running, Status: { Writable: true } status })
        {
            return false;
        }

        var able = open.Ackers.Count(a => seen.Reports.GetValueOrDefault(a) is { } report
            ? report.Mysqld == MysqldState.Running && !IsParted(report, open.Leader)
            : status.AttachedAckers >= open.AcksNeeded);
        return able < (seen.Rules.OneIsNotCutOff ? open.AcksNeeded : open.Ackers.Count) && open.Ackers.Any(a => IsParted(seen, a, open));
    }

    private static NodeId? Better(ControllerInput seen, EpochRecord open) =>
        open.Ackers.Where(a => WhyNot(seen, open, a) is null).Select(a => (NodeId?)a).FirstOrDefault();

    /// <summary>Why commits would not be acknowledged if this acker led; null: they would.</summary>
    private static string? WhyNot(ControllerInput seen, EpochRecord open, NodeId node)
    {
        var name = seen.State.NameOf(node);
        if (seen.Reports.GetValueOrDefault(node) is not
            { Mysqld: MysqldState.Running, AckHistoryInDoubt: false, DiskFull: false, Unguarded: false, Status: { } status }
            || seen.State.Leaving?.Node == node)
        {
            return $"{name} cannot lead now";
        }

        var ackers = ControllerPolicy.Ackers(seen, node);
        var reaching = ackers.Count(a => a != open.Leader
            && seen.Reports.GetValueOrDefault(a) is { Mysqld: MysqldState.Running, Reaches: { } reached } && reached.Contains(node));
        if (reaching < ControllerPolicy.AcksNeeded(seen, ackers) && seen.Rules.ReplaceOnlyForBetter)
        {
            return $"{name} can be reached from {reaching} followers, and needs {ControllerPolicy.AcksNeeded(seen, ackers)}";
        }

        var errant = Errants.Known(seen.Reports.Values);
        var covered = open.Ackers.Count(a => seen.Reports.GetValueOrDefault(a) is
        { Mysqld: MysqldState.Running, AckHistoryInDoubt: false, Status: { } other } && status.Holds.Contains(other.Holds.Minus(errant)));
        return covered < open.PromisesNeeded ? $"{name} does not hold everything that others received" : null;
    }

    private static bool IsParted(ControllerInput seen, NodeId node, EpochRecord open) =>
        seen.Reports.GetValueOrDefault(node) is { } report && IsParted(report, open.Leader);

    private static string Names(ControllerInput seen, IEnumerable<NodeId> nodes) =>
        string.Join(", ", nodes.Select(n => seen.State.NameOf(n)));
}
