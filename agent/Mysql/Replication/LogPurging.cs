using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>Purges binary logs. MySQL keeps the file that a reader is in, and all later ones, and gives only a warning.</summary>
public static class LogPurging
{
    /// <summary>ER_CANNOT_PURGE_BINLOG_WITH_BACKUP_LOCK</summary>
    private const int BackupLocked = 4085;

    /// <summary>A reader that keeps up is between two events in one of these looks.</summary>
    private const int Looks = 10;

    private const string Sessions = "SELECT ID AS id FROM information_schema.PROCESSLIST";

    /// <summary>MySQL does not show a reader's file, only whether it has everything.</summary>
    private const string Behind =
        """
        SELECT ID AS id, USER AS user, HOST AS host FROM information_schema.PROCESSLIST
          WHERE COMMAND LIKE 'Binlog Dump%' AND USER NOT LIKE 'mysqlha\\_%' AND COALESCE(STATE, '') NOT LIKE '%has sent all binlog%'
        """;

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(20);

    public static Reason EventOf(string readers, bool ended) => new Reason(
        EventCodes.ReaderBehind,
        ended
            ? $"the disk is nearly full, so {readers} lost the connection to old binary logs. If they are gone, take a new snapshot"
            : $"the disk is short of room, and old binary logs stay because {readers} still reads them."
                + " Let it catch up, or it is disconnected before the disk is full");

    /// <summary>Returns the readers that were in the way, as user@host.</summary>
    internal static async Task<ImmutableArray<string>> RunAsync(DbConnection connection, string firstToKeep, bool endsReaders)
    {
        if (await IsHeldAsync(connection, firstToKeep) is false || await BehindAsync(connection) is not { Count: > 0 } readers)
        {
            return [];
        }

        if (endsReaders)
        {
            _ = await Kills.AllAsync(connection, Sessions, among: [.. readers.Select(reader => reader.Number("id"))]);
            _ = await IsHeldAsync(connection, firstToKeep);
        }

        return [.. readers.Select(LeaderNotices.NameOf).Distinct()];
    }

    /// <summary>Purges, and returns whether a reader has kept an earlier log.</summary>
    private static async Task<bool> IsHeldAsync(DbConnection connection, string firstToKeep)
    {
        try
        {
            var answers = await connection.QueryAllAsync($"{Statements.PurgeLogs(firstToKeep)}; SHOW BINARY LOGS");
            return answers[^1][0].First != firstToKeep;
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == BackupLocked)
        {
            return false; // the cluster's own checks take that lock for a moment, and the next purge comes soon
        }
    }

    private static async Task<List<Row>> BehindAsync(DbConnection connection)
    {
        List<Row> readers = [.. await connection.QueryAsync(Behind)];
        for (var look = 1; look < Looks && readers.Count > 0; look++)
        {
            await Task.Delay(BetweenLooks);
            var still = (await connection.QueryAsync(Behind)).Select(row => row.Number("id")).ToHashSet();
            _ = readers.RemoveAll(reader => !still.Contains(reader.Number("id")));
        }

        return readers;
    }
}
