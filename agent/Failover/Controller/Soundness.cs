using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R17 and R18: what a node's data, disk and replication say against its leading.</summary>
internal static class Soundness
{
    private const string SlowDisk = "its disk is far slower than the others";
    private const string Unreadable = "too few followers can receive from the leader";

    private const int SlowFactor = 10;

    /// <summary>Why the node should not lead; null: nothing is known.</summary>
    public static Reason? AgainstLeading(ControllerInput seen, NodeId node) =>
        seen.Reports.GetValueOrDefault(node) is not { } report ? null
        : report.Defect?.ToReason() is { } defect && seen.Rules.OnlySoundLeaders
            ? defect with { Text = $"{seen.State.NameOf(node)} needs a repair ({defect.Text})" }
        : DiskProblem(report, seen.Reports) is { } slow && seen.Rules.LeaveSlowDisks
            ? slow with { Text = $"{seen.State.NameOf(node)} should not lead ({slow.Text})" }
        : null;

    /// <summary>Null: the node's disk is fast, or no other one is much faster.</summary>
    public static Reason? DiskProblem(MemberReport node, IReadOnlyDictionary<NodeId, MemberReport> reports) =>
        node.SyncMilliseconds is >= MemberView.SlowSyncMilliseconds and var own
        && reports.Values.Min(r => r.SyncMilliseconds) is { } best && own / SlowFactor >= best
            ? new Reason("slow-disk", $"{SlowDisk}: a sync takes {own} ms instead of {best} ms")
            : null;

    /// <summary>
    /// If the leader's load makes its disk slow, the next leader's becomes slow too. So it hands over once an hour at most.
    /// </summary>
    public static bool WouldFlap(ControllerInput seen, Reason why) =>
        why.Code == "slow-disk" && seen.Rules.LeaveSlowDisksRarely && ClosedLately(seen, SlowDisk, TimeSpan.FromHours(1));

    public static bool Differs(ControllerInput seen, MemberReport node) => node.Defect is { Differs: true } && seen.Rules.OnlySoundLeaders;

    /// <summary>Why the epoch is closed: commits wait for receivers that fail, and their nodes can choose another leader.</summary>
    public static string? LeaderIsUnreadable(ControllerInput seen, EpochRecord open)
    {
        if (!seen.Reports.Values.Any(r => r.CannotReceive is not null) || !seen.Rules.ReplaceUnreadableLeader)
        {
            return null;
        }

        // A receiver that fails alone may fail with the next leader too.
        var blamesLeader = seen.Reports.Values.Count(r => r.CannotReceive is not null) > 1;
        var able = open.Ackers.Except(Missing.Unable(seen, open, blamesLeader)).Select(a => seen.Reports[a]).ToList();
        return able.Count >= open.PromisesNeeded && able.Count(r => r.CannotReceive is null) < open.AcksNeeded
            && !ClosedLately(seen, Unreadable, TimeSpan.FromMinutes(1))
                ? Unreadable
                : null;
    }

    /// <summary>
    /// Why a switchover has to wait: a node that may lead next has not compared an altered table. Null: it need not wait.
    /// </summary>
    public static string? Uncompared(DataChecks leader, IEnumerable<MemberReport> successors, ClusterState state) => (
        from altered in leader.Altered
        from next in successors
        where next.Checks?.Confirmed.Contains(altered.Id) == false
        select $"{state.NameOf(next.Node)} has not compared {altered.Table?.ToString() ?? "its tables"} since an ALTER TABLE")
        .FirstOrDefault();

    private static bool ClosedLately(ControllerInput seen, string reason, TimeSpan time) => seen.State.Epochs.Any(
        e => e.Closed && seen.WallClock - e.ClosedAt < time.TotalMilliseconds && e.CloseReason.Contains(reason, StringComparison.Ordinal));
}
