using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Sandbox;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Flushing;

/// <summary>
/// A leader that loses power at an exact point: its data directory is replaced by an earlier copy with the latest binary log. Each table
/// in a schema whose name begins with "shop" needs the columns id and n.
/// </summary>
internal sealed class OneFlushServer : IAsyncDisposable
{
    private static readonly MysqlAccount Admin = new("tester", "tester-password");

    private static readonly string[] Descriptions =
    [
        "JSON_ARRAY(@@global.server_uuid, @@global.gtid_executed)",
        "SCHEMA_NAME FROM information_schema.SCHEMATA",
        "JSON_ARRAY(TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME, COLUMN_KEY) FROM information_schema.COLUMNS WHERE TABLE_SCHEMA LIKE 'shop%'",
        "JSON_ARRAY(ROUTINE_SCHEMA, ROUTINE_NAME, ROUTINE_DEFINITION) FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA LIKE 'shop%'",
        "JSON_ARRAY(TRIGGER_SCHEMA, TRIGGER_NAME) FROM information_schema.TRIGGERS",
        "JSON_ARRAY(EVENT_SCHEMA, EVENT_NAME, INTERVAL_VALUE) FROM information_schema.EVENTS",
        "JSON_ARRAY(user, host, account_locked, HEX(authentication_string)) FROM mysql.user",
        "JSON_ARRAY(user, db, Select_priv, Insert_priv) FROM mysql.db",
        "Channel_name FROM mysql.slave_master_info WHERE Channel_name <> ''",
        "Channel_name FROM mysql.slave_relay_log_info WHERE Channel_name <> ''",
    ];

    private OneFlushServer(TestNode node)
    {
        Node = node;
        Flushes = NewSwitch();
    }

    public TestNode Node { get; }

    public FlushSwitch Flushes { get; private set; }

    public string Data => Node.Options.DataDirectory;

    public string LastLog => BinlogPurge.LastListed(Data)!;

    private string Synced => $"{Data}.synced";

    /// <summary>Starts with one flush and the table shop.t. That has no key, so a repeated insert shows as a second row.</summary>
    public static async Task<OneFlushServer> StartAsync(MysqldTemplate template)
    {
        var node = await TestNode.StartAsync(
            template, 1, options => options with { StartStatements = [.. BootstrapSql.RestoringAccount(Admin)] });
        var server = new OneFlushServer(node);
        try
        {
            await node.LeadAsync(acknowledgements: 0);
            Assert.Equal(new OneFlushState(InForce: true, ""), await server.Flushes.SetAsync(null));
            _ = await server.RunAsync("CREATE DATABASE shop", "CREATE TABLE shop.t (id INT, n INT)");
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs statements in one session with all rights, and returns the GTIDs that they got.</summary>
    public async Task<GtidSet> RunAsync(params IEnumerable<string> statements)
    {
        var before = await ExecutedAsync();
        await using var connection = await OpenAsync(Node.Options.Socket);
        foreach (var statement in statements.Prepend("SET SESSION sql_require_primary_key = 0"))
        {
            await connection.ExecuteAsync(statement).WaitAsync(TestNode.Within(120));
        }

        return (await ExecutedAsync()).Minus(before);
    }

    public async Task<string> ReadAsync(string expression)
    {
        await using var connection = await OpenAsync(Node.Options.Socket);
        return (await connection.RowAsync($"SELECT {expression}")).First;
    }

    public async Task<GtidSet> ExecutedAsync() => GtidSet.Parse(await ReadAsync("@@global.gtid_executed"));

    /// <summary>The server's uuid, GTIDs, definitions, accounts, channels, rows and prepared XA transactions.</summary>
    public async Task<string> DescribeAsync()
    {
        await using var connection = await OpenAsync(Node.Options.Socket);
        var tables = await connection.QueryAsync(
            "SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.TABLES WHERE TABLE_SCHEMA LIKE 'shop%'");
        var contents = tables.Select(table => $"JSON_ARRAY('{table.First}', id, n) FROM {table.First}");
        var lines = (await connection.QueryAsync("XA RECOVER")).Select(row => $"prepared {row.Text("data")}").ToList();
        foreach (var query in Descriptions.Concat(contents))
        {
            lines.AddRange((await connection.QueryAsync($"SELECT {query}")).Select(row => row.First));
        }

        return string.Join('\n', lines.Order(StringComparer.Ordinal));
    }

    /// <summary>InnoDB will lose all later changes.</summary>
    public async Task SyncForTheLastTimeAsync()
    {
        // FLUSH ENGINE LOGS would also store the GTIDs that InnoDB lacks after a real power loss.
        const string Status = "FROM performance_schema.global_status WHERE VARIABLE_NAME =";
        var written = await ReadAsync($"VARIABLE_VALUE {Status} 'Innodb_redo_log_current_lsn'");
        await Eventually.HoldsAsync("InnoDB has synced its log", async () =>
            await ReadAsync($"VARIABLE_VALUE >= {written} {Status} 'Innodb_redo_log_flushed_to_disk_lsn'") == "1");
        await CopyAsync();
    }

    /// <summary>The same, and InnoDB keeps the GTID of the one waiting statement without its effect.</summary>
    public async Task SyncOnlyTheWaitingGtidAsync()
    {
        var owned = (await ReadAsync("@@global.gtid_owned")).Split(':', '#');
        _ = await RunAsync("SET sql_log_bin = 0", $"INSERT INTO mysql.gtid_executed VALUES ('{owned[0]}', {owned[1]}, {owned[1]}, '')");
        await SyncForTheLastTimeAsync();
    }

    /// <summary>InnoDB will lose all that it has not written yet, even in the middle of a commit.</summary>
    public async Task CopyAsync(Action? whileStopped = null)
    {
        var pid = Node.Mysqld.Pid;
        Signals.Send(pid, Signal.Stop);
        await Eventually.HoldsAsync("all threads are stopped", () => Directory.GetDirectories($"/proc/{pid}/task").All(IsStopped));
        _ = await new ProgramCall("cp", "-a", "--reflink=auto", Data, Synced).RunAsync();
        whileStopped?.Invoke();
        Signals.Send(pid, Signal.Continue);

        static bool IsStopped(string thread) => LinuxProcess.Text($"{thread}/status").Contains("State:\tT", StringComparison.Ordinal);
    }

    public async Task LosePowerAsync()
    {
        await KillWithAgentAsync();
        foreach (var log in Directory.GetFiles(Data, "binlog.*"))
        {
            File.Copy(log, Path.Combine(Synced, Path.GetFileName(log)), overwrite: true);
        }

        Directory.Delete(Data, recursive: true);
        Directory.Move(Synced, Data);
    }

    public async Task KillWithAgentAsync()
    {
        await Node.KillAsync();
        await Flushes.DisposeAsync();
        Flushes = NewSwitch();
    }

    /// <summary>Reads InnoDB's GTIDs, and leaves the data like a recovery that was interrupted.</summary>
    public async Task<GtidSet> InEngineAsync()
    {
        var mysqld = await PrivateMysqld.StartWithoutLogAsync(Node.Options, TestNode.Within(90));
        try
        {
            await using var connection = await OpenAsync(PrivateMysqld.SocketOf(Node.Options));
            return (await connection.RowAsync("SELECT @@global.gtid_executed AS executed")).Gtids("executed");
        }
        finally
        {
            mysqld.Kill();
            _ = await mysqld.Exited;
        }
    }

    /// <summary>Returns the number of replayed transactions; null: there was no replay.</summary>
    public async Task<long?> RecoverAndStartAsync()
    {
        var replayed = await Flushes.RecoverAsync(Node.Options, TestNode.Within(240));
        Assert.False(Flushes.MayBeInForce);
        Assert.Empty(Directory.GetFiles(Data, $"relay-{ReplayInput.Channel}*"));
        await Node.StartAgainAsync();
        return replayed;
    }

    public async ValueTask DisposeAsync()
    {
        await Node.DisposeAsync();
        await Flushes.DisposeAsync();
    }

    private static async Task<DbConnection> OpenAsync(string socket)
    {
        var connection = MysqlDriver.Local(socket, Admin.User, Admin.Password);
        await MysqlDriver.OpenAsync(connection).WaitAsync(TestNode.Within(40));
        return connection;
    }

    private FlushSwitch NewSwitch() => new(Data, () => TestNode.Access(Node.Options));
}
