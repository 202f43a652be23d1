using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>SQL statements about accounts. They contain secrets and are never logged.</summary>
public static class AccountStatements
{
    /// <summary>Only the cluster grants SYSTEM_USER, so an account without it is not one of the cluster's, whatever its name.</summary>
    private const string IsShielded =
        "EXISTS (SELECT 1 FROM mysql.global_grants g WHERE g.USER = u.User AND g.HOST = u.Host AND g.PRIV = 'SYSTEM_USER')";

    /// <summary>Checked first, because the server may no longer lead, and commits may be waiting.</summary>
    internal const string State =
        """
        SELECT @@global.super_read_only AS closed, @@global.log_bin_trust_function_creators AS trusts_creators,
          NOT @@global.rpl_semi_sync_source_enabled OR CAST((SELECT VARIABLE_VALUE FROM performance_schema.global_status
              WHERE VARIABLE_NAME = 'Rpl_semi_sync_source_clients') AS SIGNED)
            >= @@global.rpl_semi_sync_source_wait_for_replica_count AS acknowledged,
          (SELECT COALESCE(MAX(CAST(JSON_EXTRACT(ATTRIBUTE, '$.rights') AS SIGNED)), 0) FROM information_schema.USER_ATTRIBUTES
            WHERE USER = SUBSTRING_INDEX(CURRENT_USER(), '@', 1) AND HOST = 'localhost') AS rights
        """;

    internal static string InForce(string agent) => $"ALTER USER {agent} ATTRIBUTE '{{\"rights\": {Rights.Version}}}'";

    internal const string TrustCreators = "SET GLOBAL log_bin_trust_function_creators = ON";

    /// <summary>
    /// Accounts that MySQL would choose instead of the cluster's own when a node logs in. The cluster's accounts are for any host, and
    /// MySQL prefers accounts for a specific host. (An account with a node's full account name is handled when that node's account is
    /// created.)
    /// </summary>
    internal const string Shadowing =
        $"""
        SELECT u.User AS user, u.Host AS host FROM mysql.user u
          WHERE u.Host <> '%' AND (u.User LIKE 'mysqlha\\_%' OR (u.User = '' AND u.Host <> 'localhost')) AND NOT {IsShielded}
        """;

    /// <summary>The schema's name in a row <c>d</c> of mysql.db has a percent sign or a backslash, in any sql_mode.</summary>
    internal const string IsPattern = "(INSTR(d.Db, '%') OR INSTR(d.Db, CHAR(92 USING ascii)))";

    /// <summary>Grants that were meant as patterns. With partial_revokes MySQL takes them literally, and does not warn.</summary>
    internal const string PatternGrants =
        $"SELECT CONCAT(QUOTE(d.User), '@', QUOTE(d.Host), ' on `', d.Db, '`') AS name FROM mysql.db d WHERE {IsPattern}";

    /// <summary>Whether the account has <see cref="Rights.Inspecting"/>. No row: it is missing, or the agent cannot grant them.</summary>
    internal static string MayInspect(string user) =>
        $"SELECT Show_db_priv = 'Y' AS granted FROM mysql.user WHERE User = {Sql.Quoted(user)} AND Host = '%'"
        + $" AND EXISTS (SELECT 1 FROM information_schema.USER_PRIVILEGES WHERE PRIVILEGE_TYPE = 'SHOW DATABASES' AND {Mine})";

    internal static string MayCompare(string user) =>
        $"SELECT COUNT(*) AS n FROM mysql.user WHERE User = {Sql.Quoted(user)} AND Host = '%' AND Create_tmp_table_priv = 'Y'";

    /// <summary>
    /// Accounts of an adopted server that have a right which the application's account must not obtain, and are not protected by
    /// SYSTEM_USER. Rights on tables count only if they also hold in the schema mysql.
    /// </summary>
    internal const string Administrators =
        $"""
        SELECT u.User AS user, u.Host AS host FROM mysql.user u
          WHERE NOT {IsShielded} AND (
            'Y' IN (u.Super_priv, u.Reload_priv, u.Shutdown_priv, u.File_priv, u.Create_tablespace_priv, u.Repl_slave_priv)
            OR ('Y' IN (u.Select_priv, u.Insert_priv, u.Update_priv, u.Delete_priv, u.Create_priv, u.Drop_priv, u.Alter_priv,
                u.Execute_priv)
              AND NOT COALESCE(JSON_CONTAINS(JSON_EXTRACT(u.User_attributes, '$.Restrictions[*].Database'), '"mysql"'), 0))
            OR EXISTS (SELECT 1 FROM mysql.global_grants g WHERE g.USER = u.User AND g.HOST = u.Host AND g.PRIV NOT IN
              ('FLUSH_PRIVILEGES', 'FLUSH_TABLES', 'ROLE_ADMIN', 'SET_ANY_DEFINER', 'SHOW_ROUTINE', 'XA_RECOVER_ADMIN')))
        """;

    /// <summary>Those of these accounts that can log in.</summary>
    public static string Unlocked(IEnumerable<string> users) =>
        "SELECT u.User AS user FROM mysql.user u WHERE u.account_locked = 'N'"
        + $" AND u.User IN ({string.Join(", ", users.Select(Sql.Quoted))})";

    /// <summary>Those of these accounts that exist.</summary>
    internal static string Named(IEnumerable<string> users) =>
        $"SELECT u.User AS user, {IsShielded} AS shielded, u.account_locked = 'Y' AS locked FROM mysql.user u WHERE u.Host = '%'"
        + $" AND u.User IN ({string.Join(", ", users.Select(Sql.Quoted))})";

    /// <summary>Objects that would run with an account's rights if an account of this name were created.</summary>
    internal static string DefinedBy(string user)
    {
        var definer = Sql.Quoted($"{user}@%");
        return $"""
            SELECT CONCAT(ROUTINE_SCHEMA, '.', ROUTINE_NAME) AS name FROM information_schema.ROUTINES WHERE DEFINER = {definer}
              UNION ALL SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.VIEWS WHERE DEFINER = {definer}
              UNION ALL SELECT CONCAT(TRIGGER_SCHEMA, '.', TRIGGER_NAME) FROM information_schema.TRIGGERS WHERE DEFINER = {definer}
              UNION ALL SELECT CONCAT(EVENT_SCHEMA, '.', EVENT_NAME) FROM information_schema.EVENTS WHERE DEFINER = {definer}
            """;
    }

    internal static string Drop(string account) => $"DROP USER IF EXISTS {account}";

    internal const string Mine =
        "GRANTEE = CONCAT(QUOTE(SUBSTRING_INDEX(CURRENT_USER(), '@', 1)), '@', QUOTE(SUBSTRING_INDEX(CURRENT_USER(), '@', -1)))";

    /// <summary>
    /// Whether the agent has all its rights, and so can grant others theirs (this is the last one that it gets), and whether there is a
    /// root account.
    /// </summary>
    internal const string HasRights =
        $"""
        SELECT COUNT(*) AS n, (SELECT COUNT(*) FROM information_schema.USER_ATTRIBUTES WHERE USER = 'root' AND HOST = 'localhost') AS root
          FROM information_schema.USER_PRIVILEGES WHERE PRIVILEGE_TYPE = 'ALLOW_NONEXISTENT_DEFINER' AND {Mine}
        """;

    /// <summary>Whether this account may grant SYSTEM_USER; in clusters of early versions it may not.</summary>
    internal const string MayShield =
        "SELECT COUNT(*) AS n FROM information_schema.USER_PRIVILEGES"
        + $" WHERE PRIVILEGE_TYPE = 'SYSTEM_USER' AND IS_GRANTABLE = 'YES' AND {Mine}";

    public static string Account(string user, string host) =>
        $"{Sql.Quoted(user)}@{Sql.Quoted(host)}";

    /// <param name="definer">As information_schema shows it.</param>
    public static string Definer(string definer)
    {
        var at = definer.LastIndexOf('@');
        return $"{Sql.Name(definer[..at])}@{Sql.Name(definer[(at + 1)..])}";
    }

    internal static string Account(Row row) => Account(row.Text("user"), row.Text("host"));

    /// <summary>Not written to the binary log, because it is only for this server, and must not wait for an acknowledgement.</summary>
    public static string LockAccounts(IEnumerable<string> users, bool locked)
    {
        var accounts = string.Join(", ", users.Select(user => Account(user, "%")));
        var change = $"ALTER USER IF EXISTS {accounts} ACCOUNT {(locked ? "LOCK" : "UNLOCK")}";
        return $"SET SESSION sql_log_bin = 0; {change}; SET SESSION sql_log_bin = 1";
    }
}
