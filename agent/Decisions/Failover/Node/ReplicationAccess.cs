using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// R5: the members that may replicate from a leader: its ackers, and nodes that have promised to accept nothing from earlier epochs.
/// Another node may still have a receiver that acknowledges, from a time when its acknowledgement counted, and MySQL would count it again.
/// So its account is locked.
/// </summary>
public sealed record ReplicationAccess(
    ImmutableSortedSet<NodeId> LetIn, ImmutableSortedSet<NodeId> LockedOut)
{
    public static ReplicationAccess Of(MysqldInput input, EpochRecord open)
    {
        var others = input.State.Members.Keys.Where(m => m != input.Self).ToImmutableSortedSet();
        if (!input.Rules.LockOutOthers)
        {
            return new ReplicationAccess(others, []);
        }

        var letIn = others.Where(m => MayReplicate(input, open, m)).ToImmutableSortedSet();
        return new ReplicationAccess(letIn, others.Except(letIn).Union(input.State.Removed.Keys));
    }

    public bool Equals(ReplicationAccess? other) =>
        other is not null && LetIn.SetEquals(other.LetIn) && LockedOut.SetEquals(other.LockedOut);

    public override int GetHashCode() => HashCode.Combine(LetIn.Count, LockedOut.Count);

    private static bool MayReplicate(MysqldInput input, EpochRecord open, NodeId member)
    {
        if (open.Ackers.Contains(member))
        {
            return true;
        }

        var mysqld = input.Mysqld;
        var wasLetIn = mysqld.Leads(open) && mysqld.Access?.LetIn.Contains(member) == true;
        var hasPromised = input.ReportOf(member)?.Promise?.Epoch >= open.Number - 1;
        return wasLetIn || hasPromised;
    }
}
