using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>
/// Keeps foreign readers from the binary log of a leader whose commits wait for followers. MySQL sends a commit before it is acknowledged,
/// so such a reader would keep what a failover undoes.
///
/// Their accounts lose REPLICATION SLAVE only in the server's memory: it is revoked, and then written back into the table, which MySQL
/// does not notice. So clones and backups have the right, and a restart or FLUSH PRIVILEGES brings it back without a write. A note in
/// <c>mysqlha.withheld</c> covers the moment in which the table lacks it.
/// </summary>
public static class LeaderLog
{
    /// <summary>With this account the source of a link follows the cluster. The link itself deals with a failover.</summary>
    public const string WayBackUser = "mysqlha-link";

    internal const string IsForeign = $@"USER NOT LIKE 'mysqlha\\_%' AND USER <> '{WayBackUser}'";

    private const int NoSuchGrant = 1141;

    private const string Holders = $"SELECT User AS user, Host AS host FROM mysql.user WHERE Repl_slave_priv = 'Y' AND {IsForeign}";

    private const string Role =
        """
        SELECT NOT @@global.super_read_only AS writable, @@global.rpl_semi_sync_source_enabled AS waits,
          @@global.performance_schema AS instrumented,
          EXISTS (SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'mysqlha' AND TABLE_NAME = 'withheld') AS has_notes
        """;

    /// <summary>A session keeps the rights of its login. Other accounts with this right may be those of applications.</summary>
    private const string SessionsOfTools =
        "SELECT ID AS id FROM information_schema.PROCESSLIST WHERE CAST(USER AS BINARY) IN (SELECT CAST(User AS BINARY) FROM mysql.user"
        + " WHERE Repl_slave_priv = 'Y' AND User_attributes->'$.metadata.mysqlha.for' IS NOT NULL) AND @@global.read_only";

    private const string CreateNotes =
        "CREATE TABLE IF NOT EXISTS mysqlha.withheld (name CHAR(32) CHARACTER SET utf8mb3 COLLATE utf8mb3_bin NOT NULL,"
        + " host CHAR(255) CHARACTER SET ascii NOT NULL, PRIMARY KEY (name, host)) ENGINE = InnoDB";

    private const string WriteBack =
        "UPDATE mysql.user u JOIN mysqlha.withheld w ON w.name = u.User AND w.host = u.Host SET u.Repl_slave_priv = 'Y'";

    /// <summary>A note that outlived its account would give the right to the next one of that name.</summary>
    private const string ForgetNotes =
        "DELETE FROM mysqlha.withheld WHERE (name, host) NOT IN (SELECT User, Host FROM mysql.user WHERE Repl_slave_priv = 'N')";

    private const string Reload = "FLUSH LOCAL PRIVILEGES";

    /// <summary>For each start of mysqld, outside of the log: its data may be from the moment in which the table lacked a right.</summary>
    public static IReadOnlyList<string> AtStart { get; } = [CreateNotes, WriteBack, ForgetNotes, Reload];

    /// <summary>Whether a foreign account may read the log, or a foreign session does.</summary>
    public static async Task<bool> HasReadersAsync(DbConnection connection)
    {
        try
        {
            return (await connection.QueryAllAsync($"{Holders} LIMIT 1; {Readers(isInstrumented: false)}")).Any(rows => rows.Length > 0);
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            return true; // the agent's rights are of an earlier version
        }
    }

    /// <summary>Before clients can write: like <see cref="KeepAsync"/>, and ends the sessions that tools have opened until then.</summary>
    public static async Task CloseAsync(DbConnection connection, SemaphoreSlim writing, Action<string> ended)
    {
        await KeepAsync(connection, writing, ended);
        foreach (var session in await connection.QueryAsync(SessionsOfTools))
        {
            await Kills.SessionAsync(connection, session.Number("id"));
        }
    }

    /// <summary>On a server that has led: gives the right back. It writes nothing, so the server may be read-only.</summary>
    public static async Task AllowAsync(DbConnection connection)
    {
        var holders = await connection.QueryAsync(Holders);
        if ((await WithRightAsync(connection, holders)).Count < holders.Length)
        {
            await connection.ExecuteAsync(Reload);
        }
    }

    /// <summary>
    /// On a leader: refuses readers or allows them, as its role demands. Call it regularly, because FLUSH PRIVILEGES and each change of an
    /// account bring the right back, and a session keeps what it had at its login.
    /// </summary>
    /// <param name="writing">A demotion waits for it, so that the right is in the table again before the server is read-only.</param>
    /// <param name="ended">Gets each reader that was disconnected.</param>
    public static async Task KeepAsync(DbConnection connection, SemaphoreSlim writing, Action<string> ended)
    {
        var role = await connection.RowAsync(Role);
        if (!role.Flag("writable"))
        {
            return;
        }

        try
        {
            var isUnfinished = role.Flag("has_notes") && await connection.QueryAsync("SELECT 1 FROM mysqlha.withheld LIMIT 1") is [_];
            var holders = role.Flag("waits") ? await WithRightAsync(connection, await connection.QueryAsync(Holders)) : [];
            if (isUnfinished || holders.Count > 0)
            {
                await WithholdAsync(connection, holders, writing);
            }
        }
        finally
        {
            if (role.Flag("waits"))
            {
                await EndReadersAsync(connection, role.Flag("instrumented"), ended);
            }
        }

        if (!role.Flag("waits"))
        {
            await AllowAsync(connection);
        }
    }

    /// <summary>
    /// MySQL builds information_schema.PROCESSLIST as an InnoDB table. If that is read all the time, InnoDB is never idle, and keeps its
    /// changed pages out of the files.
    /// </summary>
    private static string Readers(bool isInstrumented) =>
        $"SELECT ID AS id, USER AS user, HOST AS host FROM {(isInstrumented ? "performance" : "information")}_schema.processlist"
        + $" WHERE COMMAND LIKE 'Binlog Dump%' AND {IsForeign}";

    private static async Task EndReadersAsync(DbConnection connection, bool isInstrumented, Action<string> ended)
    {
        foreach (var reader in await connection.QueryAsync(Readers(isInstrumented)))
        {
            await Kills.SessionAsync(connection, reader.Number("id"));
            ended(LeaderNotices.NameOf(reader));
        }
    }

    /// <summary>The statements go in one message, so the server finishes them also if the agent ends.</summary>
    private static async Task WithholdAsync(DbConnection connection, List<Row> holders, SemaphoreSlim writing)
    {
        var rows = string.Join(", ", holders.Select(h => $"({Sql.Quoted(h.Text("user"))}, {Sql.Quoted(h.Text("host"))})"));
        var accounts = string.Join(", ", holders.Select(AccountStatements.Account));
        var revoke = holders.Count == 0
            ? ""
            : $"REPLACE mysqlha.withheld VALUES {rows}; REVOKE REPLICATION SLAVE ON *.* FROM {accounts} IGNORE UNKNOWN USER;";
        await writing.WaitAsync();
        try
        {
            // A client's lock must not keep a demotion waiting.
            await connection.UnloggedAsync($"SET SESSION lock_wait_timeout = 1; {CreateNotes}; {revoke} {WriteBack}; {ForgetNotes}");
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            await connection.UnloggedAsync(ForgetNotes);
            throw;
        }
        finally
        {
            _ = writing.Release();
        }
    }

    /// <summary>SHOW GRANTS reads the server's memory. Its first line has the global rights.</summary>
    private static async Task<List<Row>> WithRightAsync(DbConnection connection, IEnumerable<Row> accounts)
    {
        var having = new List<Row>();
        foreach (var account in accounts)
        {
            try
            {
                var grants = await connection.QueryAsync($"SHOW GRANTS FOR {AccountStatements.Account(account)}");
                if (grants[0].First.Split(" ON *.* TO ")[0].Contains("REPLICATION SLAVE", StringComparison.Ordinal))
                {
                    having.Add(account);
                }
            }
            catch (DbException e) when (MysqlDriver.ErrorNumber(e) == NoSuchGrant)
            {
                // The account was dropped meanwhile.
            }
        }

        return having;
    }
}
