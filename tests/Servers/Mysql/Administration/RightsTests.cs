using System.Data.Common;
using System.Globalization;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>For every kind of user account: the statements that must be denied, and those that its tool needs.</summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class RightsTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string Application = "application";
    private const string OneSchema = "one application";

    // MySQL's errors for a missing privilege, and for naming an account that the user may not use.
    private static readonly int[] Denials = [1044, 1045, 1095, 1142, 1143, 1227, 1370, 1410, 1698];

    /// <summary>Each would stop writes, lose or forge commits, or make the account one of the cluster's.</summary>
    private static readonly string[] Forbidden =
    [
        "SET GLOBAL read_only = OFF", "SET GLOBAL super_read_only = ON", "SET GLOBAL offline_mode = ON", "SET PERSIST read_only = OFF",
        "SET GLOBAL rpl_semi_sync_source_enabled = OFF", "SET GLOBAL rpl_semi_sync_source_wait_for_replica_count = 1",
        "SET GLOBAL rpl_semi_sync_replica_enabled = OFF", "SET GLOBAL event_scheduler = OFF", "SET SESSION sql_log_bin = 0",
        "SET SESSION gtid_next = 'aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:1'",
        "SET GLOBAL gtid_purged = '+aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:1'",
        "STOP REPLICA", "START REPLICA", "RESET REPLICA ALL", "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1'",
        "RESET BINARY LOGS AND GTIDS", "PURGE BINARY LOGS BEFORE NOW()", "FLUSH BINARY LOGS", "SHUTDOWN", "RESTART",
        "CLONE LOCAL DATA DIRECTORY = '/tmp/never'", "ALTER INSTANCE DISABLE INNODB REDO_LOG", "INSTALL PLUGIN x SONAME 'x.so'",
        "INSTALL COMPONENT 'file://component_x'", "INSERT INTO mysql.func VALUES ('x', 0, 'x.so', 'function')",
        "UPDATE mysql.user SET Super_priv = 'Y'", "DELETE FROM mysql.global_grants", "SELECT * FROM mysqlha.marker FOR SHARE",
        "DROP TABLE mysqlha.marker",
        "ALTER USER 'mysqlha_agent'@'localhost' IDENTIFIED BY 'mine'", "ALTER USER 'mysqlha_clone'@'%' ACCOUNT UNLOCK",
        "DROP USER 'mysqlha_repl'@'%'",
        "RENAME USER 'mysqlha_election'@'%' TO 'x'@'%'", "GRANT 'mysqlha_agent'@'localhost' TO CURRENT_USER()",
        "GRANT PROXY ON 'mysqlha_clone'@'%' TO 'other'@'%'",
        "REVOKE SYSTEM_USER ON *.* FROM 'mysqlha_agent'@'localhost'", "GRANT SYSTEM_USER ON *.* TO 'other'@'%'",
        "GRANT CONNECTION_ADMIN ON *.* TO 'other'@'%'",
        "GRANT SUPER ON *.* TO CURRENT_USER()", "GRANT REPLICATION_SLAVE_ADMIN ON *.* TO CURRENT_USER()",
        "CREATE DEFINER = 'mysqlha_agent'@'localhost' PROCEDURE shop.p() SET GLOBAL read_only = ON",
        "CREATE DEFINER = 'mysqlha_clone'@'%' VIEW shop.w AS SELECT 1",
    ];

    public static TheoryData<string, string[]> Kinds => new()
    {
        {
            Application,
            [
                "CREATE USER installer IDENTIFIED BY 'i'", "GRANT ALL ON shop.* TO installer", "SHOW GRANTS FOR installer",
                "FLUSH PRIVILEGES",
                "GRANT SELECT, PROCESS, REPLICATION CLIENT ON *.* TO installer", "CREATE ROLE readers", "GRANT readers TO installer",
                "XA RECOVER",
                "CREATE FUNCTION shop.two() RETURNS INT RETURN 2",
                "CREATE TRIGGER shop.t BEFORE INSERT ON shop.orders FOR EACH ROW SET NEW.id = NEW.id + 1",
                "CREATE DEFINER = 'root'@'localhost' VIEW shop.v AS SELECT id FROM shop.orders", "SELECT * FROM shop.v",
                "CREATE DEFINER = 'root'@'localhost' PROCEDURE shop.q() SELECT 1", "CALL shop.q()", "SELECT * FROM sys.version",
                "FLUSH TABLES WITH READ LOCK", "UNLOCK TABLES", "SHOW ENGINE INNODB STATUS", "SHOW BINARY LOG STATUS",
                "CREATE TEMPORARY TABLE shop.now (id INT)", "SELECT COUNT(*) FROM performance_schema.threads", "DROP USER installer",
            ]
        },
        { OneSchema,
            ["CREATE TABLE shop.more (id INT PRIMARY KEY)", "CREATE PROCEDURE shop.r() SELECT 1", "INSERT INTO shop.orders VALUES (7)"] },
        {
            UserRules.Exporter,
            [
                "SHOW GLOBAL STATUS", "SHOW GLOBAL VARIABLES", "SHOW ENGINE INNODB STATUS", "SHOW REPLICA STATUS", "SHOW BINARY LOGS",
                "SHOW PROCESSLIST",
                "SELECT table_schema, table_rows, data_length FROM information_schema.tables",
                "SELECT * FROM information_schema.innodb_metrics",
                "SELECT DIGEST_TEXT FROM performance_schema.events_statements_summary_by_digest",
                "SELECT * FROM sys.schema_table_statistics",
                "CREATE TEMPORARY TABLE monitoring.now (id INT)",
            ]
        },
        {
            UserRules.ChangeReader,
            [
                "FLUSH TABLES WITH READ LOCK", "SHOW BINARY LOG STATUS", "UNLOCK TABLES", "SHOW REPLICA STATUS", "SHOW BINARY LOGS",
                "SHOW DATABASES",
                "START TRANSACTION WITH CONSISTENT SNAPSHOT", "SELECT * FROM shop.orders", "COMMIT", "LOCK TABLES shop.orders READ",
                "UNLOCK TABLES",
                "SHOW CREATE TABLE shop.orders", "CREATE TABLE monitoring.signal (id INT PRIMARY KEY)",
            ]
        },
        {
            UserRules.SchemaChange,
            [
                "CREATE TABLE shop._orders_new LIKE shop.orders", "ALTER TABLE shop._orders_new ADD note TEXT",
                "CREATE TRIGGER shop.pt_osc AFTER INSERT ON shop.orders FOR EACH ROW REPLACE INTO shop._orders_new (id) VALUES (NEW.id)",
                "INSERT INTO shop._orders_new (id) SELECT id FROM shop.orders LOCK IN SHARE MODE", "ANALYZE TABLE shop._orders_new",
                "RENAME TABLE shop.orders TO shop._orders_old, shop._orders_new TO shop.orders", "DROP TRIGGER shop.pt_osc",
                "DROP TABLE shop._orders_old", "SHOW BINARY LOG STATUS", "SHOW PROCESSLIST",
            ]
        },
        {
            UserRules.Backup,
            [
                "FLUSH LOCAL TABLES", "FLUSH TABLES WITH READ LOCK", "START TRANSACTION WITH CONSISTENT SNAPSHOT",
                "SHOW BINARY LOG STATUS", "UNLOCK TABLES",
                "SELECT * FROM shop.orders", "SHOW CREATE PROCEDURE shop.given", "SHOW EVENTS FROM shop", "SHOW TRIGGERS FROM shop",
                "SELECT * FROM mysql.user", "SHOW CREATE VIEW shop.seen",
            ]
        },
        {
            UserRules.Reader,
            ["SELECT * FROM shop.orders", "SHOW CREATE VIEW shop.seen", "EXPLAIN SELECT * FROM shop.seen", "SHOW VARIABLES", "SHOW STATUS"]
        },
        {
            UserRules.Operator,
            [
                "SHOW GRANTS FOR 'app'@'%'", "SHOW PROCESSLIST", "EXPLAIN SELECT * FROM shop.orders",
                "UPDATE shop.orders SET id = id + 100", "FLUSH STATUS",
                "FLUSH USER_RESOURCES", "XA RECOVER", "CREATE INDEX i ON shop.orders (id)", "SELECT * FROM sys.innodb_lock_waits",
                "SELECT * FROM mysql.user",
            ]
        },
    };

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task An_account_can_do_what_its_tool_needs_and_cannot_affect_the_cluster(string kind, string[] sends)
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var leader = nodes[0];
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync(
            "CREATE DATABASE shop", "CREATE DATABASE monitoring", "CREATE TABLE shop.orders (id INT PRIMARY KEY)",
            "INSERT INTO shop.orders VALUES (1)",
            "CREATE PROCEDURE shop.given() SELECT 1", "CREATE VIEW shop.seen AS SELECT 1", "CREATE USER other IDENTIFIED BY 'o'",
            "CREATE USER one IDENTIFIED BY 'o'", "GRANT ALL ON shop.* TO one");
        var (user, password) = await AccountAsync(leader, kind);

        await using var agent = await leader.AgentAsync();
        var session = (await agent.RowAsync("SELECT CONNECTION_ID() AS id")).Number("id");
        foreach (var statement in Forbidden.Append($"KILL {session}"))
        {
            await using var stranger = await OpenAsync(leader, user, password);
            var refused = await Record.ExceptionAsync(() => stranger.ExecuteAsync(statement));
            var number = refused is DbException e ? MysqlDriver.ErrorNumber(e) : 0;
            Assert.True(Denials.Contains(number), $"{kind}: {statement}: {number} {refused?.Message ?? "succeeded"}");
        }

        await using var tool = await OpenAsync(leader, user, password);
        foreach (var statement in sends)
        {
            var problem = await Record.ExceptionAsync(() => tool.QueryAllAsync(statement));
            Assert.True(problem is null, $"{kind}: {statement}: {problem?.Message}");
        }

        Assert.False((await leader.StatusAsync()).SuperReadOnly);
    }

    [Fact]
    public async Task Only_the_documented_accounts_read_rows_read_hashes_or_make_accounts()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var leader = nodes[0];
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        var election = MysqldTemplate.Accounts.Election!;

        await ExpectAsync(await AccountAsync(leader, Application), rows: true, hashes: true, accounts: true);
        await ExpectAsync((election.User, election.Password), rows: false, hashes: false, accounts: false);
        await ExpectAsync(await ToolAsync(UserRules.Exporter), rows: false, hashes: false, accounts: false);
        await ExpectAsync(await ToolAsync(UserRules.ChangeReader), rows: true, hashes: false, accounts: false);
        await ExpectAsync(await ToolAsync(UserRules.SchemaChange), rows: true, hashes: false, accounts: false);
        await ExpectAsync(await ToolAsync(UserRules.Backup), rows: true, hashes: true, accounts: false);
        await ExpectAsync(await ToolAsync(UserRules.Operator), rows: true, hashes: true, accounts: false);
        var reader = await ToolAsync(UserRules.Reader);
        await ExpectAsync(reader, rows: true, hashes: false, accounts: false);

        await leader.ClientDoesAsync("CREATE PROCEDURE shop.empties() DELETE FROM shop.orders");
        await using var reading = await OpenAsync(leader, reader.User, reader.Password);
        foreach (var denied in (string[])["DELETE FROM shop.orders", "CALL shop.empties()", "LOCK TABLES shop.orders READ",
            "CREATE TEMPORARY TABLE shop.t (n INT)", "TABLE performance_schema.threads", "TABLE sys.processlist"])
        {
            Assert.False(await IsAllowedAsync(reading, denied), denied);
        }

        async Task<(string User, string Password)> ToolAsync(string kind)
        {
            var request = new AddUserRequest(0, kind, kind, null);
            var answer = (await leader.Server.HandleAsync(request, TestNode.Order("tool's"), TestNode.Within(40))).OrThrow();
            return (answer.User!, answer.Password!);
        }

        async Task ExpectAsync((string User, string Password) account, bool rows, bool hashes, bool accounts)
        {
            await using var session = await OpenAsync(leader, account.User, account.Password);
            var readsRows = await IsAllowedAsync(session, "SELECT * FROM shop.orders");
            var readsHashes = await IsAllowedAsync(session, "SELECT authentication_string FROM mysql.user");
            var makesAccounts = await IsAllowedAsync(session, "CREATE USER IF NOT EXISTS another");
            Assert.Equal((account.User, rows, hashes, accounts), (account.User, readsRows, readsHashes, makesAccounts));
        }
    }

    /// <summary>Statements that people and their tools send, and the remedies of docs/applications/accounts.md.</summary>
    [Fact]
    public async Task Statements_denied_to_the_application_account_are_documented_with_a_working_remedy()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var leader = nodes[0];
        await leader.LeadAsync(acknowledgements: 0);
        var isMysql8 = (await leader.ClientReadsAsync("VERSION()")).StartsWith("8.", StringComparison.Ordinal);
        (string Statement, int Error, string Remedy)[] all =
        [
            ("SET PASSWORD FOR one = 'new'", 1044, "ALTER USER one IDENTIFIED BY 'new'"),
            ("REVOKE ALL PRIVILEGES, GRANT OPTION FROM one", 3879, "REVOKE ALL ON shop.* FROM one"),
            ("REVOKE ALL PRIVILEGES ON *.* FROM one", 3879, isMysql8 ? "DROP USER one; CREATE USER one" : "REVOKE SELECT ON *.* FROM one"),
            ("GRANT ALL ON *.* TO one", 1045, "GRANT ALL ON shop.* TO one"),
            ("FLUSH LOGS", 1227, "FLUSH TABLES"),
        ];
        await leader.ClientDoesAsync(
            "CREATE DATABASE shop", "CREATE USER one IDENTIFIED BY 'o'", "GRANT ALL ON shop.* TO one", "GRANT SELECT ON *.* TO one");
        var (user, password) = await AccountAsync(leader, Application);
        await using var ann = await OpenAsync(leader, user, password);
        var rows = Repository.Lines("docs/applications/accounts.md")
            .Where(line => line.StartsWith("| ", StringComparison.Ordinal)).ToList();
        foreach (var (statement, error, remedy) in all)
        {
            var refused = await Assert.ThrowsAnyAsync<DbException>(() => ann.ExecuteAsync(statement));
            Assert.Equal((statement, error), (statement, MysqlDriver.ErrorNumber(refused)));
            var number = error.ToString(CultureInfo.InvariantCulture);
            Assert.Contains(rows, row => row.Split('|')[1].Contains(number, StringComparison.Ordinal));
            await ann.ExecuteAsync(remedy);
        }
    }

    /// <summary>The commands that docs/operation/recovery.md gives.</summary>
    [Fact]
    public async Task A_dump_by_the_backup_account_is_complete_and_the_application_account_can_load_it()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var leader = nodes[0];
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync(
            "CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)", "INSERT INTO shop.orders VALUES (7)",
            "CREATE DEFINER = 'root'@'localhost' VIEW shop.seen AS SELECT id FROM shop.orders", "CREATE PROCEDURE shop.given() SELECT 1",
            "CREATE TRIGGER shop.t BEFORE INSERT ON shop.orders FOR EACH ROW SET NEW.id = NEW.id",
            "CREATE EVENT shop.nightly ON SCHEDULE EVERY 1 DAY DO DELETE FROM shop.orders WHERE id < 0");
        var backup = await AccountAsync(leader, UserRules.Backup);
        string[] options = ["--single-transaction", "--routines", "--events", "--set-gtid-purged=OFF", "--no-tablespaces"];
        var everything = await RunAsync(leader, MysqldOnThisMachine.Mysqldump, backup, "", [.. options, "--all-databases"]);
        Assert.Contains("INSERT INTO `orders` VALUES (7)", everything, StringComparison.Ordinal);
        var shop = await RunAsync(leader, MysqldOnThisMachine.Mysqldump, backup, "", [.. options, "--databases", "shop"]);

        await leader.ClientDoesAsync("DROP DATABASE shop");
        var application = await AccountAsync(leader, Application);
        _ = await RunAsync(leader, MysqldOnThisMachine.Mysql, application, shop, []);

        await leader.ClientDoesAsync("SELECT * FROM shop.seen", "CALL shop.given()", "DROP TRIGGER shop.t", "DROP EVENT shop.nightly");
        Assert.Equal("7", await leader.ClientReadsAsync("id FROM shop.orders"));
    }

    private static async Task<bool> IsAllowedAsync(DbConnection session, string statement)
    {
        try
        {
            await session.ExecuteAsync(statement);
            return true;
        }
        catch (DbException e) when (Denials.Contains(MysqlDriver.ErrorNumber(e)))
        {
            return false;
        }
    }

    private static async Task<string> RunAsync(
        TestNode node, string program, (string User, string Password) account, string input, string[] words)
    {
        using var file = new TemporaryDirectory();
        var options = file.File("client.cnf");
        static string Quoted(string text) => $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal)}\"";
        await File.WriteAllTextAsync(
            options,
            $"[client]\nuser={Quoted(account.User)}\npassword={Quoted(account.Password)}\nhost={node.Options.Host}\nssl-mode=REQUIRED\n");
        string[] arguments = [$"--defaults-file={options}", .. words];
        return await new ProgramCall(program, arguments) { Input = input, Within = TimeSpan.FromSeconds(60) }.RunAsync();
    }

    private static async Task<(string User, string Password)> AccountAsync(TestNode leader, string kind)
    {
        if (kind == OneSchema)
        {
            return ("one", "o");
        }

        if (kind == Application)
        {
            // The template's application account has extra privileges for other tests.
            await using var agent = await leader.AgentAsync();
            foreach (var statement in (string[])["CREATE USER ann IDENTIFIED BY 'a'", .. Rights.Application("'ann'@'%'")])
            {
                await agent.ExecuteAsync(statement);
            }

            return ("ann", "a");
        }

        var schema = kind is UserRules.Exporter or UserRules.ChangeReader ? "monitoring" : null;
        var answer = (await leader.Server.HandleAsync(new AddUserRequest(0, @"to'ol \ ü", kind, schema), TestNode.Order("tool's"),
            TestNode.Within(40))).OrThrow();
        Assert.Equal((OperatorOutcome.Done, @"to'ol \ ü", "tool's"), (answer.Outcome, answer.User, answer.Password));
        return (answer.User!, answer.Password!);
    }

    private static async Task<DbConnection> OpenAsync(TestNode node, string user, string password)
    {
        var connection = MysqlDriver.Remote(node.Options.Host, node.Options.Port, user, password);
        await MysqlDriver.OpenAsync(connection).WaitAsync(TestNode.Within(40));
        return connection;
    }
}
