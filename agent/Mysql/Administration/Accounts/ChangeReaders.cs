using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// Keeps readers of a leader's binary log from acknowledging commits. MySQL counts every reader that asks for it, and no privilege controls
/// that. A reader that is only disconnected comes back at once, so its account also loses the right to read the log.
/// This concerns those that <see cref="LeaderLog"/> does not keep out: a link's source, and others for a moment.
/// </summary>
public sealed class ChangeReaders
{
    /// <summary>A replica of MySQL 8.4 sets both variables.</summary>
    private const string Acknowledging =
        """
        SELECT @@global.performance_schema AS named;
        SELECT DISTINCT t.PROCESSLIST_ID AS id, t.PROCESSLIST_USER AS user, COALESCE(t.PROCESSLIST_HOST, '') AS host
          FROM performance_schema.user_variables_by_thread v JOIN performance_schema.threads t USING (THREAD_ID)
          WHERE v.VARIABLE_NAME IN ('rpl_semi_sync_replica', 'rpl_semi_sync_slave') AND v.VARIABLE_VALUE <> '0'
            AND t.PROCESSLIST_COMMAND LIKE 'Binlog Dump%' AND t.PROCESSLIST_USER NOT LIKE 'mysqlha\\_%'
        """;

    private const string Counted =
        "SELECT VARIABLE_VALUE AS n FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_source_clients'";

    /// <summary>
    /// The count is read twice, because a member may connect or disconnect meanwhile. A killed session counts until it has ended.
    /// </summary>
    private const string Reading =
        $"""
        {Counted};
        SELECT ID AS id, USER AS user, HOST AS host, USER LIKE 'mysqlha\\_%' OR COMMAND = 'Killed' AS known
          FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%' OR COMMAND = 'Killed';
        {Counted}
        """;

    private const string Sessions = "SELECT ID AS id FROM information_schema.PROCESSLIST";

    private readonly ConcurrentQueue<Reason> _notices = new();
    private readonly ConcurrentDictionary<string, Nothing> _revokedHere = new();

    /// <summary>Returns whether there were any, after MySQL has stopped counting them.</summary>
    public async Task<bool> EndAsync(DbConnection connection)
    {
        var answers = await connection.QueryAllAsync(Acknowledging);
        var named = answers[0][0].Flag("named");
        var readers = named ? answers[1] : await SuspectsAsync(connection);
        if (readers.IsEmpty)
        {
            return false;
        }

        try
        {
            foreach (var user in readers.Select(r => r.Text("user")).Distinct())
            {
                // Not logged yet: perhaps no member is attached, and none can log in while such a statement waits for one.
                var accounts = await connection.QueryAsync(
                    $"SELECT USER AS user, HOST AS host FROM information_schema.USER_ATTRIBUTES WHERE USER = {Sql.Quoted(user)}");
                await connection.UnloggedAsync([.. accounts.Select(Revoke)]);
                _revokedHere[user] = default;
            }
        }
        finally
        {
            var ids = readers.Select(r => r.Number("id")).ToHashSet();
            _ = await Kills.AllAsync(connection, Sessions, among: ids);
        }

        var isCertain = named || readers.Length == 1;
        var did = isCertain ? "acknowledged" : "may be the reader that acknowledged";
        foreach (var reader in readers)
        {
            var who = $"{PlainText.OneLine(reader.Text("user"))}@{reader.Text("host")}";
            _notices.Enqueue(new Reason(
                EventCodes.ReaderEnded,
                $"{who} read the binary log and {did} commits as if it were a member: its connection"
                + " was ended, and its account lost REPLICATION SLAVE. Switch its semi-sync off,"
                + " and give it a new account with 'mysqlha user add'"));
        }

        return true;
    }

    /// <summary>Takes the right away on the followers too. Call it only while members acknowledge commits.</summary>
    internal async Task ReplicateAsync(DbConnection connection)
    {
        foreach (var user in _revokedHere.Keys)
        {
            // An account that was created again meanwhile keeps the right.
            var accounts = $"SELECT User AS user, Host AS host FROM mysql.user WHERE Repl_slave_priv = 'N' AND User = {Sql.Quoted(user)}";
            foreach (var account in await connection.QueryAsync(accounts))
            {
                await connection.ExecuteAsync(Revoke(account));
            }

            _ = _revokedHere.TryRemove(user, out _);
        }
    }

    /// <summary>Returns the notices that have not been reported yet.</summary>
    internal IEnumerable<Reason> TakeNotices()
    {
        while (_notices.TryDequeue(out var reason))
        {
            yield return reason;
        }
    }

    /// <summary>
    /// Without performance_schema MySQL shows only how many readers acknowledge. If the members do not explain that number, it may be any
    /// of the others.
    /// </summary>
    private static async Task<ImmutableArray<Row>> SuspectsAsync(DbConnection connection)
    {
        var answers = await connection.QueryAllAsync(Reading);
        var counted = Math.Min(answers[0][0].Number("n"), answers[2][0].Number("n"));
        var sessions = answers[1];
        var known = sessions.Count(r => r.Flag("known"));
        return counted > known ? [.. sessions.Where(r => !r.Flag("known"))] : [];
    }

    private static string Revoke(Row account) =>
        $"REVOKE REPLICATION SLAVE ON *.* FROM {AccountStatements.Account(account)} IGNORE UNKNOWN USER";
}
