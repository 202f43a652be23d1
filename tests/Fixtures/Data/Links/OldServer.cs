using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.Links;

/// <summary>
/// A real server to move in from. It can imitate RDS: its defaults, a master user without SUPER, procedures with their errors and delays,
/// and a heartbeat table.
/// </summary>
internal sealed class OldServer : IAsyncDisposable
{
    public const string Password = "it's a \\ long pass;word of more than 32 bytes";

    private const string MasterUser =
        "SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, RELOAD, PROCESS, REFERENCES, INDEX, ALTER, SHOW DATABASES, CREATE TEMPORARY TABLES,"
        + " LOCK TABLES, EXECUTE, REPLICATION SLAVE, REPLICATION CLIENT, CREATE VIEW, SHOW VIEW, CREATE ROUTINE, ALTER ROUTINE,"
        + " CREATE USER, EVENT, TRIGGER, ROLE_ADMIN, XA_RECOVER_ADMIN";

    private const string Threads = "(SELECT COUNT(*) FROM performance_schema.replication_connection_status WHERE SERVICE_STATE = 'ON')"
        + " + (SELECT COUNT(*) FROM performance_schema.replication_applier_status WHERE SERVICE_STATE = 'ON')";

    private const string Fail = "THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'Replication is not running'; END IF";

    /// <summary>What 'link check' asks of RDS' owner, and the scheduler for the heartbeat.</summary>
    private static readonly string[] Preparation =
    [
        "--event-scheduler=ON", "--binlog-format=ROW",
        .. "mysql.% sys.% mysqlha%.%".Split(' ').Select(tables => $"--replicate-wild-ignore-table={tables}"),
    ];

    private static readonly string[] Rds =
    [
        "USE mysql", "CREATE TABLE rds_heartbeat2 (id INT PRIMARY KEY, value BIGINT)",
        "CREATE EVENT rds_heartbeat ON SCHEDULE EVERY 1 SECOND DO REPLACE INTO rds_heartbeat2 VALUES (1, UNIX_TIMESTAMP())",
        "CREATE PROCEDURE rds_run(what TEXT) BEGIN SET @what = what; PREPARE s FROM @what; EXECUTE s; END",
        "CREATE PROCEDURE rds_kill(id BIGINT) KILL id",
        "CREATE TABLE rds_configuration (name CHAR(40) PRIMARY KEY, value INT)",
        "INSERT rds_configuration VALUES ('binlog retention hours', NULL)",
        "CREATE PROCEDURE rds_show_configuration() TABLE rds_configuration",
        "CREATE PROCEDURE rds_set_configuration(n TEXT, v INT) UPDATE rds_configuration SET value = v WHERE name = n",
        $"CREATE PROCEDURE rds_start_replication() BEGIN DO SLEEP(1); START REPLICA; DO SLEEP(2); IF {Threads} < 2 {Fail}; END",
        $"CREATE PROCEDURE rds_stop_replication() BEGIN IF {Threads} = 0 {Fail}; DO SLEEP(1); STOP REPLICA; DO SLEEP(2); END",
        "CREATE PROCEDURE rds_reset_external_master() BEGIN DO SLEEP(1); STOP REPLICA; RESET REPLICA ALL; END",
        "CREATE PROCEDURE rds_set_external_source_gtid_purged(u TEXT, a BIGINT, b BIGINT)"
            + " CALL rds_run(CONCAT('SET GLOBAL gtid_purged = ', QUOTE(CONCAT('+', u, ':', a, '-', b))))",
        "CREATE PROCEDURE rds_set_external_master_with_auto_position(h TEXT, p INT, u TEXT, pw TEXT, tls INT, delay INT)"
            + " CALL rds_run(CONCAT('CHANGE REPLICATION SOURCE TO SOURCE_HOST = ', QUOTE(h), ', SOURCE_PORT = ', p, ', SOURCE_USER = ',"
            + " QUOTE(u), ', SOURCE_PASSWORD = ', QUOTE(pw), ', SOURCE_SSL = ', tls, ', SOURCE_AUTO_POSITION = 1'))",
        "CREATE ROLE rds_superuser_role", $"GRANT {MasterUser} ON *.* TO rds_superuser_role WITH GRANT OPTION",
        "GRANT rds_superuser_role TO admin", "SET DEFAULT ROLE ALL TO admin",
    ];

    private readonly string _home = Directory.CreateTempSubdirectory("mha-old-").FullName;
    private Process? _server;

    public static string Host => SandboxCluster.AddressOf(9);

    /// <summary>The options of a switch to a new cluster that has not taken this server's settings over.</summary>
    public static string[] AcceptedDifferences { get; } =
        [.. "time_zone character_set_server collation_server".Split(' ').Select(name => $"--accept-difference={name}")];

    public string BindAddress { get; init; } = Host;

    public string PasswordFile => Path.Combine(_home, "password");

    public string CaFile => Path.Combine(_home, "data", "ca.pem");

    /// <summary>The time zone of its machine.</summary>
    public string MachineZone { get; set; } = "UTC";

    /// <summary>False: RDS has only its defaults.</summary>
    public bool IsPrepared { get; set; } = true;

    public string Socket => Path.Combine(_home, "old.sock");

    public async Task StartAsync(string mysqld, bool isRds, bool gtids, params string[] flags)
    {
        string[] common = ["--no-defaults", $"--user={Environment.UserName}", $"--datadir={_home}/data", $"--log-error={_home}/plain.err"];
        _ = await new ProgramCall(mysqld, [.. common, "--initialize-insecure"]).TryAsync();
        var is80 = !File.Exists($"{_home}/data/mysql_upgrade_history");
        string[] defaults = ["--performance-schema=OFF", "--event-scheduler=OFF", $"--binlog-format={(is80 ? "MIXED" : "ROW")}"];
        var start = new ProcessStartInfo(mysqld,
        [
            .. common, $"--socket={Socket}", $"--bind-address={BindAddress}", "--mysqlx=OFF", "--skip-name-resolve", "--max-binlog-size=1M",
            $"--gtid-mode={(gtids ? "ON" : "OFF_PERMISSIVE")}", "--enforce-gtid-consistency", "--default-time-zone=+02:00",
            "--log-bin-trust-function-creators", "--loose-binlog-transaction-dependency-tracking=WRITESET",
            "--loose-restrict-fk-on-non-standard-key=OFF", "--skip-innodb-doublewrite",
            // It shares one disk with three nodes. With two syncs for each commit it cannot keep up as their replica.
            "--sync-binlog=0", "--innodb-flush-log-at-trx-commit=2",
            .. isRds ? defaults : [], .. isRds && IsPrepared ? Preparation : [], .. flags,
        ]);
        start.Environment["TZ"] = MachineZone;
        _server = Process.Start(start)!;
        await using var root = MysqlDriver.Local(Socket, "root", "");
        await PlainServer.OpenAsync(root, _server, _home);
        await root.ExecuteAsync(
            $"RENAME USER root@localhost TO rdsadmin@localhost; CREATE USER admin IDENTIFIED BY {Sql.Quoted(Password)}");
        var definers = root.ServerVersion.StartsWith("8.0", StringComparison.Ordinal) ? "SET_USER_ID" : "SET_ANY_DEFINER";
        await DoAsync(isRds ? [.. Rds, $"GRANT {definers} ON *.* TO rds_superuser_role WITH GRANT OPTION"]
            : ["GRANT ALL ON *.* TO admin WITH GRANT OPTION"]);
        await DoAsync(isRds && IsPrepared ? ["CALL mysql.rds_set_configuration('binlog retention hours', 24)"] : []);
        await File.WriteAllTextAsync(PasswordFile, $"\uFEFF{Password}\r\n");
    }

    public async Task RestartAsync(params string[] moreFlags)
    {
        await DoAsync("SHUTDOWN");
        using var ended = _server!;
        await ended.WaitForExitAsync();
        Array.ForEach(moreFlags, ended.StartInfo.ArgumentList.Add);
        ended.StartInfo.Environment["TZ"] = MachineZone;
        _server = Process.Start(ended.StartInfo)!;
        await using var root = MysqlDriver.Local(Socket, "rdsadmin", "");
        await PlainServer.OpenAsync(root, _server, _home);
    }

    /// <summary>A session that no switch locks out.</summary>
    public Task<DbConnection> ConnectAsync() => SqlClient.OpenAsync(MysqlDriver.Local(Socket, "rdsadmin", ""), within: 30);

    public async Task DoAsync(params string[] statements)
    {
        await using var connection = await ConnectAsync();
        foreach (var statement in statements)
        {
            await connection.ExecuteAsync(statement);
        }
    }

    public async Task<string> AskAsync(string query)
    {
        await using var connection = await ConnectAsync();
        return (await connection.RowAsync(query)).First;
    }

    public async ValueTask DisposeAsync()
    {
        _server?.Kill();
        await (_server?.WaitForExitAsync() ?? Task.CompletedTask);
        _server?.Dispose();
        Directory.Delete(_home, recursive: true);
    }
}
