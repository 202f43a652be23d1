namespace MySqlHa.Model;

/// <summary>
/// How many transactions a member lacks that the leader had executed when it last reported. The two reports are from slightly different
/// moments, so under load a healthy follower lacks a few.
/// </summary>
/// <param name="Missing">Transactions that it has not received.</param>
/// <param name="Behind">Transactions that it has not applied, received or not.</param>
public readonly record struct GtidGap(long Missing, long Behind)
{
    /// <summary>Null: there is no leader, or one of the two never reported.</summary>
    public static GtidGap? Of(ClusterView view, MemberView member)
    {
        if (view is not { EpochOpen: true, Leader: { } id } || view.Member(id) is not { ReportAgeSeconds: not null } leader
            || member.ReportAgeSeconds is null)
        {
            return null;
        }

        var behind = leader.Executed.Minus(member.Executed);
        return new GtidGap(behind.Minus(member.Received).Count, behind.Count);
    }
}
