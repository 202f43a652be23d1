using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>Lists what would not work as before in adopted data, each with what to do.</summary>
public static class AdoptionNotes
{
    /// <summary>A condition on information_schema.COLUMNS.</summary>
    public const string UsesOldHash =
        $"EXTRA LIKE '%GENERATED%' AND (GENERATION_EXPRESSION REGEXP {OldHash} OR CAST(COLUMN_DEFAULT AS CHAR) REGEXP {OldHash})";

    private const string IsUser = "u.account_locked = 'N' AND u.User NOT LIKE 'mysqlha%' AND u.User NOT LIKE 'mysql.%'";

    private const string Name = "CONCAT(QUOTE(u.User), '@', QUOTE(u.Host))";

    private const string OwnMachine = "u.Host IN ('localhost', '127.0.0.1', '::1')";

    /// <summary>Letters from a to f also occur in IPv6 addresses, which have colons.</summary>
    private const string HostName =
        "(u.Host REGEXP '[g-z]' OR (u.Host REGEXP '[a-f]' AND u.Host NOT LIKE '%:%')) AND u.Host <> 'localhost'";

    private const string OnlyThere = "NOT EXISTS (SELECT 1 FROM mysql.user o WHERE o.User = u.User AND o.Host = '%')";

    /// <summary>Other plugins of a server come from its own options, which the cluster does not read.</summary>
    private const string BuiltIn = "PLUGIN_NAME IN ('caching_sha2_password', 'sha256_password')";

    public const string OldHash = "'(^|[^a-z0-9_])(md5|sha1?)[(]'";

    private static (string Query, string Remedy)[] All(bool ownOptions) =>
    [
        ($"""
            SELECT CONCAT('the account ', {Name}, ' cannot log in: its plugin ', u.plugin, ' is not loaded') AS note FROM mysql.user u
              WHERE {IsUser} AND u.plugin NOT IN (SELECT PLUGIN_NAME FROM information_schema.PLUGINS
                WHERE PLUGIN_TYPE = 'AUTHENTICATION' AND PLUGIN_STATUS = 'ACTIVE' AND {(ownOptions ? BuiltIn : "TRUE")})
                AND u.plugin NOT IN (SELECT p.name FROM mysql.plugin p)
            """,
            "ALTER USER … IDENTIFIED WITH caching_sha2_password BY '…'"),
        ($"""
            SELECT CONCAT('the account ', {Name}, ' can log in on its own machine alone') AS note FROM mysql.user u
              WHERE {IsUser} AND {OwnMachine} AND NOT (u.User = 'root' AND u.Host = 'localhost') AND {OnlyThere}
            """,
            "RENAME USER … TO …@'%', because applications connect from other machines and through the nodes' proxies"),
        ($"""
            SELECT CONCAT('the account ', {Name}, ' cannot log in: host names are not resolved') AS note FROM mysql.user u
              WHERE {IsUser} AND u.User <> '' AND {HostName}
            """,
            "RENAME USER … to one with an address or '%'"),
        ($"""
            SELECT CONCAT('the account ', {Name}, ' can log in from these addresses alone') AS note FROM mysql.user u
              WHERE {IsUser} AND u.User <> '' AND u.Host NOT IN ('%', '') AND NOT {OwnMachine} AND NOT ({HostName}) AND {OnlyThere}
            """,
            "if the nodes have other addresses, RENAME USER … TO …@'%', because clients of the nodes' proxies come from the nodes."
                + " If a node has one of these addresses, every client of its proxy passes the limit"),
        ($"""
            SELECT CONCAT('the account ', {Name}, ' will be dropped: nodes would log in as this account, and fail') AS note
              FROM mysql.user u WHERE {IsUser} AND u.User = '' AND u.Host NOT IN ('%', 'localhost')
            """,
            "use a named account"),
        ($"""
            SELECT CONCAT('the rights of ', QUOTE(d.User), '@', QUOTE(d.Host), ' on ', QUOTE(d.Db),
              ' reach no schema: here names of schemas in GRANT are taken literally') AS note
              FROM mysql.db d WHERE {AccountStatements.IsPattern}
                OR (NOT EXISTS (SELECT 1 FROM information_schema.SCHEMATA s WHERE s.SCHEMA_NAME = d.Db COLLATE utf8mb3_bin)
                  AND EXISTS (SELECT 1 FROM information_schema.SCHEMATA s WHERE s.SCHEMA_NAME LIKE d.Db COLLATE utf8mb3_bin))
            """,
            "GRANT … for each schema by its name"),
        ("""
            SELECT CONCAT('the event ', e.EVENT_SCHEMA, '.', e.EVENT_NAME, ' cannot run: its definer ', e.DEFINER,
              ' does not exist') AS note
              FROM information_schema.EVENTS e WHERE e.STATUS = 'ENABLED'
                AND NOT EXISTS (SELECT 1 FROM mysql.user u WHERE CONCAT(u.User, '@', u.Host) = e.DEFINER)
            """,
            "ALTER DEFINER = … EVENT …"),
        ("""
            SELECT CONCAT('the event ', EVENT_SCHEMA, '.', EVENT_NAME,
              ' does not run: it came here by replication, and is disabled for that') AS note
              FROM information_schema.EVENTS WHERE STATUS LIKE '%SIDE_DISABLED'
            """,
            "ALTER EVENT … ENABLE"),
        ($"""
            SELECT CONCAT('the column ', TABLE_SCHEMA, '.', TABLE_NAME, '.', COLUMN_NAME,
              ' is computed with MD5() or SHA1(), which MySQL 9.6 and newer do not allow') AS note FROM information_schema.COLUMNS
              WHERE {UsesOldHash}
            """,
            "use SHA2() or a trigger, before such a version opens the data"),
    ];

    /// <summary>Changes nothing.</summary>
    /// <param name="ownOptions">The server runs with its owner's options; false: with the cluster's.</param>
    internal static async Task<ImmutableArray<string>> CollectAsync(DbConnection connection, string clientUser, bool ownOptions)
    {
        var notes = ImmutableArray.CreateBuilder<string>();
        foreach (var (query, remedy) in All(ownOptions))
        {
            var found = await connection.QueryAsync(query);
            notes.AddRange(found.Select(row => $"{row.Text("note")}. Remedy: {remedy}"));
        }

        notes.AddRange((await AdoptedRights.NotesAsync(connection, clientUser)).Select(note => $"{note}. Remedy: {AdoptedRights.Remedy}"));
        foreach (var code in await OtherEngines.FindAsync(connection))
        {
            notes.Add($"the {code} will fail: the cluster refuses its engine. Remedy: {OtherEngines.Remedy}");
        }

        if (await UserSchemas.WithoutKeyAsync(connection) is { IsEmpty: false } tables)
        {
            notes.Add(KeyAdvice.For(NewNames.List([.. tables.Select(t => t.ToString())])));
        }

        return notes.ToImmutable();
    }
}
