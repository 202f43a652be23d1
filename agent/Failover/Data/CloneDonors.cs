using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Chooses the member that a node is cloned from. At its end, CLONE waits for every commit that is under way on the donor. A leader's
/// commits wait for acknowledgements, perhaps of the very node that is cloned. So no clone begins from a leader whose commits wait without
/// a follower to acknowledge them; and a leader that is the only possible donor commits nothing until a follower can acknowledge it.
/// </summary>
internal static class CloneDonors
{
    /// <summary>
    /// Possible donors: followers first, by least lag, then the leader. A node that has to be cloned itself is excluded, and so is a
    /// follower whose applier failed, because its data may differ from the leader's.
    /// </summary>
    public static List<MemberReport> For(NodeId recipient, MysqldInput seen, EpochRecord open) =>
    [
        .. seen.Reports.Values
            .Where(r => r.Node != recipient && r is { Mysqld: MysqldState.Running, Status: not null } && r.RoleEpoch == open.Number
                && seen.State.Members.ContainsKey(r.Node) && !MustBeCloned(seen, open, r)
                && (r.Node == open.Leader || r.Status!.ApplierErrorNumber == 0) && MayDonate(recipient, seen, open, r))
            .OrderBy(r => r.Node == open.Leader).ThenByDescending(r => OperatorPreferences.Tags(seen.State, r.Node).CloneFrom)
            .ThenBy(r => r.Status!.LagSeconds ?? double.MaxValue).ThenBy(r => r.Node),
    ];

    /// <summary>The leader's commits wait, and too few followers are attached to acknowledge them.</summary>
    public static bool WaitsInVain(MysqldStatus leader, EpochRecord open) =>
        leader.WaitingSessions > 0 && leader.AttachedAckers < open.AcksNeeded;

    /// <summary>
    /// For the leader: too few followers are attached to acknowledge a commit, and a member has to be cloned before it can be.
    /// </summary>
    public static bool ClonesComeFirst(MysqldInput seen, EpochRecord open, MysqldStatus status) =>
        status.AttachedAckers < open.AcksNeeded && seen.Rules.CloneBeforeCommits && ToBeCloned(seen, open).Any();

    /// <summary>For the leader: it is the only possible donor of a member.</summary>
    public static bool LeaderIsNeeded(MysqldInput seen, EpochRecord open) =>
        ToBeCloned(seen, open).Any(r =>
            For(r.Node, seen, open).FindAll(d => d.Node == seen.Self || Against(seen, r.Node, r.Status, d).IsEmpty) is [var only]
            && only.Node == seen.Self);

    /// <summary>Why MySQL would refuse this clone; empty: nothing is known against it.</summary>
    /// <param name="status">The recipient's status; null: unknown.</param>
    public static ImmutableArray<string> Against(MysqldInput seen, NodeId recipient, MysqldStatus? status, MemberReport donor)
    {
        if (!seen.Rules.CheckBeforeClone || status is null)
        {
            return [];
        }

        var (own, donors) = (seen.State.NameOf(recipient), seen.State.NameOf(donor.Node));
        var refused = CloneRules.Against(status, own, donor.Status!, donors);
        return CloneRules.Against(seen.Reports.GetValueOrDefault(recipient)?.Size, own, donor.Size, donors) is { } tooSmall
            ? refused.Add(tooSmall)
            : refused;
    }

    private static IEnumerable<MemberReport> ToBeCloned(MysqldInput seen, EpochRecord open) =>
        seen.Reports.Values.Where(r => seen.State.Members.ContainsKey(r.Node) && MustBeCloned(seen, open, r));

    /// <summary>The member says so, or it lacks transactions that the leader has purged (older agents do not say so).</summary>
    private static bool MustBeCloned(MysqldInput seen, EpochRecord open, MemberReport report) => report.Node != open.Leader
        && (report.NeedsClone || (report.Status is { } status && seen.Reports.GetValueOrDefault(open.Leader) is { Status: { } leader }
            && !status.Holds.Contains(leader.Purged)));

    /// <summary>R17: a damaged leader is copied only on an operator's request, and only if no sound follower is connected.</summary>
    private static bool MayDonate(NodeId recipient, MysqldInput seen, EpochRecord open, MemberReport donor) =>
        donor.Defect?.SpoilsTables() != true || !seen.Rules.OnlySoundDonors
        || (donor.Node == open.Leader && seen.Reports.GetValueOrDefault(recipient) is { ReinitAsked: true }
            && !seen.Reports.Values.Any(r => r.Node != recipient && r is { Defect: null, NeedsClone: false } && r.Receives(open)));
}
