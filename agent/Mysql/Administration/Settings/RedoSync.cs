using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>R24: whether a server's commits wait for the sync of its redo log.</summary>
/// <param name="IsSkipped">They do not.</param>
/// <param name="Obstacle">Why a replay is not proved for this server; null: it is.</param>
public sealed record RedoSync(bool IsSkipped, string? Obstacle)
{
    public const string Skip = "SET GLOBAL innodb_flush_log_at_trx_commit = 2";
    public const string SyncNow = "FLUSH LOCAL ENGINE LOGS";
    public const string Resume = $"SET GLOBAL innodb_flush_log_at_trx_commit = 1; {SyncNow}";

    /// <summary>What InnoDB has after a power loss is no contract of MySQL, so each series is tested.</summary>
    private static readonly string[] ProvedSeries = ["8.4", "9.7"];

    private static readonly (string Name, string Value)[] Required =
    [
        ("sync_binlog", "1"),
        ("binlog_order_commits", "1"),
        ("binlog_checksum", "CRC32"),
        ("binlog_encryption", "0"),
        ("binlog_transaction_compression", "0"),
        ("innodb_log_group_home_dir", "./"),
    ];

    private static readonly string Query =
        "SELECT @@global.innodb_flush_log_at_trx_commit <> 1 AS skipped, SUBSTRING_INDEX(@@global.version, '.', 2) AS series"
        + string.Concat(Required.Select(setting => $", @@global.{setting.Name} AS {setting.Name}"));

    public static async Task<RedoSync> ReadAsync(DbConnection connection)
    {
        var row = await connection.RowAsync(Query);
        return new RedoSync(row.Flag("skipped"), ObstacleIn(row));
    }

    /// <summary>For changes outside of the binary log, which no replay would bring back.</summary>
    internal static async Task SyncIfSkippedAsync(DbConnection connection)
    {
        if (await ReadAsync(connection) is { IsSkipped: true })
        {
            await connection.ExecuteAsync(SyncNow);
        }
    }

    private static string? ObstacleIn(Row row)
    {
        var series = row.Text("series");
        if (!ProvedSeries.Contains(series))
        {
            return $"it needs MySQL {string.Join(" or ", ProvedSeries)}, and this is {series}";
        }

        var differing = Required.Where(setting => row.Text(setting.Name) != setting.Value);
        var needs = differing.Select(setting => $"it needs {setting.Name} = {setting.Value}");
        return needs.FirstOrDefault();
    }
}
