using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// R5: the members that may replicate from a leader: its ackers, and nodes that have promised to accept nothing from earlier epochs.
/// Another node may still have a receiver that acknowledges, from a time when its acknowledgement counted, and MySQL would count it again.
/// So its account is locked.
/// </summary>
public sealed record ReplicationAccess(ImmutableSortedSet<NodeId> LetIn, ImmutableSortedSet<NodeId> LockedOut)
{
    public static ReplicationAccess Of(MysqldInput seen, EpochRecord open)
    {
        var others = seen.State.Members.Keys.Where(m => m != seen.Self).ToImmutableSortedSet();
        var letIn = others.Where(m => open.Ackers.Contains(m) || !seen.Rules.LockOutOthers
            || (seen.Mysqld is { Role: MysqldRole.Leading, Access: { } before } && seen.Mysqld.RoleEpoch == open.Number
                && before.LetIn.Contains(m))
            || seen.Reports.GetValueOrDefault(m)?.Promise?.Epoch >= open.Number - 1).ToImmutableSortedSet();
        return new ReplicationAccess(letIn, seen.Rules.LockOutOthers ? others.Except(letIn).Union(seen.State.Removed.Keys) : []);
    }

    public bool Equals(ReplicationAccess? other) =>
        other is not null && LetIn.SetEquals(other.LetIn) && LockedOut.SetEquals(other.LockedOut);

    public override int GetHashCode() => HashCode.Combine(LetIn.Count, LockedOut.Count);
}
