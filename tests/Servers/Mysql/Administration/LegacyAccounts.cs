using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>
/// The statements with which release 0.1.0 created its accounts, with the names and passwords of <see cref="MysqldTemplate"/>.
/// </summary>
internal static class LegacyAccounts
{
    private const string Data =
        "SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, REFERENCES, INDEX, ALTER, CREATE TEMPORARY TABLES, LOCK TABLES, EXECUTE,"
        + " CREATE VIEW, SHOW VIEW, CREATE ROUTINE, ALTER ROUTINE, EVENT, TRIGGER";

    private const string Writes =
        "INSERT, UPDATE, DELETE, CREATE, DROP, REFERENCES, INDEX, ALTER, CREATE TEMPORARY TABLES, LOCK TABLES, CREATE VIEW, CREATE ROUTINE,"
        + " ALTER ROUTINE, EVENT, TRIGGER";

    private static readonly string Text =
        $"""
        SET SESSION sql_log_bin = 0;
        SET SESSION sql_mode = 'STRICT_TRANS_TABLES';
        CREATE SCHEMA IF NOT EXISTS mysqlha DEFAULT CHARACTER SET utf8mb4;
        CREATE TABLE IF NOT EXISTS mysqlha.marker (slot INT UNSIGNED NOT NULL PRIMARY KEY,
          epoch BIGINT UNSIGNED NOT NULL, written_at DATETIME(6) NOT NULL) ENGINE = InnoDB;
        CREATE USER 'mysqlha_agent'@'localhost' IDENTIFIED BY 'agent\'s \\ pass';
        GRANT CREATE USER, EVENT, PROCESS, RELOAD, REPLICATION CLIENT, REPLICATION SLAVE ON *.*
          TO 'mysqlha_agent'@'localhost' WITH GRANT OPTION;
        GRANT CLONE_ADMIN, REPLICATION_SLAVE_ADMIN, SESSION_VARIABLES_ADMIN, SET_ANY_DEFINER, SYSTEM_VARIABLES_ADMIN ON *.*
          TO 'mysqlha_agent'@'localhost';
        GRANT CONNECTION_ADMIN, SYSTEM_USER ON *.* TO 'mysqlha_agent'@'localhost' WITH GRANT OPTION;
        GRANT SELECT ON performance_schema.* TO 'mysqlha_agent'@'localhost';
        GRANT SELECT ON mysql.slave_master_info TO 'mysqlha_agent'@'localhost';
        GRANT SELECT, INSERT, UPDATE, DELETE ON mysqlha.* TO 'mysqlha_agent'@'localhost';
        CREATE USER 'mysqlha_repl'@'%' IDENTIFIED BY 'repl\'s' REQUIRE SSL;
        GRANT REPLICATION SLAVE ON *.* TO 'mysqlha_repl'@'%';
        GRANT CONNECTION_ADMIN, SYSTEM_USER ON *.* TO 'mysqlha_repl'@'%';
        CREATE USER 'mysqlha_clone'@'%' IDENTIFIED BY 'clone\'s' REQUIRE SSL;
        GRANT BACKUP_ADMIN, CONNECTION_ADMIN, SYSTEM_USER ON *.* TO 'mysqlha_clone'@'%';
        CREATE USER 'app'@'%' IDENTIFIED BY 'app\'s';
        GRANT {Data}, CREATE USER ON *.* TO 'app'@'%' WITH GRANT OPTION;
        REVOKE {Data} ON mysql.* FROM 'app'@'%';
        REVOKE {Data} ON sys.* FROM 'app'@'%';
        REVOKE {Data} ON mysqlha.* FROM 'app'@'%';
        REVOKE {Writes} ON mysqlha_election.* FROM 'app'@'%';
        CREATE USER 'mysqlha_election'@'%' IDENTIFIED BY 'election\'s' REQUIRE SSL;
        GRANT {Data} ON mysqlha_election.* TO 'mysqlha_election'@'%';

        """;

    /// <summary>Initialises the data directory of a node.</summary>
    /// <param name="change">Statements to run after those of the release, such as changes by the data's previous owner.</param>
    public static Task CreateAsync(MysqldOptions options, string change) =>
        MysqldProcess.InitialiseAsync(options, Text + change, TestNode.Within(90));

    public const string Locked = "ALTER USER 'root'@'localhost' IDENTIFIED BY RANDOM PASSWORD ACCOUNT LOCK;\n";
}
