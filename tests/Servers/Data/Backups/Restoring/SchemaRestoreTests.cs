using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

/// <summary>Restores one schema or table from the backups into a running server.</summary>
public sealed class SchemaRestoreTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_dropped_schema_is_restored_under_a_new_name_with_every_kind_of_row_and_definition()
    {
        await using var server = await ArchivedServer.StartAsync(template, 75);
        _ = await server.DoAsync(
            "SET SESSION sql_mode = ''", "CREATE DATABASE `shöp` CHARACTER SET latin1",
            "CREATE DATABASE live", "CREATE TABLE live.users (id INT PRIMARY KEY) SELECT 1 AS id",
            "CREATE TABLE `shöp`.customers (id INT PRIMARY KEY, name VARCHAR(40), FOREIGN KEY (id) REFERENCES live.users (id))",
            """
            CREATE TABLE `shöp`.`or``ders` (id INT PRIMARY KEY AUTO_INCREMENT, text TEXT CHARACTER SET utf8mb4, raw BLOB, j JSON,
              twice INT AS (customer * 2) STORED, at DATE, customer INT, f FLOAT NOT NULL DEFAULT 52.520008, g FLOAT AS (f * 2),
              FOREIGN KEY (customer) REFERENCES customers (id)) TABLESPACE innodb_file_per_table
            """,
            "CREATE TRIGGER `shöp`.trimmed BEFORE INSERT ON `shöp`.`or``ders` FOR EACH ROW SET NEW.text = TRIM(NEW.text)",
            "ALTER DATABASE `shöp` CHARACTER SET utf8mb4", // the trigger keeps the old one
            "CREATE VIEW `shöp`.seen AS SELECT id, text FROM `shöp`.`or``ders`",
            "CREATE FUNCTION `shöp`.tax(x INT) RETURNS INT DETERMINISTIC RETURN x * 19 DIV 100",
            "INSERT INTO `shöp`.customers VALUES (1, 'Łukasz')",
            """
            INSERT INTO `shöp`.`or``ders` (text, raw, j, at, customer)
              VALUES ('a\nCREATE DEFINER=`a`@`b` 🙂', x'00FF0A27', '{"a": [1, null]}', '0000-00-00', 1)
            """,
            "INSERT INTO `shöp`.`or``ders` (text, j) VALUES (REPEAT('long ', 300000), JSON_ARRAY(1.50, 9970.323666902561e0))");
        var before = await ReadAsync(server, Rows("shöp"));
        var plan = await server.PlanAsync("latest");
        _ = await server.DoAsync("DROP DATABASE `shöp`");

        // A dry run makes this check too.
        var mysqld = MysqldOnThisMachine.Mysqld;
        await RestoreRun.RequireServerAsync(plan, mysqld, TestNode.Within(60));
        var newer = plan with { Copy = plan.Copy with { Copy = plan.Copy.Copy with { Server = "99.1.0" } } };
        _ = await Assert.ThrowsAsync<RestoreRefusedException>(() => RestoreRun.RequireServerAsync(newer, mysqld, TestNode.Within(60)));

        var notes = new List<string>();
        Assert.Equal(2, await RestoreAsync(server, plan, new SchemaOrder("shöp", [], "shöp_restored"), notes));
        _ = await server.DoAsync("DELETE FROM live.users");
        Assert.Contains(
            "ALTER TABLE `shöp`.`customers` ADD CONSTRAINT `customers_ibfk_1` FOREIGN KEY (`id`) REFERENCES `live`.`users` (`id`);", notes);
        Assert.Equal(before, await ReadAsync(server, Rows("shöp_restored")));
        Assert.Equal(["3"], await ReadAsync(server, "SELECT `shöp_restored`.tax(19) AS v"));
        Assert.Equal(["2"], await ReadAsync(server, "SELECT COUNT(*) AS v FROM `shöp_restored`.seen"));
        const string definersSchemas =
            "SELECT Db AS v FROM information_schema.ROUTINES JOIN mysql.db ON DEFINER = CONCAT(User, '@', Host) WHERE ROUTINE_NAME = 'tax'";
        Assert.Equal(["shöp_restored"], await ReadAsync(server, definersSchemas));
        const string triggers = "SELECT TRIGGER_NAME AS v FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = 'shöp_restored'";
        Assert.Equal(["trimmed"], await ReadAsync(server, triggers));
        const string characters =
            "SELECT DEFAULT_CHARACTER_SET_NAME AS v FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = 'shöp_restored'";
        Assert.Equal(["utf8mb4"], await ReadAsync(server, characters));

        // On request the key to the live table is kept, although its parent row is gone.
        var tiedNotes = new List<string>();
        var tied = new SchemaOrder("shöp", ["customers"], "tied") { KeepsForeignKeys = true };
        Assert.Equal(1, await RestoreAsync(server, plan, tied, tiedNotes));
        const string keysToLive =
            "SELECT CONSTRAINT_SCHEMA AS v FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE UNIQUE_CONSTRAINT_SCHEMA = 'live'";
        Assert.Equal(["tied"], await ReadAsync(server, keysToLive));
        Assert.Equal(["1"], await ReadAsync(server, "SELECT id AS v FROM tied.customers"));
        Assert.StartsWith("-- Moves ‹customers› back.", Assert.Single(tiedNotes), StringComparison.Ordinal);

        // A single restored table can be renamed back into its original schema.
        Assert.Equal(1, await RestoreAsync(server, plan, new SchemaOrder("shöp", ["or`ders"], "one")));
        _ = await server.DoAsync("CREATE DATABASE `shöp`", "RENAME TABLE one.`or``ders` TO `shöp`.`or``ders`");
        Assert.Equal(before, await ReadAsync(server, Rows("shöp")));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_failed_restore_reports_the_cause_and_leaves_no_schema()
    {
        await using var server = await ArchivedServer.StartAsync(template, 76);
        _ = await server.DoAsync(
            "CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)",
            "CREATE DATABASE other", "CREATE TABLE other.stock (id INT)",
            "CREATE VIEW shop.stock AS SELECT id FROM other.stock",
            "CREATE DATABASE odd", "CREATE TABLE odd.bits (b BIT(1), j JSON)", "INSERT odd.bits VALUES (1, JSON_ARRAY(b))",
            "CREATE TABLE odd.blobs (b BLOB, j JSON)", "INSERT odd.blobs VALUES ('x', JSON_ARRAY(b))",
            $"CREATE TABLE odd.deep SELECT CAST({Nested("DATE '2026-03-01'")} AS JSON) AS j",
            $"CREATE TABLE odd.plain SELECT CAST({Nested("'x'")} AS JSON) AS j",
            "CREATE TABLE odd.days (id INT PRIMARY KEY, at TIMESTAMP, day DATE AS (DATE(at)), KEY by_day (day))");
        var plan = await server.PlanAsync("latest");
        _ = await server.DoAsync("DROP DATABASE other");

        var there = new SchemaOrder("shop", [], "shop");
        var taken = await Assert.ThrowsAsync<RestoreRefusedException>(() => RestoreAsync(server, plan, there));
        Assert.Contains("the cluster has a schema ‹shop› already", taken.Message, StringComparison.Ordinal);
        await FailsAsync(
            new SchemaOrder("Shop", [], "new"), "no table in a schema ‹Shop› at that moment; there were: ‹odd›, ‹other›, ‹shop›");
        await FailsAsync(new SchemaOrder("shop", ["order"], "new"), "‹shop› had no table ‹order› at that moment; it had: ‹orders›");
        await FailsAsync(new SchemaOrder("shop", [], "new"), "cannot create view new.stock ‹Unknown database 'other'›");
        await FailsAsync(new SchemaOrder("odd", ["bits"], "new"), "holds a BLOB, BINARY or BIT value");
        await FailsAsync(new SchemaOrder("odd", ["blobs"], "new"), "holds a BLOB, BINARY or BIT value");
        await FailsAsync(new SchemaOrder("odd", ["deep"], "new"), "has 99 levels or more");
        var notes = new List<string>();
        Assert.Equal(2, await RestoreAsync(server, plan, new SchemaOrder("odd", ["plain", "days"], "fine"), notes));
        _ = await server.DoAsync(Assert.Single(notes, note => note == "ALTER TABLE `fine`.`days` ADD KEY `by_day` (`day`);"));
        await server.Node.AgentDoesAsync("SET GLOBAL sql_generate_invisible_primary_key = ON");
        await FailsAsync(new SchemaOrder("other", [], "new"), "would add a primary key to ‹stock›");

        static string Nested(string value) =>
            $"JSON_SET('{new string('[', 98)}0{new string(']', 98)}', '${string.Concat(Enumerable.Repeat("[0]", 98))}', {value})";

        async Task FailsAsync(SchemaOrder order, string why)
        {
            var failed = await Assert.ThrowsAsync<RestoreFailedException>(() => RestoreAsync(server, plan, order));
            Assert.Contains(why, failed.Message, StringComparison.Ordinal);
            Assert.Equal(["0"], await ReadAsync(server, "SELECT COUNT(*) AS v FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = 'new'"));
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Long_rows_are_restored_and_no_trigger_reaches_the_live_schema_before_its_table_is_moved_back()
    {
        await using var server = await ArchivedServer.StartAsync(template, 87);
        _ = await server.DoAsync(
            "CREATE DATABASE tr", "USE tr", "CREATE TABLE audit (n INT)",
            "CREATE TABLE t (id INT PRIMARY KEY, b LONGBLOB, j JSON, f FLOAT, INDEX ((CAST(j AS UNSIGNED ARRAY))))",
            "INSERT t VALUES (1, REPEAT(x'00', 40 << 20), '[1, 2]', 52.520008), (2, 'b', '[3]', 1), (3, NULL, NULL, NULL)",
            "CREATE PROCEDURE note() INSERT tr.audit VALUES (10)",
            "CREATE TRIGGER tr.direct AFTER DELETE ON tr.t FOR EACH ROW BEGIN INSERT `tr` . audit VALUES (1); END",
            "CREATE TRIGGER called AFTER DELETE ON t FOR EACH ROW CALL note()",
            "CREATE TRIGGER own AFTER DELETE ON t FOR EACH ROW INSERT audit VALUES (100)");
        var notes = new List<string>();

        Assert.Equal(2, await RestoreAsync(server, await server.PlanAsync("latest"), new SchemaOrder("tr", [], "back"), notes));

        _ = await server.DoAsync("DELETE FROM back.t WHERE id = 2", "DROP TABLE tr.t");
        Assert.Equal(["0", "100"], await ReadAsync(server, "SELECT COUNT(*) AS v FROM tr.audit UNION ALL SELECT SUM(n) FROM back.audit"));
        Assert.Equal(4, notes.Count);
        using var terminal = new Terminal();
        var (account, options) = (MysqldTemplate.Accounts.Application!, server.Node.Options);
        terminal.Options("app.cnf", account.User, account.Password, options.Host, options.Port);
        _ = await terminal.SqlAsync("app.cnf", $"{notes[^1]}\nDELETE FROM tr.t WHERE id = 3;");
        Assert.Equal(["111", "41943040"], await ReadAsync(server, "SELECT SUM(n) AS v FROM tr.audit UNION ALL SELECT LENGTH(b) FROM tr.t"));
    }

    private static string Rows(string schema) =>
        $"SELECT HEX(CONCAT_WS('|', id, text, raw, j, twice, at, CAST(f AS DOUBLE))) AS v FROM `{schema}`.`or``ders` ORDER BY id";

    private static async Task<int> RestoreAsync(ArchivedServer server, RestorePlan plan, SchemaOrder order, List<string>? notes = null)
    {
        var within = TestNode.Within(300);

        // The application's account of these servers has more rights than that of a cluster.
        var rights = string.Join("; ", Rights.Application("restorer"));
        await server.Node.AgentDoesAsync($"CREATE USER IF NOT EXISTS restorer IDENTIFIED BY 'r'; {rights}");
        var cluster = ServerAccess.At(server.Node.Options.Host, server.Node.Options.Port, new MysqlAccount("restorer", "r"));
        var restore = new SchemaRestore(order, _ => Task.FromResult<ServerAccess?>(cluster), new Progress<RestoreProgress>());
        await restore.RequireFreeAsync(null, within);
        var (directory, tables) = (Path.Combine(server.Restored, "temporary"), 0);
        await new RestoreRun(new ArchiveReader(server.Vault()), MysqldOnThisMachine.Mysqld, directory).VisitAsync(
            plan, async temporary => tables = await restore.RunAsync(temporary, "data", within), new Progress<RestoreProgress>(), within);
        Assert.False(Directory.Exists(directory));
        notes?.AddRange(restore.Notes);
        return tables;
    }

    private static async Task<IReadOnlyList<string>> ReadAsync(ArchivedServer server, string query)
    {
        await using var connection = await server.Node.AgentAsync();
        return [.. (await Sql.QueryAsync(connection, query)).Select(row => row.Text("v"))];
    }
}
