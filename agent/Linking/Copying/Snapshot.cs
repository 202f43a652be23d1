using System.Data.Common;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>Begins a snapshot of the source whose place in the binary log is exactly known.</summary>
internal static class Snapshot
{
    private const int AttemptsWithoutLock = 100;
    private const int AttemptsWithLock = 10;
    private const int LockTimeout = 1205;
    private const int Deadlock = 1213;

    public static async Task<LinkPosition> BeginAsync(
        TableReader reader, TableReader aside, ServerAccess access, List<TableName> tables,
        CancellationToken cancellation)
    {
        var end = await SourceLog.EndStatementAsync(aside);
        var settings = await aside.RowAsync("SELECT @@global.binlog_order_commits AS ordered");
        var ordered = settings.Flag("ordered");
        for (var attempt = 0; ordered && attempt < AttemptsWithoutLock; attempt++)
        {
            // A transaction is logged before it is visible, and all are visible that were logged before this session's own commit. So
            // the snapshot is exact if that commit is still the last one afterwards.
            var before = await SourceLog.EndAsync(aside);
            var status = await reader.BeginSnapshotAsync(
                "ALTER USER CURRENT_USER() ACCOUNT UNLOCK;", $"; {end}");
            var at = SourceLog.PositionIn(status[0]);
            if (await EndsWithOwnCommitAsync(aside, access.User, before, at))
            {
                return at;
            }

            await Task.Delay(20, cancellation);
        }

        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var urgent = attempt > AttemptsWithLock / 2;
                var take = tables.Count == 0 ? LeaderLock.Rows : LeaderLock.Tables(tables, urgent);
                var status = await LeaderLock.HoldAsync(
                    access, take, _ => reader.BeginSnapshotAsync("", $"; {end}"), cancellation, acrossLink: true);
                return SourceLog.PositionIn(status[0]);
            }
            catch (DbException e) when (MysqlDriver.ErrorNumber(e) is LockTimeout or Deadlock)
            {
                if (attempt >= AttemptsWithLock)
                {
                    throw LinkSessions.Refused(
                        "the source is too busy to begin a snapshot; choose a quieter time");
                }

                await Task.Delay(TimeSpan.FromSeconds(2), cancellation);
            }
        }
    }

    private static async Task<bool> EndsWithOwnCommitAsync(
        TableReader source, string user, LinkPosition from, LinkPosition to)
    {
        if (to.File != from.File)
        {
            return false;
        }

        var events = await source.RunAsync($"{SourceLog.Events(to.File, from.Offset)} LIMIT 1000");
        return events
            .Where(e => e.Number("End_log_pos") == to.Offset)
            .Any(e => e.Text("Info").Contains($"ALTER USER '{user}'", StringComparison.Ordinal));
    }
}
