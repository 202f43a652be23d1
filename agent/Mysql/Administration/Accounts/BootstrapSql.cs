using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>
/// The accounts that every node has from its first start. They are the same on all nodes, because a clone copies the donor's.
/// </summary>
/// <param name="Agent">The agent's own account, for the local socket only.</param>
/// <param name="Replication">
/// The account with which nodes replicate from their source; <see cref="BootstrapSql.ReplicationAccount"/> creates more.
/// </param>
/// <param name="Cloning">The account with which a node clones a donor.</param>
/// <param name="Application">
/// The application's account, without administrative rights: it is subject to read-only and offline mode. Null: none.
/// </param>
/// <param name="Election">Owns <see cref="BootstrapSql.ElectionSchema"/> and nothing else. Null for none.</param>
public sealed record ClusterAccounts(
    MysqlAccount Agent, MysqlAccount Replication, MysqlAccount Cloning, MysqlAccount? Application, MysqlAccount? Election = null);

/// <summary>
/// Statements for a new data directory. They are not written to the binary log, so a new node's GTID set is empty and the nodes' sets
/// agree. Least privilege: no account has ALL or SUPER, and root is locked.
/// </summary>
public static class BootstrapSql
{
    /// <summary>
    /// The schema with the leases of applications, if that is installed. The application's account can only call its procedures.
    /// </summary>
    internal const string ElectionSchema = "mysqlha_election";

    private const string Root = "'root'@'localhost'";

    public static string Render(ClusterAccounts accounts)
    {
        string[] statements = [.. Statements(accounts), Rights.NoProxy(Root), .. Rights.Root(Root)];
        return string.Concat(statements.Select(statement => $"{statement};\n"));
    }

    /// <summary>
    /// The same for adopted data. Each statement may be repeated: accounts of an earlier attempt get these passwords, and the data's own
    /// accounts stay as they are.
    /// </summary>
    public static IReadOnlyList<string> Statements(ClusterAccounts accounts)
    {
        var agent = AccountStatements.Account(accounts.Agent.User, "localhost");
        var cloning = Anywhere(accounts.Cloning);
        List<string> statements =
        [
            "SET SESSION sql_log_bin = 0",
            "SET SESSION sql_mode = 'STRICT_TRANS_TABLES'",
            "CREATE SCHEMA IF NOT EXISTS mysqlha DEFAULT CHARACTER SET utf8mb4",
            "CREATE TABLE IF NOT EXISTS mysqlha.marker (slot INT UNSIGNED NOT NULL PRIMARY KEY, epoch BIGINT UNSIGNED NOT NULL,"
                + " written_at DATETIME(6) NOT NULL) ENGINE = InnoDB",
            .. CreateUser($"{agent} IDENTIFIED BY {Sql.Quoted(accounts.Agent.Password)}"),
            .. Rights.Agent(agent),
            AccountStatements.InForce(agent),
            .. ReplicationAccount(accounts.Replication),
            .. CreateUser($"{Remote(accounts.Cloning)} REQUIRE SSL"),
            // CONNECTION_ADMIN: a donor may be closed to ordinary clients.
            $"GRANT BACKUP_ADMIN, CONNECTION_ADMIN, SYSTEM_USER ON *.* TO {cloning}",
            .. Rights.Comparing(cloning),
        ];
        if (accounts.Application is { } application)
        {
            statements.AddRange(ApplicationAccount(application));
            statements.AddRange(Rights.Inspecting(Anywhere(application)));
            statements.Add(ApplicationPassword.Reset(accounts));
        }

        if (accounts.Election is { } election)
        {
            statements.AddRange(CreateUser($"{Remote(election)} REQUIRE SSL"));
            statements.Add(Rights.Shield(Anywhere(election)));
            statements.Add(Rights.Schema(Anywhere(election), ElectionSchema));
        }

        return statements;
    }

    /// <summary>Creates the application's account, or restores its original rights.</summary>
    internal static IReadOnlyList<string> ApplicationAccount(MysqlAccount account) =>
        [.. CreateUser(Remote(account)), .. Rights.Application(Anywhere(account))];

    /// <summary>The rights of the agent's own account. A new version of the agent may need more rights in an older cluster.</summary>
    public static IReadOnlyList<string> AgentRights(MysqlAccount agent) =>
        Rights.Agent(AccountStatements.Account(agent.User, "localhost"));

    /// <summary>The agent's account for the administrative interface, which has no Unix socket.</summary>
    public static IReadOnlyList<string> AdminAccount(MysqlAccount agent)
    {
        var user = AccountStatements.Account(agent.User, ServerAccess.AdminHost);
        return
        [
            $"CREATE USER IF NOT EXISTS {user}",
            $"ALTER USER {user} IDENTIFIED BY {Sql.Quoted(agent.Password)} WITH MAX_USER_CONNECTIONS 65535 PASSWORD EXPIRE"
                + " NEVER ACCOUNT UNLOCK",
            .. Rights.Agent(user),
            $"GRANT SERVICE_CONNECTION_ADMIN ON *.* TO {user}",
        ];
    }

    /// <summary>
    /// The account for a server that restores a backup. It can do everything that the log and the former cluster's accounts need, and is
    /// dropped at the end.
    /// </summary>
    public static IReadOnlyList<string> RestoringAccount(MysqlAccount account)
    {
        var user = AccountStatements.Account(account.User, "localhost");
        return
        [
            $"CREATE USER IF NOT EXISTS {user} IDENTIFIED BY {Sql.Quoted(account.Password)}",
            $"GRANT ALL ON *.* TO {user} WITH GRANT OPTION",
        ];
    }

    /// <summary>Sets the password of a replication account that may exist from an earlier cluster.</summary>
    public static string RenewReplicationAccount(MysqlAccount account) =>
        $"ALTER USER IF EXISTS {Remote(account)} REQUIRE SSL ACCOUNT UNLOCK";

    /// <summary>Creates another replication account. Run on the leader, it is replicated like any statement.</summary>
    public static IReadOnlyList<string> ReplicationAccount(MysqlAccount account) =>
    [
        $"CREATE USER IF NOT EXISTS {Remote(account)} REQUIRE SSL PASSWORD EXPIRE NEVER",
        Rights.Shield(Anywhere(account)),
        $"GRANT REPLICATION SLAVE ON *.* TO {Anywhere(account)}",
        // Followers attach to a new leader before it is opened to clients, and stay attached while one is closed.
        $"GRANT CONNECTION_ADMIN ON *.* TO {Anywhere(account)}",
    ];

    private static string[] CreateUser(string user) =>
        [$"CREATE USER IF NOT EXISTS {user}", $"ALTER USER {user} ACCOUNT UNLOCK"];

    private static string Anywhere(MysqlAccount account) =>
        AccountStatements.Account(account.User, "%");

    private static string Remote(MysqlAccount account) =>
        $"{Anywhere(account)} IDENTIFIED BY {Sql.Quoted(account.Password)}";
}
