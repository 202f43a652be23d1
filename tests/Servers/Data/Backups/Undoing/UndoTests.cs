using System.Data.Common;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Backups.Restoring;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Undoing;

/// <summary>Transactions of a real server are found in the archive and reversed. The server's own checksums judge the rows.</summary>
public sealed class UndoTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string Lenient = "SET NAMES utf8mb4, sql_mode = 'ALLOW_INVALID_DATES,NO_AUTO_VALUE_ON_ZERO', time_zone = '+05:30'";

    private static readonly string[][] Columns =
    [
        ["TINYINT", "-128", "127"], ["SMALLINT UNSIGNED", "65535"], ["MEDIUMINT", "-8388608", "-1"], ["INT ZEROFILL", "4294967295"],
        ["BIGINT", "-9223372036854775808"], ["BIGINT UNSIGNED", "18446744073709551615"],
        ["FLOAT", "52.520008", "-3.4e38", "1e-40", "RAND(1)"], ["FLOAT(7, 2)", "12345.67"],
        ["DOUBLE", "0.1e0 + 0.2e0", "1.7976931348623157e308", "5e-324", "-0e0"],
        ["DECIMAL(65, 30)", "-12345678901234567890123456789012345.000000000123456789012345678901", "0"],
        ["DECIMAL(5, 5)", "-0.00001"], ["DECIMAL(18, 0)", "1000000000"], ["DECIMAL(14, 7)", "-9999999.9999999"],
        ["BIT(1)", "1"], ["BIT(64)", "~0"], ["BIT(13)", "4097"], ["YEAR", "0", "1901", "2155"],
        ["DATE", "'0000-00-00'", "'2026-02-31'", "'9999-12-31'"], ["DATETIME", "0", "'2026-00-00 23:59:59'"],
        ["DATETIME(3)", "'1000-01-01 00:00:00.007'"], ["TIMESTAMP(6) NULL", "0", "'2038-01-19 08:44:07.999999'"],
        ["TIMESTAMP NULL ON UPDATE CURRENT_TIMESTAMP", "'2020-01-01'"], ["TIME", "'-838:59:59'", "'838:59:59'"],
        ["TIME(1)", "'-00:00:00.1'", "'-01:02:03.9'"], ["TIME(4)", "'-00:00:01.0001'"], ["TIME(6)", "'-12:00:00.000001'", "'0:0:0.5'"],
        ["CHAR(255)", "'a '", "REPEAT('🙂', 255)"], ["CHAR(3) CHARSET utf32", "'é'"], ["BINARY(4)", "x'6100'", "x'20'", "''"],
        ["VARCHAR(300)", "'x''); DROP TABLE t; -- '", @"'a\\b\n\0'", "'Łukasz  '", "'?@x \"/*'"],
            ["VARCHAR(9) CHARSET latin1", "'é'", "'e'"],
        ["VARCHAR(9) CHARSET sjis", "'表'"], ["TINYTEXT CHARSET utf8mb3", "'ж'"], ["VARBINARY(9)", "x'00ff27'", "''"],
        ["LONGBLOB", "REPEAT(x'ff00', 700000)"], ["MEDIUMTEXT CHARSET latin1", "REPEAT('é', 300000)"],
        ["ENUM('2', '1', 'unsigned')", "'1'", "'none'"],
            [$"SET({string.Join(',', Enumerable.Range(1, 64).Select(n => $"'s{n}'"))})", "'s1,s64'", "''"],
        ["GEOMETRY", "ST_GeomFromText('POINT(52.5 13.4)', 4326)", "ST_GeomFromText('LINESTRING(0 0, 1 1)')"],
        [
            "JSON", """'{"a": [1, -70000, 5000000000, 18446744073709551615, 1.0, null, true], "": {"é": "x\\\\ny"}}'""", "'null'",
                """'"s"'""",
            "JSON_ARRAY(1.10, -0.5, DATE '2026-03-01', TIME '-1:2:3.4', TIMESTAMP '2026-03-01 1:2:3.5', x'00ff', RAND(7))",
            "JSON_OBJECT('long', REPEAT('x', 70000), 'n', 70000, 'e', JSON_ARRAY())",
        ],
    ];

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Every_column_type_comes_back_exactly()
    {
        await using var server = await ArchivedServer.StartAsync(template, 81);
        var columns = string.Join(", ", Columns.Select((c, n) => $"c{n} {c[0]}"));
        var names = string.Join(", ", Columns.Select((_, n) => $"c{n}"));
        string Values(int row) => string.Join(", ", Columns.Select(c => c.ElementAtOrDefault((row % 10) + 1) ?? "NULL"));
        _ = await server.DoAsync("CREATE DATABASE s");
        foreach (var (table, key) in new[] { ("s.`k``é y`", "AUTO_INCREMENT PRIMARY KEY"), ("s.heap", "") })
        {
            string Insert(int first) =>
                $"INSERT {table} (id, {names}) VALUES {string.Join(", ", Enumerable.Range(first, 6).Select(n => $"({n}, {Values(n)})"))}";
            _ = await server.DoAsync(
                Lenient, $"CREATE TABLE {table} (id INT {key}, v INT AS (c0 * 2), {columns}, g INT AS (c0 + 1) STORED,"
                + " hidden INT DEFAULT 5 INVISIBLE, INDEX ((c0 + 3)))", Insert(0));
            var update = $"UPDATE {table} SET {string.Join(", ", Columns.Select((c, n) => $"c{n} = {c[^1]}"))}";
            string[][] transactions =
            [
                [$"DELETE FROM {table}"], [update], [Insert(10)],
                    ["SET binlog_transaction_compression = ON", $"UPDATE {table} SET hidden = 6"],
                ["BEGIN", Insert(10), "SAVEPOINT a", $"UPDATE {table} SET id = id + 1 ORDER BY id DESC", $"DELETE FROM {table} LIMIT 7",
                    "COMMIT"],
            ];
            foreach (var statements in transactions)
            {
                var before = await ChecksumAsync(server, table);
                var gtid = await CommitAsync(server, statements);
                Assert.NotEqual(before, await ChecksumAsync(server, table));
                Assert.Empty((await UndoAsync(server, gtid)).Changed);
                Assert.Equal(before, await ChecksumAsync(server, table));
            }
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Rows_that_changed_since_are_named_and_kept()
    {
        await using var server = await ArchivedServer.StartAsync(template, 82);
        _ = await server.DoAsync(
            "CREATE DATABASE s", "CREATE TABLE s.t (id INT PRIMARY KEY, mail VARCHAR(9) UNIQUE, n INT)",
            "INSERT s.t VALUES (1, 'a', 1), (2, 'b', 2), (3, 'c', 3), (4, 'd', 4)");
        var update = await CommitAsync(server, "UPDATE s.t SET n = 0");
        _ = await server.DoAsync("UPDATE s.t SET mail = 'A' WHERE id = 1", "DELETE FROM s.t WHERE id = 2", "CREATE TABLE s.other (t INT)");
        _ = await server.DoAsync("UPDATE s.t SET n = 7 WHERE id = 3");
        Assert.Equal(["s.t id = 2", "s.t id = 3"], (await SkippingAsync(server, update)).Changed);
        Assert.Equal("1A1,3c7,4d4", await RowsAsync());

        var delete = await CommitAsync(server, "DELETE FROM s.t");
        _ = await server.DoAsync("INSERT s.t VALUES (1, 'x', 9), (7, 'C', 9)");
        Assert.Equal(["s.t id = 1", "s.t id = 3"], (await SkippingAsync(server, delete)).Changed.Order());
        Assert.Equal(0, (await SkippingAsync(server, delete)).Reversed);
        Assert.Equal("1x9,4d4,7C9", await RowsAsync());

        // The same between the check and the run.
        update = await CommitAsync(server, "UPDATE s.t SET n = 0");
        _ = await Assert.ThrowsAsync<RestoreRefusedException>(() => UndoAsync(server, update, "UPDATE s.t SET n = 5 WHERE id = 1"));
        _ = await Assert.ThrowsAsync<NotReversibleException>(() => UndoAsync(server, update, "ALTER TABLE s.t MODIFY n TINYINT"));
        Assert.Equal("1x5,4d0,7C0", await RowsAsync());

        await NoRowIsUndoneTwiceAsync(server);

        Task<string> RowsAsync() => server.Node.ClientReadsAsync("GROUP_CONCAT(id, mail, n ORDER BY id) FROM s.t");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Cascades_and_dropped_tables_that_met_no_row_are_no_obstacle()
    {
        await using var server = await ArchivedServer.StartAsync(template, 82);
        _ = await server.DoAsync(
            "CREATE DATABASE s", "USE s", "CREATE TABLE alone SELECT 7 AS n", "CREATE TABLE unrelated (n INT)",
            "CREATE TABLE t (id INT PRIMARY KEY, up INT, FOREIGN KEY (up) REFERENCES t (id) ON DELETE CASCADE)");
        var insert = await CommitAsync(server, "INSERT s.t VALUES (1, NULL), (2, 1)");
        var delete = await CommitAsync(server, "DELETE FROM s.alone");
        _ = await server.DoAsync("DROP TABLE s.unrelated");
        _ = await Assert.ThrowsAsync<RestoreRefusedException>(() => UndoAsync(server, insert, "INSERT s.t VALUES (3, 1)"));
        _ = await UndoAsync(server, insert, "DELETE FROM s.t WHERE id = 3");
        _ = await UndoAsync(server, delete);
        Assert.Equal("7 0", await server.Node.ClientReadsAsync("CONCAT(n, ' ', (SELECT COUNT(*) FROM s.t)) FROM s.alone"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task What_cannot_be_reversed_exactly_is_refused()
    {
        await using var server = await ArchivedServer.StartAsync(template, 83);
        const string Child = "CREATE TABLE s.c (t INT, CONSTRAINT k FOREIGN KEY (t) REFERENCES s.t (id) ON ", Delete = "DELETE FROM s.t";
        (string Before, string Wrong, string Later, string Why)[] cases =
        [
            ("DO 0", "TRUNCATE s.t", "DO 0", "is DDL"),
            ("DO 0", "DROP TABLE s.t", "DO 0", "is DDL"),
            (Child + "DELETE CASCADE)", Delete, "DO 0", "cascades from s.t to s.c"),
            (Child + "UPDATE SET NULL)", "UPDATE s.t SET id = 2", "DO 0", "cascades from s.t to s.c"),
            (Child + "DELETE CASCADE)", Delete, "ALTER TABLE s.c DROP FOREIGN KEY k", "s.c has lost a constraint"),
            (Child + "DELETE CASCADE)", Delete, "USE s; CREATE TABLE n LIKE c; RENAME TABLE c TO o, n TO c; DROP TABLE o",
                "s.o was dropped"),
            (Child + "DELETE CASCADE)", "INSERT s.t VALUES (2, NULL)", "INSERT s.c VALUES (2)", "s.c, which has newer rows"),
            ("SET time_zone = '+09:00'; ALTER TABLE s.t ADD at TIMESTAMP DEFAULT '2026-03-02', ADD day DATE AS (DATE(at)) STORED",
                Delete, "DO 0", "would get other values"),
            ("CREATE TRIGGER s.g BEFORE INSERT ON s.t FOR EACH ROW SET NEW.j = NULL", Delete, "DO 0", "has the trigger"),
            ("DO 0", Delete, "USE s; ALTER TABLE t MODIFY id INT UNSIGNED", "s.t was altered since"),
            ("CREATE TABLE s.n LIKE s.t", Delete, "RENAME TABLE s.n TO s.m, s.t TO s.o, s.m TO s.t", "s.t was altered since"),
            ("DO 0", $"SET binlog_row_image = MINIMAL; {Delete}", "DO 0", "partial images"),
            ("DO 0", "SET binlog_row_value_options = PARTIAL_JSON; UPDATE s.t SET j = JSON_SET(j, '$[0]', 2)", "DO 0", "partial images"),
            ("DO 0", $"XA START 'x'; {Delete}; XA END 'x'; XA PREPARE 'x'", "XA ROLLBACK 'x'", "XA transaction"),
        ];
        foreach (var (before, wrong, later, why) in cases)
        {
            _ = await server.DoAsync(
                "DROP DATABASE IF EXISTS s", "CREATE DATABASE s", "CREATE TABLE s.t (id INT PRIMARY KEY, j JSON)",
                "INSERT s.t VALUES (1, JSON_ARRAY(1, REPEAT('x', 99)))", "CREATE TABLE s.busy (n INT)", before);
            var gtid = await CommitAsync(server, wrong);
            for (var i = 0; i < 7; i++)
            {
                _ = await CommitAsync(server, i == 2 ? later : "INSERT s.busy VALUES (1)");
            }

            var refusal = await Record.ExceptionAsync(() => UndoAsync(server, gtid));
            Assert.Contains(why, refusal?.Message, StringComparison.Ordinal);
            Assert.Contains(new TableName("s", "t"), Assert.IsType<NotReversibleException>(refusal).Tables);
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_transaction_of_several_objects_with_a_row_of_40_MiB_is_counted_and_reversed()
    {
        await using var server = await ArchivedServer.StartAsync(template, 84);
        _ = await server.DoAsync(
            "CREATE DATABASE s", "CREATE TABLE s.t (id INT PRIMARY KEY, b LONGBLOB)", "SET cte_max_recursion_depth = 100000",
            "INSERT s.t WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100000)"
            + " SELECT i, REPEAT(RANDOM_BYTES(128), IF(i = 500, 327680, 1)) FROM n");
        var (before, begun) = (await ChecksumAsync(server, "s.t"), DateTimeOffset.UtcNow);
        var gtid = await CommitAsync(server, "DELETE FROM s.t");

        var found = await new ArchivedTransactions(new ArchiveReader(server.Vault()), _ => { })
            .BetweenAsync(begun, DateTimeOffset.UtcNow, default).SingleAsync();
        Assert.Equal(($"{gtid}", new RowCounts(0, 0, 100_000)), (found.Transaction.Gtid, found.Content.Counts.Single().Value));
        Assert.Empty((await UndoAsync(server, gtid)).Changed);
        Assert.Equal(before, await ChecksumAsync(server, "s.t"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task With_json_the_script_the_result_and_each_refusal_are_one_document()
    {
        await using var server = await ArchivedServer.StartAsync(template, 81);
        _ = await server.DoAsync(
            "CREATE DATABASE s", "CREATE TABLE s.t (id INT PRIMARY KEY)", "INSERT s.t VALUES (1), (2), (3)");
        var before = await ChecksumAsync(server, "s.t");
        var gtid = await CommitAsync(server, "DELETE FROM s.t");
        _ = await CommitAsync(server, "INSERT s.t VALUES (3)");

        var script = await ReportAsync(ExitCodes.Ok, "possible");
        Assert.Equal(3, (int)script["transaction"]!["tables"]![0]!["deleted"]!);
        var statements = string.Concat(script["statements"]!.AsArray().Select(sql => $"{sql};\n"));
        Assert.Matches("(?s)^SET .*START TRANSACTION;.INSERT .*COMMIT;", statements);
        Assert.Equal(statements, (await server.PrintedAsync(ExitCodes.Ok, $"{gtid}")).Split('\n', 2)[1]);

        var refused = await ReportAsync(ExitCodes.Refused, "refused", "--apply", "--yes");
        _ = Assert.Single(refused["changedSince"]!.AsArray());

        // A server that has stopped leading refuses the undo, which waits for the next one.
        await server.Node.AgentDoesAsync("SET GLOBAL read_only = ON");
        var waiting = ReportAsync(ExitCodes.Ok, "done", "--apply", "--yes", "--skip-changed");
        Assert.False(await waiting.EndsWithinAsync(TimeSpan.FromSeconds(1.5)));
        await server.Node.AgentDoesAsync("SET GLOBAL read_only = OFF");
        var done = await waiting;
        Assert.Equal(2, (int)done["rows"]!);
        Assert.Equal(before, await ChecksumAsync(server, "s.t"));

        _ = await server.DoAsync("CREATE TABLE s.days (at TIMESTAMP, day DATE AS (DATE(at)) STORED)", "INSERT s.days (at) VALUES (NOW())");
        gtid = await CommitAsync(server, "DELETE FROM s.days");
        Assert.Empty((await ReportAsync(ExitCodes.Refused, "refused"))["statements"]!.AsArray());

        gtid = await CommitAsync(server, "TRUNCATE s.t");
        var advice = await ReportAsync(ExitCodes.Refused, "refused");
        Assert.Matches("^mysqlha restore-schema s --table t ", (string)advice["restoreCommands"]![0]!);

        Task<JsonNode> ReportAsync(int exit, string outcome, params string[] options) =>
            server.ReportAsync(exit, outcome, [$"{gtid}", .. options]);
    }

    private static async Task NoRowIsUndoneTwiceAsync(ArchivedServer server)
    {
        _ = await server.DoAsync(
            "CREATE TABLE s.heap (n INT)", "INSERT s.heap VALUES (1), (1), (2)",
            "CREATE TABLE s.k (id INT PRIMARY KEY)", "INSERT s.k VALUES (7)");
        var gtid = await CommitAsync(server, "BEGIN", "DELETE FROM s.heap LIMIT 2", "DELETE FROM s.k", "DELETE FROM s.heap", "COMMIT");
        _ = await server.DoAsync("INSERT s.k VALUES (7)");

        // Two commands at once, and a script that was printed before.
        using var first = await server.PrepareAsync(new(gtid) { SkipsChanged = true });
        using var second = await server.PrepareAsync(new(gtid) { SkipsChanged = true });
        var script = (await first.ScriptAsync(default)).ToArray();
        var runs = Task.WhenAll(new[] { first, second }.Select(undo => Record.ExceptionAsync(() => undo.ApplyAsync(default)).AsTask()));
        await server.WhileArchivingAsync(runs);
        var lost = Assert.Single((await runs).OfType<Exception>());
        Assert.StartsWith("another command has undone", lost.Message, StringComparison.Ordinal);
        var again = await Assert.ThrowsAnyAsync<DbException>(() => server.Node.ClientDoesAsync(script));
        Assert.Equal((1062, "1,1,2"), (MysqlDriver.ErrorNumber(again), await HeapAsync()));

        // Only the row that was left out remains, also for the next leader.
        server.Lead(2);
        var before = await server.DoAsync("DELETE FROM s.k");
        Assert.Equal(1, (await UndoAsync(server, gtid)).Reversed);
        var ofUndo = (await server.ArchiveAsync()).Minus(before);
        var refusal = await Assert.ThrowsAsync<RestoreRefusedException>(() => UndoAsync(server, gtid));
        Assert.Contains("is undone already", refusal.Message, StringComparison.Ordinal);

        _ = await UndoAsync(server, ofUndo);
        Assert.Equal("0", await server.Node.ClientReadsAsync("COUNT(*) FROM s.k"));
        _ = await UndoAsync(server, gtid);
        Assert.Equal(("7", "1,1,2"), (await server.Node.ClientReadsAsync("id FROM s.k"), await HeapAsync()));

        Task<string> HeapAsync() => server.Node.ClientReadsAsync("GROUP_CONCAT(n ORDER BY n) FROM s.heap");
    }

    private static async Task<GtidSet> CommitAsync(ArchivedServer server, params string[] statements)
    {
        var before = await server.ArchiveAsync();
        await server.Node.AgentDoesAsync(string.Join("; ", statements.Prepend(Lenient)));
        return (await server.ArchiveAsync()).Minus(before);
    }

    private static Task<Undo> UndoAsync(ArchivedServer server, GtidSet gtid, string meanwhile = "DO 0") =>
        server.UndoAsync(new(gtid), meanwhile);

    private static Task<Undo> SkippingAsync(ArchivedServer server, GtidSet gtid) => server.UndoAsync(new(gtid) { SkipsChanged = true });

    /// <summary>The text of a JSON document does not show all its types, so they are read too.</summary>
    private static async Task<string> ChecksumAsync(ArchivedServer server, string table)
    {
        await using var reader = new TableReader(TestNode.Access(server.Node.Options), default);
        var shape = (await reader.UseAsync(c => Catalog.ShapesAsync(c, null))).Single(
            s => table == $"s.{s.Name.Name}" || table == $"s.{Sql.Name(s.Name.Name)}");
        var types = shape.Columns.Where(c => c.Kind == "json").SelectMany(c => Enumerable.Range(0, 7).Select(n =>
            $"JSON_TYPE(COALESCE({c.Quoted}->'$.a[{n}]', {c.Quoted}->'$[{n}]'))"));
        var rows =
            await reader.RunAsync($"SELECT DISTINCT CONCAT_WS(' ', {string.Join(", ", types.Append("''"))}) AS t FROM {table} ORDER BY 1");
        return $"{await reader.SumAsync(shape, KeyRange.All)} {string.Join('|', rows.Select(row => row["t"]))}";
    }
}
