using System.Data.Common;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>Begins a snapshot of the source whose place in the binary log is exactly known.</summary>
internal static class Snapshot
{
    private const int AttemptsWithoutLock = 100, AttemptsWithLock = 10;

    public static async Task<LinkPosition> BeginAsync(TableReader reader, TableReader aside, ServerAccess access, List<TableName> tables,
        CancellationToken cancellation)
    {
        var end = await SourceLog.EndStatementAsync(aside);
        var ordered = (await aside.RowAsync("SELECT @@global.binlog_order_commits AS ordered")).Flag("ordered");
        for (var attempt = 0; ordered && attempt < AttemptsWithoutLock; attempt++)
        {
            // A transaction is logged before it is visible, and all are visible that were logged before this session's own commit. So
            // the snapshot is exact if that commit is still the last one afterwards.
            var before = await SourceLog.EndAsync(aside);
            var at = SourceLog.PositionIn((await reader.BeginSnapshotAsync("ALTER USER CURRENT_USER() ACCOUNT UNLOCK;", $"; {end}"))[0]);
            if (at.File == before.File && (await aside.RunAsync($"{SourceLog.Events(at.File, before.Offset)} LIMIT 1000")).Any(
                e => e.Number("End_log_pos") == at.Offset
                    && e.Text("Info").Contains($"ALTER USER '{access.User}'", StringComparison.Ordinal)))
            {
                return at;
            }

            await Task.Delay(20, cancellation);
        }

        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var take = tables.Count == 0 ? LeaderLock.Rows : LeaderLock.Tables(tables, urgent: attempt > AttemptsWithLock / 2);
                return SourceLog.PositionIn(
                    (await LeaderLock.HoldAsync(access, take, _ => reader.BeginSnapshotAsync("", $"; {end}"), cancellation))[0]);
            }
            catch (DbException e) when (MysqlDriver.ErrorNumber(e) is 1205 or 1213)
            {
                await (attempt < AttemptsWithLock ? Task.Delay(TimeSpan.FromSeconds(2), cancellation)
                    : throw LinkSessions.Refused("the source is too busy to begin a snapshot; choose a quieter time"));
            }
        }
    }
}
