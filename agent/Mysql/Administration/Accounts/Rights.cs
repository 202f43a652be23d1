using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>
/// The rights of each account, as statements that may be repeated. No account outside the cluster's own gets a right with which it could
/// change read_only, semi-synchronous replication or replication, stop a server, or act as one of the cluster's accounts. SYSTEM_USER
/// protects an account; other accounts that have it cannot also create accounts, pass rights on, take roles or end sessions. RELOAD is only
/// for the agent, because it allows RESET BINARY LOGS AND GTIDS.
/// </summary>
public static class Rights
{
    /// <summary>The privileges of an application in its schemas.</summary>
    private const string Data = $"{Reads}, {Writes}";

    private const string Reads = "SELECT, EXECUTE, SHOW VIEW";

    private const string Writes =
        "INSERT, UPDATE, DELETE, CREATE, DROP, REFERENCES, INDEX, ALTER, CREATE TEMPORARY TABLES, LOCK TABLES, CREATE VIEW, CREATE ROUTINE,"
        + " ALTER ROUTINE, EVENT, TRIGGER";

    private const string TableWrites = "INSERT, UPDATE, DELETE, CREATE, DROP, REFERENCES, INDEX, ALTER, LOCK TABLES, TRIGGER";

    private const string PerformanceWrites = "INSERT, UPDATE, DELETE, DROP, LOCK TABLES";

    /// <summary>The version of these rights, which an attribute of the agent's account names when they are in force.</summary>
    internal const int Version = 2;

    private const string Election = BootstrapSql.ElectionSchema;

    /// <summary>Tables of the schema mysql that administrators and frameworks read. They hold no state of replication.</summary>
    private static readonly string[] ReadableTables =
    [
        "db", "tables_priv", "columns_priv", "procs_priv", "global_grants", "role_edges", "default_roles", "time_zone", "time_zone_name",
        "time_zone_transition", "time_zone_transition_type", "innodb_table_stats", "innodb_index_stats", "slow_log",
    ];

    /// <summary>
    /// The agent's own rights, with which it can grant the others. Only the agent may name definers that do not exist. Otherwise an account
    /// that somebody created under one of the cluster's names, and used as the definer of an object, could not be dropped.
    /// </summary>
    /// <param name="user">Quoted, with its host, as in all of these.</param>
    internal static IReadOnlyList<string> Agent(string user) =>
    [
        $"GRANT {Data}, CREATE USER, PROCESS, RELOAD, REPLICATION CLIENT, REPLICATION SLAVE, SHOW DATABASES ON *.* TO {user}"
            + " WITH GRANT OPTION",
        "GRANT CONNECTION_ADMIN, FLUSH_PRIVILEGES, FLUSH_STATUS, FLUSH_TABLES, FLUSH_USER_RESOURCES, ROLE_ADMIN, SET_ANY_DEFINER,"
            + $" SHOW_ROUTINE, SYSTEM_USER, XA_RECOVER_ADMIN ON *.* TO {user} WITH GRANT OPTION",
        "GRANT ALLOW_NONEXISTENT_DEFINER, BINLOG_ADMIN, CLONE_ADMIN, REPLICATION_SLAVE_ADMIN, SESSION_VARIABLES_ADMIN,"
            + $" SYSTEM_VARIABLES_ADMIN ON *.* TO {user}",
    ];

    /// <summary>
    /// The rights of the application's account, for people, installers and migrations. What it may not do in the cluster's and the system's
    /// schemas, the accounts that it creates may not do either, because the restriction is passed on with the right.
    /// </summary>
    internal static IReadOnlyList<string> Application(string user) =>
    [
        $"GRANT {Data}, CREATE USER, PROCESS, REPLICATION CLIENT ON *.* TO {user} WITH GRANT OPTION",
        $"GRANT FLUSH_PRIVILEGES, FLUSH_TABLES, SHOW_ROUTINE, XA_RECOVER_ADMIN ON *.* TO {user} WITH GRANT OPTION",
        $"GRANT ROLE_ADMIN, SET_ANY_DEFINER ON *.* TO {user}",
        $"GRANT {Reads} ON sys.* TO {user}", // earlier versions took it away
        .. Restrictions(user),
        $"GRANT SELECT ON mysql.user TO {user}", // SHOW GRANTS FOR another account
    ];

    /// <summary>More rights of the application's account. The last one shows that all were granted.</summary>
    internal static IReadOnlyList<string> Inspecting(string user) =>
        [.. SystemTables(user), $"GRANT SHOW DATABASES ON *.* TO {user}"];

    /// <summary>
    /// root is locked and has only an application's rights, so objects of a dump with <c>DEFINER=root@localhost</c> run, and can do no
    /// harm.
    /// </summary>
    internal static IReadOnlyList<string> Root(string user) =>
    [
        $"ALTER USER {user} IDENTIFIED BY RANDOM PASSWORD ACCOUNT LOCK",
        $"REVOKE ALL PRIVILEGES, GRANT OPTION FROM {user}",
        $"GRANT {Data} ON *.* TO {user}",
        .. Restrictions(user),
    ];

    /// <summary>Only root, or a server without password checks, can revoke this from root. It would let root act as any account.</summary>
    internal static string NoProxy(string user) => $"REVOKE PROXY ON ''@'' FROM {user}";

    /// <summary>
    /// Lets the account for clones, which can copy all data anyway, read it for comparisons. MySQL shows triggers and events only to
    /// accounts that could create them, and the exact labels of an ENUM only in a temporary table.
    /// </summary>
    internal static IReadOnlyList<string> Comparing(string user) =>
    [
        $"GRANT UPDATE ON performance_schema.threads TO {user}",
        $"GRANT SELECT, LOCK TABLES, SHOW VIEW, TRIGGER, EVENT, CREATE TEMPORARY TABLES ON *.* TO {user}",
    ];

    internal static IReadOnlyList<string> Exporter(string user) =>
    [
        $"GRANT PROCESS, REPLICATION CLIENT, SHOW VIEW ON *.* TO {user}",
        $"GRANT SELECT ON performance_schema.* TO {user}",
        $"GRANT SELECT, EXECUTE ON sys.* TO {user}",
        .. Without("SHOW VIEW", user, "mysql", "mysqlha"),
    ];

    internal static IReadOnlyList<string> ChangeReader(string user) =>
    [
        $"GRANT SELECT, LOCK TABLES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO {user}",
        $"GRANT FLUSH_TABLES ON *.* TO {user}",
        .. Without("SELECT, LOCK TABLES", user, "mysql", "mysqlha"),
    ];

    /// <summary>One statement for the tables: gh-ost looks for ten names in one line of SHOW GRANTS.</summary>
    internal static IReadOnlyList<string> SchemaChange(string user) =>
    [
        $"GRANT SELECT, {TableWrites}, PROCESS, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO {user}",
        .. Without($"SELECT, {TableWrites}", user, "mysql", "mysqlha"),
        .. Without(TableWrites, user, Election, "sys"),
        .. Without(PerformanceWrites, user, "performance_schema"),
    ];

    /// <summary>Includes the schema <c>mysql</c>, because a dump of all databases is empty without it.</summary>
    internal static IReadOnlyList<string> Backup(string user) =>
    [
        $"GRANT SELECT, LOCK TABLES, SHOW VIEW, EVENT, TRIGGER, PROCESS, REPLICATION CLIENT ON *.* TO {user}",
        $"GRANT FLUSH_TABLES, SHOW_ROUTINE ON *.* TO {user}",
        .. Without("SELECT, LOCK TABLES, SHOW VIEW, EVENT, TRIGGER", user, "mysqlha"),
    ];

    internal static IReadOnlyList<string> Operator(string user) =>
    [
        $"GRANT {Data}, PROCESS, REPLICATION CLIENT ON *.* TO {user}",
        $"GRANT FLUSH_PRIVILEGES, FLUSH_STATUS, FLUSH_TABLES, FLUSH_USER_RESOURCES, SHOW_ROUTINE, XA_RECOVER_ADMIN ON *.* TO {user}",
        .. Without(Data, user, "mysql", "mysqlha"),
        .. Without(Writes, user, Election),
        $"GRANT SELECT ON mysql.user TO {user}",
        .. SystemTables(user),
    ];

    /// <summary>Without EXECUTE, because a routine can write with its definer's rights.</summary>
    /// <param name="schema">Null: all of the users' schemas.</param>
    internal static IReadOnlyList<string> Reader(string user, string? schema) => schema is not null
        ? [$"GRANT SELECT, SHOW VIEW ON {Sql.Name(schema)}.* TO {user}"]
        :
        [
            $"GRANT SELECT, SHOW VIEW ON *.* TO {user}",
            .. Without("SELECT, SHOW VIEW", user, "mysql", "mysqlha", Election, "sys"),
            .. Without("SELECT", user, "performance_schema"),
        ];

    /// <summary>Accounts without SYSTEM_USER can neither alter this account nor act as it.</summary>
    internal static string Shield(string user) => $"GRANT SYSTEM_USER ON *.* TO {user}";

    /// <summary>All rights on data in one schema.</summary>
    internal static string Schema(string user, string schema) =>
        $"GRANT {Data} ON {Sql.Name(schema)}.* TO {user}";

    /// <summary>Monitoring tools that explain statements create procedures there.</summary>
    internal static string Procedures(string user, string schema) =>
        $"GRANT EXECUTE, CREATE TEMPORARY TABLES ON {Sql.Name(schema)}.* TO {user}";

    /// <summary>The privileges that can be granted on a schema.</summary>
    public static string[] OnData { get; } = Data.Split(", ");

    /// <summary>The global privileges that an account of an application may have.</summary>
    public static string[] OfApplications { get; } =
        $"{Data}, CREATE USER, PROCESS, REPLICATION CLIENT, FLUSH_PRIVILEGES, FLUSH_TABLES, SHOW_ROUTINE, XA_RECOVER_ADMIN".Split(", ");

    /// <param name="held">The account's global privileges; null: all on data.</param>
    public static IEnumerable<string> Restrictions(string user, IEnumerable<string>? held = null)
    {
        return
        [
            .. Held(Data, "mysql", "mysqlha"),
            .. Held(Writes, Election, "sys"),
            .. Held(PerformanceWrites, "performance_schema"),
        ];

        IEnumerable<string> Held(string privileges, params string[] schemas)
        {
            var some = string.Join(", ", privileges.Split(", ").Intersect(held ?? OfApplications));
            return some.Length > 0 ? Without(some, user, schemas) : [];
        }
    }

    private static IEnumerable<string> SystemTables(string user) =>
        ReadableTables.Select(table => $"GRANT SELECT ON mysql.{table} TO {user}");

    /// <summary>Partial revokes (https://dev.mysql.com/doc/refman/8.4/en/partial-revokes.html).</summary>
    private static IEnumerable<string> Without(string privileges, string user, params string[] schemas) =>
        schemas.Select(schema => $"REVOKE {privileges} ON {schema}.* FROM {user}");
}
