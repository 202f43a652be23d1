using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// After a rewind or a clone, a follower compares its data with the leader's: always gtid_executed, and a checksum of the table of markers,
/// which only agents write to. That is cheap whatever the size of the data. Other tables are not read.
/// </summary>
internal static class DataCheck
{
    /// <summary>Confirms that the data matches the leader's. Null: no check is pending, or there is no result yet.</summary>
    public static MysqldAction? Decide(MysqldInput seen, EpochRecord open, MysqldStatus status, MemberReport? leader)
    {
        if (seen.Local.Unchecked.Length == 0 || LeaderOf(open, leader) is not { Markers.Length: > 0 } theirs)
        {
            return null;
        }

        // Transactions of the leader's own server, and those of a link, may arrive here before the report that names them.
        var more = seen.State.Link?.Phase == LinkPhase.Following ? GtidSet.Empty
            : status.Executed.Minus(theirs.Executed).WithoutServer(open.ServerUuid);
        return status.Markers == theirs.Markers && status.Executed.Contains(theirs.Executed) && more.IsEmpty
            ? new MysqldAction.NoteChecked(new Reason(
                "checked", $"this node was {seen.Local.Unchecked}: gtid_executed and the markers match the leader's"))
            : null;
    }

    /// <summary>
    /// Describes the difference if two servers have the same transactions but different markers; null: none was found. The sets are read a
    /// moment after the markers, so a single reading proves nothing.
    /// </summary>
    public static string? DifferenceOf(LocalRecord local, ClusterState state, MysqldStatus? status, MemberReport? leader) =>
        local.Unchecked.Length > 0 && state.Current is { Closed: false } open && status is not null
        && LeaderOf(open, leader) is { Markers.Length: > 0 } theirs
        && status.Markers != theirs.Markers && status.Executed.Equals(theirs.Executed)
            ? $"{local.Unchecked}: its markers are {status.Markers}, but the leader's are {theirs.Markers},"
                + $" with the same gtid_executed {status.Executed}"
            : null;

    private static MysqldStatus? LeaderOf(EpochRecord open, MemberReport? leader) =>
        leader is { Leading: true, Status: { } status } && leader.RoleEpoch == open.Number ? status : null;
}
