using System.Globalization;

namespace MySqlHa.Linking;

/// <summary>What Amazon's managed servers cannot do for a link.</summary>
internal static class RdsLimits
{
    /// <summary>The log has to outlast the copy, whose time is unknown. So less than this is only a note.</summary>
    private const int EnoughHours = 24;

    private const string KeepLogs =
        "run CALL mysql.rds_set_configuration('binlog retention hours', 72)";

    public const string NoRetention = $"RDS deletes binary logs within minutes; {KeepLogs}";

    /// <summary>Why no setting or version gives this source a way back; null: there may be one.</summary>
    public static string? NoWayBack(ServerProfile source)
    {
        if (source["aurora_version"].Length > 0)
        {
            return "the source is Aurora, which lacks the procedure that adds to gtid_purged; switch with --no-way-back";
        }

        // Of the servers of RDS, only the writer of a Multi-AZ DB cluster waits for replicas.
        var waitsForReplicas = source["rpl_semi_sync_source_enabled"] == "ON"
            || source["rpl_semi_sync_master_enabled"] == "ON";
        return waitsForReplicas && source.Procedure("rds_kill") is not null
            ? "the source is a Multi-AZ DB cluster, on which RDS refuses to add to gtid_purged; switch with --no-way-back"
            : null;
    }

    /// <summary>A note if the logs are kept for less than a day.</summary>
    public static IEnumerable<string> RetentionNotes(string? hours) =>
        int.TryParse(hours, CultureInfo.InvariantCulture, out var kept) && kept < EnoughHours
            ? [$"RDS keeps binary logs for {hours} h; if the copy may take longer, {KeepLogs}"]
            : [];
}
