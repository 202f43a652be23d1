using System.Diagnostics.CodeAnalysis;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>Which node makes the base copies, surveys them and tests their restore.</summary>
internal static class CopyDuty
{
    /// <summary>
    /// The healthy follower with the highest number, because those with low numbers are more likely to lead next; one with the leader's
    /// series of MySQL if there is one. A single node copies itself.
    /// </summary>
    public static NodeId? Copier(ClusterView view) => view.Standby?.AwaitsData() == true ? null
        : view.Standalone ? view.Self
        : view.Members.Where(m => m is { Role: MemberRole.Follower, Health: MemberHealth.Ok })
            .MaxBy(m => (HasLeadersSeries(view, m.Id), m.Number))?.Id;

    public static bool IsOwnJob([NotNullWhen(true)] ClusterView? view) =>
        view is { Established: true } && Copier(view) == view.Self;

    /// <summary>While no node can make copies, the last one that could keeps reporting their problems.</summary>
    public static bool IsAnotherNodesJob(ClusterView? view) =>
        view is { Established: true } && Copier(view) is { } copier && copier != view.Self;

    /// <summary>A server restores only copies and logs of its own series or an older one, so each change needs a new copy.</summary>
    public static bool HasLeadersSeries(ClusterView view, NodeId member)
    {
        if (view.Leader is not { } leader)
        {
            return true;
        }

        var version = view.Member(member)?.MysqlVersion;
        return MysqlVersions.CompareSeries(version, view.Member(leader)?.MysqlVersion) == 0;
    }
}
