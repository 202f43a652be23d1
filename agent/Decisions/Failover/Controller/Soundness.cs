using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R17 and R18: what a node's data, disk and replication say against its leading.</summary>
public static class Soundness
{
    private const int SlowFactor = 10;

    /// <summary>Why the node should not lead; null: nothing is known.</summary>
    public static Reason? AgainstLeading(ControllerInput input, NodeId node)
    {
        if (input.ReportOf(node) is not { } report)
        {
            return null;
        }

        if (report.Defect?.ToReason() is { } defect && input.Rules.OnlySoundLeaders)
        {
            return defect with { Text = $"{input.NameOf(node)} needs a repair ({defect.Text})" };
        }

        if (RightIds.AgainstLeading(input, report) is { } ids)
        {
            return ids;
        }

        if (DiskProblem(report, input.Reports) is { } slow && input.Rules.LeaveSlowDisks)
        {
            return slow with { Text = $"{input.NameOf(node)} should not lead ({slow.Text})" };
        }

        return null;
    }

    /// <summary>Null: the node's disk is fast, or no other one is much faster.</summary>
    public static Reason? DiskProblem(
        MemberReport node, IReadOnlyDictionary<NodeId, MemberReport> reports)
    {
        if (node.SyncMilliseconds is not { } own || own < MemberView.SlowSyncMilliseconds)
        {
            return null;
        }

        var best = reports.Values.Min(r => r.SyncMilliseconds);
        if (best is null || own / SlowFactor < best)
        {
            return null;
        }

        return new Reason(
            ReasonCodes.SlowDisk,
            $"{EpochCause.SlowDisk.Phrase}: a sync takes {own} ms instead of {best} ms");
    }

    /// <summary>
    /// If the leader's load makes its disk slow, the next leader's becomes slow too. So it hands over once an hour at most.
    /// </summary>
    public static bool WouldFlap(ControllerInput input, Reason why) =>
        why.Is(ReasonCodes.SlowDisk)
        && input.Rules.LeaveSlowDisksRarely
        && ClosedLately(input, EpochCause.SlowDisk, TimeSpan.FromHours(1));

    /// <summary>Other ids do not count if the node can apply its log, because it sets their tables aside.</summary>
    public static bool Differs(ControllerInput input, MemberReport node)
    {
        var setsAside = node is { Defect.OnlyIds: true, Status: { } status } && !ApplierPolicy.HasFailed(status);
        return node.Defect is { Differs: true } && input.Rules.OnlySoundLeaders && !(setsAside && input.Rules.LeadDespiteOtherIds);
    }

    /// <summary>Why the epoch is closed: commits wait for receivers that fail, and their nodes can choose another leader.</summary>
    public static string? LeaderIsUnreadable(ControllerInput input, EpochRecord open)
    {
        var failing = input.Reports.Values.Count(r => r.CannotReceive is not null);
        if (failing == 0 || !input.Rules.ReplaceUnreadableLeader)
        {
            return null;
        }

        // A receiver that fails alone may fail with the next leader too.
        var able = open.Ackers.Except(MissingNodesText.Unable(input, open, blamesLeader: failing > 1));
        var canChooseLeader = able.Count >= open.PromisesNeeded;
        var commitsWait = able.Count(a => input.Reports[a].CannotReceive is null) < open.AcksNeeded;
        var cause = EpochCause.UnreadableLeader;
        var triedLately = ClosedLately(input, cause, TimeSpan.FromMinutes(1));
        return canChooseLeader && commitsWait && !triedLately ? cause.Phrase : null;
    }

    /// <summary>
    /// Why a switchover has to wait: a node that may lead next has not compared an altered table. Null: it need not wait.
    /// </summary>
    public static string? Uncompared(
        DataChecks leader, IEnumerable<MemberReport> successors, ClusterState state)
    {
        foreach (var altered in leader.Altered)
        {
            var next = successors.FirstOrDefault(r => !HasCompared(r, altered, leader));
            if (next is not null)
            {
                var what = altered.Table?.ToString() ?? "its tables";
                return altered.OnlyForeignKeys
                    ? $"{state.NameOf(next.Node)} has not compared its foreign keys since another series of MySQL joined or defined one"
                    : $"{state.NameOf(next.Node)} has not compared {what} since an ALTER TABLE";
            }
        }

        return null;
    }

    /// <summary>While more tables wait, only the leader's list counts: it gains the next ones when it notes a comparison.</summary>
    private static bool HasCompared(MemberReport follower, AlteredTable altered, DataChecks leader)
    {
        if (follower.Checks is not { } checks)
        {
            return true; // its agent compares nothing
        }

        var hasConfirmed = leader.Unlisted == 0 && checks.Confirmed.Contains(altered.Id);
        return hasConfirmed || altered.IsComparedBy(follower.Status?.ServerUuid);
    }

    private static bool ClosedLately(ControllerInput input, EpochCause cause, TimeSpan time) =>
        input.State.Epochs.Any(epoch =>
            input.WallClock - epoch.ClosedAt < time.TotalMilliseconds && cause.Closed(epoch));
}
