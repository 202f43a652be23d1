using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>
/// Takes over existing data for a new cluster: checks whether that is possible, then adds the cluster's accounts. It uses the socket of a
/// private server without password checks.
/// </summary>
public static class Adopting
{
    private const int MaxNames = 10;

    private const string OtherEngines =
        """
        SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME, ' (', ENGINE, ')') AS name FROM information_schema.TABLES
          WHERE TABLE_TYPE = 'BASE TABLE' AND ENGINE <> 'InnoDB'
            AND TABLE_SCHEMA NOT IN ('mysql', 'sys', 'performance_schema', 'information_schema') ORDER BY 1
        """;

    private const string Sources =
        "SELECT CONCAT('''', Channel_name, ''' from ', Host) AS name FROM mysql.slave_master_info WHERE Host <> ''";

    // This schema is created before the accounts. If it exists, the accounts are from an earlier attempt.
    private const string OwnSchema = "SELECT COUNT(*) AS there FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = 'mysqlha'";

    // The application's account of a restored cluster becomes that of the new one.
    private const string NotRestored = $"JSON_EXTRACT(User_attributes, '$.metadata.{RestoredData.Mark}') IS NULL";

    /// <summary>
    /// Refuses with all reasons, and writes nothing, if the data cannot be used. Otherwise runs the statements without writing to the
    /// binary log, and adds one transaction that was never in a binary log. Because of it, no empty server and no other data appears to
    /// hold the same data, and every other node has to be cloned.
    /// </summary>
    /// <param name="statements">From <see cref="BootstrapSql.Statements"/> and similar; each may be repeated.</param>
    /// <param name="application">Must not exist in the data already, because its password would be changed.</param>
    /// <param name="mark">A random uuid.</param>
    /// <param name="warn">Receives what will not work as before, before anything is written.</param>
    public static async Task<Outcome<Nothing>> AdoptAsync(
        string socket, IReadOnlyList<string> statements, MysqlAccount application, Guid mark, Action<string> warn,
        CancellationToken cancellation)
    {
        await using var session = new MysqlSession(new ServerAccess(socket, "root", ""));
        return await Outcomes.RunAsync(session, connection => AdoptAsync(connection, statements, application, mark, warn), cancellation);
    }

    private static async Task<Nothing> AdoptAsync(
        DbConnection connection, IReadOnlyList<string> statements, MysqlAccount application, Guid mark, Action<string> warn)
    {
        var problems = await ProblemsAsync(connection, application.User, MaxNames);
        if (problems.Count > 0)
        {
            throw new RefusedException(RefusalReason.Unfit, string.Join("; ", problems));
        }

        foreach (var note in await AdoptionNotes.CollectAsync(connection, application.User, ownOptions: false))
        {
            warn(note);
        }

        await connection.ExecuteAsync("SET SESSION sql_log_bin = 0");
        // A server without password checks has not loaded its accounts yet.
        await connection.ExecuteAsync("FLUSH PRIVILEGES");
        foreach (var statement in statements)
        {
            await connection.ExecuteAsync(statement);
        }

        foreach (var shield in await AccountReconciler.ShieldsAsync(connection, application))
        {
            await connection.ExecuteAsync(shield);
        }

        await AdoptedRights.ReduceAsync(connection, application.User);

        // The data may come from a replica, whose log says that its events are enabled.
        var events = await connection.QueryAsync(Events.All);
        if (events.Length > 0)
        {
            _ = await DisabledEvents.DeclareAsync(connection, events.Where(row => !row.Flag("enabled")));
        }

        var addMark = string.Create(CultureInfo.InvariantCulture, $"SET GLOBAL gtid_purged = '+{mark:D}:1'");
        await connection.ExecuteAsync(addMark);
        return default;
    }

    /// <summary>Why the data cannot be used, with at most this many names in each reason.</summary>
    internal static async Task<List<string>> ProblemsAsync(DbConnection connection, string clientUser, int most)
    {
        var problems = new List<string>();
        var tables = await connection.QueryAsync(OtherEngines);
        if (tables.Length > 0)
        {
            problems.Add(
                "tables that are not InnoDB cannot be replicated safely (ALTER TABLE … ENGINE = InnoDB, or drop them): " + Some(tables));
        }

        var sources = await connection.QueryAsync(Sources);
        if (sources.Length > 0)
        {
            problems.Add(
                $"it replicates by channel {Some(sources)}; run STOP REPLICA and RESET REPLICA ALL after everything is applied");
        }

        var prepared = await connection.QueryAsync(PreparedBranches.List);
        if (prepared.Length > 0)
        {
            problems.Add($"{prepared.Length} prepared XA transactions are open; commit them or roll them back");
        }

        if (await IsOwnersAccountAsync(connection, clientUser))
        {
            problems.Add($"it has an account '{clientUser}'@'%', but the cluster creates an account of that name (key client-user);"
                + " choose another name");
        }

        return problems;

        string Some(ImmutableArray<Row> rows)
        {
            var first = string.Join(", ", rows.Take(most).Select(r => r.Text("name")));
            return rows.Length > most ? $"{first} and {rows.Length - most} more" : first;
        }
    }

    private static async Task<bool> IsOwnersAccountAsync(DbConnection connection, string user)
    {
        var wasAttempted = (await connection.RowAsync(OwnSchema)).Number("there") > 0;
        if (wasAttempted)
        {
            return false;
        }

        var accounts = await connection.QueryAsync(
            $"SELECT User AS name FROM mysql.user WHERE User = {Sql.Quoted(user)} AND Host = '%' AND {NotRestored}");
        return accounts.Length > 0;
    }
}
