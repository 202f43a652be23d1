using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// After a rewind or a clone, a follower compares its data with the leader's: always gtid_executed, and a checksum of the table of markers,
/// which only agents write to. That is cheap whatever the size of the data. Other tables are not read.
/// </summary>
public static class DataCheck
{
    /// <summary>Confirms that the data matches the leader's. Null: no check is pending, or there is no result yet.</summary>
    public static MysqldAction? Decide(
        MysqldInput input, EpochRecord open, MysqldStatus status, MemberReport? leader)
    {
        if (input.Local.Unchecked.Length == 0
            || LeaderOf(open, leader) is not { Markers.Length: > 0 } theirs)
        {
            return null;
        }

        // Transactions of the leader's own server, and those that it applies, may arrive here before the report that names them.
        var leaderFollows = input.State is { Link.Phase: LinkPhase.Following } or { Standby.Phase: StandbyPhase.Following };
        var surplus = leaderFollows
            ? GtidSet.Empty
            : status.Executed.Minus(theirs.Executed).WithoutServer(open.ServerUuid);
        var sameTransactions = surplus.IsEmpty && status.Executed.Contains(theirs.Executed);
        if (!sameTransactions || status.Markers != theirs.Markers)
        {
            return null;
        }

        return new MysqldAction.NoteChecked(new Reason(
            ReasonCodes.Checked,
            $"this node was {input.Local.Unchecked}:"
                + " gtid_executed and the markers match the leader's"));
    }

    /// <summary>
    /// Describes the difference if two servers have the same transactions but different markers; null: none was found. The sets are read a
    /// moment after the markers, so a single reading proves nothing.
    /// </summary>
    public static string? DifferenceOf(
        LocalRecord local, ClusterState state, MysqldStatus? status, MemberReport? leader)
    {
        if (local.Unchecked.Length == 0 || state.Current is not { Closed: false } open)
        {
            return null;
        }

        if (status is null || LeaderOf(open, leader) is not { Markers.Length: > 0 } theirs)
        {
            return null;
        }

        var differs = status.Markers != theirs.Markers && status.Executed.Equals(theirs.Executed);
        return differs
            ? $"{local.Unchecked}: its markers are {status.Markers},"
                + $" but the leader's are {theirs.Markers},"
                + $" with the same gtid_executed {status.Executed}"
            : null;
    }

    private static MysqldStatus? LeaderOf(EpochRecord open, MemberReport? leader) =>
        leader is { Leading: true } && leader.RoleEpoch == open.Number ? leader.Status : null;
}
