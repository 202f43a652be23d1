using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Chooses the member that a node is cloned from. At its end, CLONE waits for every commit that is under way on the donor. A leader's
/// commits wait for acknowledgements, perhaps of the very node that is cloned. So no clone begins from a leader whose commits wait without
/// a follower to acknowledge them; and a leader that is the only possible donor commits nothing until a follower can acknowledge it.
/// </summary>
public static class CloneDonors
{
    /// <summary>
    /// Possible donors: followers first, by least lag, then the leader. A node that has to be cloned itself is excluded, and so is a
    /// follower whose applier failed, because its data may differ from the leader's. One that is cloned for a base copy comes last.
    /// </summary>
    public static List<MemberReport> For(NodeId recipient, MysqldInput input, EpochRecord open) =>
    [
        .. input.Reports.Values
            .Where(r => IsPossibleDonor(recipient, input, open, r))
            .OrderBy(r => r.SeenOfBackups is { ClonesItself: true })
            .ThenBy(r => r.Node == open.Leader)
            .ThenByDescending(r => OperatorPreferences.Tags(input.State, r.Node).CloneFrom)
            .ThenBy(r => r.Status!.LagSeconds ?? double.MaxValue)
            .ThenBy(r => r.Node),
    ];

    /// <summary>The leader's commits wait, and too few followers are attached to acknowledge them.</summary>
    public static bool WaitsInVain(MysqldStatus leader, EpochRecord open) =>
        leader.WaitingSessions > 0 && leader.AttachedAckers < open.AcksNeeded;

    /// <summary>
    /// For the leader: too few followers are attached to acknowledge a commit, and a member has to be cloned before it can be.
    /// </summary>
    public static bool ClonesComeFirst(MysqldInput input, EpochRecord open, MysqldStatus status) =>
        status.AttachedAckers < open.AcksNeeded
        && input.Rules.CloneBeforeCommits
        && ToBeCloned(input, open).Any();

    /// <summary>For the leader: it is the only possible donor of a member.</summary>
    public static bool LeaderIsNeeded(MysqldInput input, EpochRecord open) =>
        ToBeCloned(input, open).Any(recipient => IsOnlyDonor(input, open, recipient));

    /// <summary>Why MySQL would refuse this clone; empty: nothing is known against it.</summary>
    /// <param name="status">The recipient's status; null: unknown.</param>
    public static ImmutableArray<string> Against(
        MysqldInput input, NodeId recipient, MysqldStatus? status, MemberReport donor)
    {
        if (!input.Rules.CheckBeforeClone || status is null)
        {
            return [];
        }

        var recipientName = input.NameOf(recipient);
        var donorName = input.NameOf(donor.Node);
        var refused = CloneRules.Against(status, recipientName, donor.Status!, donorName);
        return refused.AddRange(AgainstSize(input, recipient, donor));
    }

    /// <summary>Why the donor's data does not fit on the recipient's disk. This is also known while its mysqld is down.</summary>
    internal static ImmutableArray<string> AgainstSize(MysqldInput input, NodeId recipient, MemberReport donor)
    {
        var own = input.ReportOf(recipient)?.Size;
        var tooSmall = CloneRules.Against(own, input.NameOf(recipient), donor.Size, input.NameOf(donor.Node));
        return tooSmall is not null && input.Rules.CheckBeforeClone ? [tooSmall] : [];
    }

    /// <summary>Whether this node's disk has room for the donor's data, as far as is known.</summary>
    internal static bool Fits(MysqldInput input, MemberReport donor) => AgainstSize(input, input.Self, donor).IsEmpty;

    private static bool IsPossibleDonor(
        NodeId recipient, MysqldInput input, EpochRecord open, MemberReport donor)
    {
        if (donor is not { Mysqld: MysqldState.Running, Status: { } status })
        {
            return false;
        }

        var isOtherMember = donor.Node != recipient && input.State.Members.ContainsKey(donor.Node);
        if (!isOtherMember || donor.RoleEpoch != open.Number || MustBeCloned(input, open, donor))
        {
            return false;
        }

        var applierFailed = donor.Node != open.Leader && status.ApplierErrorNumber != 0;
        return !applierFailed && MayDonate(recipient, input, open, donor);
    }

    private static bool IsOnlyDonor(MysqldInput input, EpochRecord open, MemberReport recipient)
    {
        var donors = For(recipient.Node, input, open).FindAll(donor =>
            donor.Node == input.Self
            || Against(input, recipient.Node, recipient.Status, donor).IsEmpty);
        return donors is [var only] && only.Node == input.Self;
    }

    private static IEnumerable<MemberReport> ToBeCloned(MysqldInput input, EpochRecord open) =>
        input.Reports.Values.Where(r =>
            input.State.Members.ContainsKey(r.Node) && MustBeCloned(input, open, r));

    /// <summary>The member says so, or it lacks transactions that the leader has purged, and has not noticed yet.</summary>
    private static bool MustBeCloned(MysqldInput input, EpochRecord open, MemberReport report)
    {
        if (report.Node == open.Leader)
        {
            return false;
        }

        if (report.NeedsClone)
        {
            return true;
        }

        return report.Status is { } status
            && input.ReportOf(open.Leader)?.Status is { } leader
            && !status.Holds.Contains(leader.Purged);
    }

    /// <summary>R17: a damaged leader is copied only on an operator's request, and only if no sound follower is connected.</summary>
    private static bool MayDonate(
        NodeId recipient, MysqldInput input, EpochRecord open, MemberReport donor)
    {
        var isSound = donor.Defect?.SpoilsTables() != true
            && donor is not ({ Defect.OnlyStopWords: true } or { Checks.HasUnprovedIds: true });
        if (isSound || !input.Rules.OnlySoundDonors)
        {
            return true;
        }

        var isRequested = input.ReportOf(recipient) is { ReinitAsked: true };
        var hasSoundFollower = input.Reports.Values.Any(r =>
            r.Node != recipient && r is { Defect: null, NeedsClone: false } && r.Receives(open));
        return donor.Node == open.Leader && isRequested && !hasSoundFollower;
    }
}
