using System.Data.Common;
using System.Text;
using MySqlHa.Administration;
using MySqlHa.Auditing;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.Tests.Fixtures.Audits;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Auditing;

/// <summary>One real server writes its general log for all tests of <see cref="SqlAuditTests"/>.</summary>
public sealed class AuditedServer : IAsyncLifetime
{
    private readonly MysqldTemplate _template = new();

    internal TestNode Server { get; private set; } = null!;

    internal AuditedNode Audit { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        await _template.InitializeAsync();
        Server = await TestNode.StartAsync(_template, 1, options => options with { IsAudited = true });
        Audit = new AuditedNode(Server.Options.RunDirectory, TestNode.Access(Server.Options));
        await Server.LeadAsync(0);
        await Server.ClientDoesAsync("CREATE SCHEMA shop", "CREATE TABLE shop.customers (id INT PRIMARY KEY, mail LONGTEXT)");
    }

    public async ValueTask DisposeAsync()
    {
        await Audit.DisposeAsync();
        await Server.DisposeAsync();
        await _template.DisposeAsync();
    }
}

[Trait(Tier.Name, Tier.Full)]
public sealed class SqlAuditTests(AuditedServer shared) : IClassFixture<AuditedServer>, IAsyncLifetime
{
    private readonly string _head = FormattableString.Invariant($"\n{DateTime.UtcNow:yyyy-MM-dd'T'HH:mm:ss.ffffff}Z\t    1 Query\t");
    private List<AuditRecord> _earlier = [];

    private TestNode Server => shared.Server;

    private AuditedNode Audit => shared.Audit;

    public async ValueTask InitializeAsync() => _earlier = await Audit.RecordsAsync();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Changes_and_statements_about_chosen_tables_are_recorded_without_values()
    {
        await using (var client = await Server.ClientAsync())
        {
            await client.ExecuteAsync("""
                USE shop; CREATE USER 'bob'@'%' IDENTIFIED BY 'secret1'; ALTER USER 'bob'@'%' IDENTIFIED BY 'secret2';
                CREATE VIEW behind AS SELECT id FROM customers; SELECT * FROM behind; INSERT customers VALUES (1, 'secret3');
                PREPARE s FROM 'DELETE FROM customers WHERE mail = ?'; SET @v = 'secret4'; EXECUTE s USING @v
                """);
            await client.ExecuteAsync("CREATE PROCEDURE p() SELECT mail FROM customers; CALL p()");
            await using var prepared = client.CreateCommand();
            prepared.CommandText = "INSERT INTO customers VALUES (1, ?)";
            _ = prepared.Parameters.Add(new MySqlConnector.MySqlParameter { Value = "secret5'\\" });
            await prepared.PrepareAsync();
            _ = await Assert.ThrowsAnyAsync<DbException>(prepared.ExecuteNonQueryAsync);
        }

        await Server.AgentDoesAsync("SELECT * FROM shop.customers");

        Assert.Equal(
            [
                "login", "account CREATE USER 'bob'@'%' IDENTIFIED BY <secret>", "account ALTER USER 'bob'@'%' IDENTIFIED BY <secret>",
                "definition CREATE VIEW behind AS SELECT id FROM customers", "statement INSERT customers VALUES (?, ?)",
                "statement DELETE FROM customers WHERE mail = ?", "definition CREATE PROCEDURE p() SELECT mail FROM customers",
                "call CALL p()", "statement INSERT INTO customers VALUES (?, ?)",
            ],
            (await NewRecordsAsync()).Select(r => $"{r.Kind} {r.Text}".TrimEnd()));
        Assert.All(await NewRecordsAsync(), r => Assert.Equal(("db1", "app", "127.0.0.1"), (r.Node, r.Account, r.Client)));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(Audit.Log.Path));
        var left = Directory.GetFiles(Audit.Log.Path).Concat(Directory.GetFiles(Path.Combine(Audit.Data, "audit")));
        Assert.All(left, file => Assert.DoesNotMatch("secret[0-9]", File.ReadAllText(file)));
    }

    [Fact]
    public async Task Each_kind_of_failed_login_is_recorded_and_so_are_an_idle_session_and_a_change_of_user()
    {
        await Server.ClientDoesAsync("CREATE USER locked IDENTIFIED BY 'pw' ACCOUNT LOCK", "CREATE USER idle, changed");
        _earlier = await Audit.RecordsAsync();
        (string, string, string)[] logins = [("app", "wrong", ""), ("nobody", "pw", ""), ("locked", "pw", ""), ("idle", "", "x")];
        foreach (var (user, password, schema) in logins)
        {
            using var refused = await OpenAsync();
            _ = await Assert.ThrowsAsync<Packets.RefusedException>(() => LoginAsync(refused, user, password, schema));
        }

        using ServerConnection idle = await OpenAsync(), changing = await OpenAsync();
        await LoginAsync(idle, "idle", "");
        await LoginAsync(changing, "app", "app's");
        await LoginAsync(changing, "changed", "");
        _ = await Assert.ThrowsAsync<Packets.RefusedException>(() => changing.QueryAsync("DROP TABLE shop.customers"u8.ToArray()));

        Assert.Equal(
            [
                "definition changed", "failed-login app", "failed-login idle", "failed-login locked", "failed-login nobody", "login app",
                "login changed", "login idle",
            ],
            (await NewRecordsAsync()).Select(record => $"{record.Kind} {record.Account}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task No_account_of_an_application_or_tool_can_switch_the_audit_off()
    {
        Func<string, IReadOnlyList<string>>[] kinds =
        [
            Rights.Application, Rights.Operator, Rights.Backup, Rights.SchemaChange, Rights.ChangeReader, Rights.Exporter,
            user => Rights.Reader(user, null),
        ];
        string[] attempts =
        [
            "SET sql_log_off = 1", "SET GLOBAL general_log = OFF", "SET GLOBAL log_output = 'NONE'", "FLUSH GENERAL LOGS",
            "SET GLOBAL general_log_file = '/dev/null'",
        ];
        foreach (var (number, rights) in kinds.Index())
        {
            await Server.AgentDoesAsync($"CREATE USER kind{number}; {string.Join(';', rights($"kind{number}"))}");
            using var tool = await OpenAsync();
            await LoginAsync(tool, $"kind{number}", "");
            foreach (var attempt in attempts)
            {
                var refusal = await Assert.ThrowsAsync<Packets.RefusedException>(() => tool.QueryAsync(Encoding.ASCII.GetBytes(attempt)));
                Assert.Equal(1227, refusal.Error.Number);
            }

            _ = await tool.QueryAsync("SELECT /*+ SET_VAR(sql_log_off = 1) */ 1 AS customers"u8.ToArray());
        }

        var recorded = (await NewRecordsAsync()).Where(record => record.Kind == AuditKinds.Statement).Select(record => record.Account);
        Assert.Equal(kinds.Select((_, number) => $"kind{number}"), recorded);
    }

    [Theory]
    [InlineData("DO 1", "SELECT '", "DROP TABLE forged' FROM shop.customers", true)]
    [InlineData("DO 1", "SELECT /*!99999 ' ", "DROP TABLE forged */ 1 FROM shop.customers", true)]
    [InlineData("DO 1", "SELECT /*!99999 /* */ ", "DROP TABLE forged */ 1 FROM shop.customers", true)]
    [InlineData("SET sql_mode = 1048576", "SELECT 'a\\', '", "DROP TABLE forged -- ' FROM shop.customers", false)]
    [InlineData("SET NAMES gbk", "SELECT '\u00bf\\', '", "DROP TABLE forged -- ' FROM shop.customers", false)]
    public async Task A_statement_that_imitates_the_log_names_its_sender(string before, string open, string rest, bool isCertain)
    {
        using var client = await OpenAsync();
        await LoginAsync(client, "app", "app's");
        _ = await client.QueryAsync(Encoding.ASCII.GetBytes(before));
        _ = await client.QueryAsync(Encoding.Latin1.GetBytes(open + _head + rest));
        var unquoted = Encoding.ASCII.GetBytes($"DO 1{_head}DROP TABLE t");
        _ = await Assert.ThrowsAsync<Packets.RefusedException>(() => client.QueryAsync(unquoted));
        await Server.ClientDoesAsync("DROP TABLE IF EXISTS shop.afterwards");

        var records = await NewRecordsAsync();
        Assert.Contains(records, record => record is { Kind: AuditKinds.Unclear, Account: "app" });
        Assert.Contains(records, record => record is { Kind: AuditKinds.Definition, Text: "DROP TABLE IF EXISTS shop.afterwards" });
        Assert.DoesNotContain(records, record => record.Text == "DROP TABLE t");
        Assert.Equal(isCertain, records.Count(record => record.Kind == AuditKinds.Definition) == 1);
        Assert.Equal(isCertain, records.Exists(record => record is { Kind: AuditKinds.Statement, Tables: "shop.customers" }));
    }

    [Fact]
    public async Task No_statement_is_lost_while_files_change_and_one_of_60_MB_is_read()
    {
        const int Clients = 4, Each = 1500;
        var selects = Enumerable.Range(0, Each).Select(n => $"SELECT {n} FROM shop.customers").ToArray();
        var load = Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => Server.ClientDoesAsync(selects)));
        while (!load.IsCompleted)
        {
            await Audit.Jobs.RecordAsync(default);
        }

        await load;
        await Server.ClientDoesAsync($"SELECT LENGTH('{new string('\n', 60_000_000)}') FROM shop.customers");

        var statements = (await NewRecordsAsync()).Where(record => record.Kind != AuditKinds.Login).ToList();
        Assert.Equal(Clients * Each, statements.SkipLast(1).Sum(record => record.Count));
        Assert.Equal("SELECT LENGTH(?) FROM shop.customers", statements[^1].Text);
    }

    [Fact]
    public async Task A_killed_server_loses_no_record_and_a_log_that_was_off_is_a_gap()
    {
        await Server.ClientDoesAsync("DROP TABLE IF EXISTS shop.before_kill");
        await Server.KillAsync();
        await Server.StartAgainAsync();
        await Server.LeadAsync(0);
        await using var early = await Server.ClientAsync();
        Assert.Equal(["login", "definition", "login"], (await NewRecordsAsync()).Select(record => record.Kind));

        await Server.AgentDoesAsync("SET GLOBAL general_log = OFF");
        await using var unseen = await Server.ClientAsync();
        await Audit.Jobs.RecordAsync(default);
        await unseen.ExecuteAsync("DROP TABLE IF EXISTS shop.after_gap");

        Assert.Equal(
            ["gap  the server's general log was off", "definition app DROP TABLE IF EXISTS shop.after_gap"],
            (await NewRecordsAsync()).Skip(3).Select(record => $"{record.Kind} {record.Account} {record.Text}"));
    }

    [Fact(Skip = "mounts a small disk, which needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    public async Task A_full_disk_holds_up_no_client_and_is_a_gap()
    {
        await SwitchOffAsync();
        using (var disk = new SmallDisk(Audit.Log.Path, mebibytes: 2))
        {
            await Audit.RestartAgentAsync(AuditedNode.Settings);
            await Audit.Jobs.RecordAsync(default);
            disk.Fill(leave: 0);
            await Server.ClientDoesAsync($"SELECT '{new string('x', 100_000)}' FROM shop.customers");
            disk.MakeRoom();
            await Server.ClientDoesAsync("DROP TABLE IF EXISTS shop.after_room");

            var records = await NewRecordsAsync();
            Assert.Contains(records, record => record.Kind == AuditKinds.Gap && record.Text.Contains("full", StringComparison.Ordinal));
            await Server.AgentDoesAsync("SET GLOBAL general_log = OFF");
        }

        Directory.Delete(Audit.Log.Path);
    }

    [Fact]
    public async Task An_agent_without_the_audit_ends_the_log_and_deletes_its_files()
    {
        await SwitchOffAsync();

        Assert.Equal("0", await Server.ClientReadsAsync("@@general_log"));
        Assert.False(Audit.Log.Exists || Directory.Exists(Path.Combine(Audit.Data, "audit")));
        await Audit.RestartAgentAsync(AuditedNode.Settings);
        await Audit.Jobs.RecordAsync(default);
        await Server.ClientDoesAsync("DROP TABLE IF EXISTS shop.on_again");
        Assert.Equal(["gap", "login", "definition"], (await NewRecordsAsync()).Select(record => record.Kind));
    }

    private static Task<byte[]> LoginAsync(ServerConnection connection, string user, string password, string schema = "") =>
        connection.LoginAsync(
            new LoginRequest(Capabilities.OfProxy, 255, Encoding.UTF8.GetBytes(user), [], Encoding.UTF8.GetBytes(schema), [], []),
            new Credential(Encoding.UTF8.GetBytes(password)),
            new() { RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null });

    private async Task SwitchOffAsync()
    {
        await Audit.RestartAgentAsync(null);
        Assert.Equal("", await Assert.Single(Audit.Jobs.Jobs()).Round(default));
    }

    private Task<ServerConnection> OpenAsync() =>
        ServerConnection.OpenAsync(new RouteTarget(default, "db1", Server.Options.Host, Server.Options.Port), default);

    private async Task<List<AuditRecord>> NewRecordsAsync() => [.. (await Audit.RecordsAsync()).Except(_earlier)];
}
