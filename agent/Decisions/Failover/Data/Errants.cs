using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Errant transactions: what a server wrote while another one led. MySQL's super_read_only allows XA COMMIT and XA ROLLBACK, and statements
/// like ANALYZE of a temporary table. The leader commits each of them again, under the same GTID. Until it has, comparisons of members
/// ignore them, and no node is cloned because of one.
/// </summary>
public static class Errants
{
    /// <summary>ER_XAER_NOTA of an applier: the leader ended an XA transaction that had already ended on this server.</summary>
    public const int UnknownBranch = 1397;

    /// <summary>The errant transactions of this node's own server.</summary>
    public static GtidSet Of(LocalRecord local, MysqldStatus? status)
    {
        if (status is null || local.Written is not { } writtenAsLeader)
        {
            return local.Errant;
        }

        var own = status.Holds.OnlyServer(status.ServerUuid);
        return local.Errant.Union(own.Minus(writtenAsLeader));
    }

    /// <summary>The errant transactions that members report.</summary>
    public static GtidSet Known(IEnumerable<MemberReport> reports) =>
        reports.Aggregate(
            GtidSet.Empty, (all, r) => r.Errants is { } errants ? all.Union(errants.All) : all);

    /// <summary>The transactions that this node holds and the leader never had, without errant ones.</summary>
    /// <param name="first">What the leader held when the epoch began.</param>
    public static GtidSet Surplus(MysqldInput input, EpochRecord open, GtidSet first)
    {
        var status = input.Mysqld.Status!;
        var extra = status.Holds.Minus(first)
            .WithoutServer(open.ServerUuid)
            .Minus(LinkPolicy.WaitingCommits(input, open));
        if (extra.IsEmpty || !input.Rules.IgnoreErrants)
        {
            return extra;
        }

        if (FollowedSinceItLed(input.Local))
        {
            extra = extra.WithoutServer(status.ServerUuid);
        }

        var leader = input.ReportOf(open.Leader);
        if (leader is { Status: { } theirs } && leader.RoleEpoch == open.Number)
        {
            extra = extra.Minus(theirs.Executed);
        }

        return extra.Minus(Of(input.Local, status)).Minus(Known(input.Reports.Values));
    }

    /// <summary>
    /// For a node that is about to follow: what its server wrote as a leader. From now on the server is read-only, so anything else that it
    /// writes is errant.
    /// </summary>
    public static GtidSet Written(MysqldInput input, GtidSet first) =>
        input.Local.Written
        ?? input.Mysqld.Status!.Holds.OnlyServer(input.Mysqld.Status.ServerUuid).Common(first);

    /// <summary>
    /// The errant transactions of this node that the leader lacks, as far as is known. They are archived before this node is cloned.
    /// </summary>
    public static GtidSet Pending(MysqldInput input, EpochRecord open) =>
        input.ReportOf(open.Leader)?.Status is { } leader
            ? Of(input.Local, input.Mysqld.Status).Minus(leader.Executed)
            : GtidSet.Empty;

    /// <summary>
    /// A client was told that an XA transaction has ended here, and the leader is about to commit that too. False if the leader's commits
    /// have waited for long, because they may wait for this very node.
    /// </summary>
    public static bool AreCommittedSoon(MysqldInput input, EpochRecord open) =>
        AreOnlyHere(input, open) && CommittingLeader(input.Reports, open, input.Rules) is not null;

    /// <summary>
    /// A client was told that an XA transaction has ended here, and the leader, which is heard, has not committed that yet.
    /// </summary>
    public static bool AreOnlyHere(MysqldInput input, EpochRecord open)
    {
        if (input.ReportOf(open.Leader)?.Errants is null)
        {
            return false;
        }

        var pending = Pending(input, open);
        if (pending.IsEmpty || input.ReportOf(input.Self) is not { Errants: { } reported } own)
        {
            return false;
        }

        var reportPredatesProbe = own.Status is null || !reported.All.Contains(pending);
        return MayHaveXaEnds(reported) || reportPredatesProbe;
    }

    /// <summary>The leader is not heard, so it is not known whether it has committed what this server wrote.</summary>
    public static bool MayBeNowhereElse(MysqldInput input, EpochRecord open) =>
        input.ReportOf(open.Leader)?.Status is null
        && !Of(input.Local, input.Mysqld.Status).IsEmpty;

    /// <summary>
    /// For the controller: an XA transaction ended on a member that is to be removed, and the leader is about to commit that too.
    /// A report for an earlier leader leaves out the ends which that leader had committed. Its ackers hold them, so none is lost.
    /// </summary>
    public static bool AreCommittedSoon(ControllerInput input, EpochRecord open, NodeId member)
    {
        if (input.ReportOf(member)?.Errants is not { } errants || !MayHaveXaEnds(errants))
        {
            return false;
        }

        if (CommittingLeader(input.Reports, open, MysqldRules.All) is not { } leader)
        {
            return false;
        }

        var lacksEnd = errants.Ends.Any(end => !leader.Executed.Contains(end.Source, end.Number));
        return lacksEnd || !leader.Executed.Contains(errants.Unread);
    }

    private static bool MayHaveXaEnds(ErrantTransactions errants) =>
        errants.Ends.Length > 0 || (!errants.Unread.IsEmpty && !errants.Unreadable);

    /// <summary>
    /// The leader's status, if it can commit now or soon: its followers have not been missing for long, and it is read-only at most for its
    /// promotion or a switchover. Otherwise null.
    /// </summary>
    private static MysqldStatus? CommittingLeader(
        IReadOnlyDictionary<NodeId, MemberReport> reports, EpochRecord open, MysqldRules rules)
    {
        var report = reports.GetValueOrDefault(open.Leader);
        if (report is not { Errants: not null, Status: { } leader })
        {
            return null;
        }

        if (leader.Writable)
        {
            var hasAckers = leader.AttachedAckers >= open.AcksNeeded;
            var ackersMayAttach = rules.WaitForAttachingFollowers && !report.AckersMissing;
            return report.Leading && (hasAckers || ackersMayAttach) ? leader : null;
        }

        var changesRole = !open.Established || report.Demoted;
        return changesRole && !report.AckersMissing && rules.WaitForPromotion ? leader : null;
    }

    /// <summary>
    /// For the leader: the errant transactions of one member that it can commit now. Null: there are none. The member has to say what each
    /// one did. Its report may be from the time of an earlier leader, and leaves out the XA ends that this one had.
    /// </summary>
    public static ErrantTransactions? ToCommit(
        IEnumerable<MemberReport> reports, GtidSet executed, bool onlyDescribed)
    {
        foreach (var report in reports)
        {
            if (report is not { Errants: { All.IsEmpty: false } errants, Status: { } status })
            {
                continue;
            }

            var described = onlyDescribed
                ? errants.Idle.Union(XaEnd.Gtids(errants.Ends))
                : errants.All;
            var held = status.Executed.Common(errants.All);
            var missing = held.Common(described).Minus(errants.Unread).Minus(executed);
            if (!missing.IsEmpty)
            {
                var ends = errants.Ends.Where(end => missing.Contains(end.Source, end.Number));
                return new ErrantTransactions(missing) { Ends = [.. ends] };
            }
        }

        return null;
    }

    /// <summary>
    /// For a follower: transactions of a person who changed data here by hand. They looked errant until this node read in its binary log
    /// what they did.
    /// </summary>
    public static GtidSet ByHand(MysqldInput input, MemberReport? leader) =>
        leader?.Status is { } theirs && input.Local.Written is { } written
            ? written.Common(input.Mysqld.Status!.Executed).Minus(theirs.Executed)
            : GtidSet.Empty;

    /// <summary>
    /// For a follower: errant transactions that it lacks, that changed nothing, and whose binary logs the leader has purged. Its receiver
    /// could not connect without them.
    /// </summary>
    public static GtidSet Expired(MemberReport? leader, MysqldStatus status) =>
        leader is { Errants: { } errants, Status: { } theirs }
            ? theirs.Purged.Minus(status.Holds).Common(errants.Idle)
            : GtidSet.Empty;

    /// <summary>
    /// A record of an older agent, which did not store <see cref="LocalRecord.Written"/>: everything that the server wrote since it last
    /// followed is errant too.
    /// </summary>
    private static bool FollowedSinceItLed(LocalRecord local) =>
        local is { Written: null, Attachment: { AckHistory: not AckHistory.Discarded } attached }
        && attached.Epoch > local.Led;
}
