using System.Data.Common;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MySqlHa.ApiClient;
using MySqlHa.Cli;
using MySqlHa.Connections;
using MySqlHa.Importing;
using MySqlHa.Tests.Fixtures.Importing;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Importing;

public sealed partial class ImportTests(ImportServer server) : IClassFixture<ImportServer>
{
    [Fact]
    public async Task What_other_servers_write_is_adapted_and_listed_and_no_value_changes()
    {
        var said = await server.ImportAsync(
            ExitCodes.Ok,
            """
            SET SQL_MODE='TRADITIONAL,NO_AUTO_CREATE_USER,NO_AUTO_VALUE_ON_ZERO', @@SESSION.SQL_LOG_BIN= 0;
            CHANGE MASTER TO MASTER_LOG_FILE='binlog.000002', MASTER_LOG_POS=157;
            USE mysql; DROP TABLE IF EXISTS user; INSERT INTO user VALUES (1); CREATE DATABASE a CHARSET utf8mb4; USE a;
            CREATE TABLE p (id INT AUTO_INCREMENT, engine TEXT DEFAULT 'x', b BLOB, e ENUM('y'), KEY (id), FULLTEXT (engine),
              CONSTRAINT k CHECK (b > '')) ENGINE = MyISAM, ROW_FORMAT = Fixed COLLATE = 'utf8mb4_uca1400_as_cs';
            CREATE TABLE c (uuid uuid, d DATE DEFAULT now(), p INT, g INT AS (p + 1), CONSTRAINT k CHECK (p < 9),
              FOREIGN KEY (p) REFERENCES p (id)) ENGINE=Aria TRANSACTIONAL=1;
            insert p VALUES (0, 'a;
            SET @@SESSION.SQL_LOG_BIN= 0;', 'ÿ\0', '');
            INSERT INTO c VALUES ('123e4567-e89b-12d3-a456-426614174000', '2001-02-30', 0, 1);
            CREATE DEFINER = 'admin'@'%' VIEW v AS SELECT CONCAT_WS('|', id, engine, HEX(b), e, uuid, d, g) AS x FROM p, c;
            """,
            schema: null,
            yes: true);

        Assert.Equal(
            "0|a;\nSET @@SESSION.SQL_LOG_BIN= 0;|FF00||123e4567-e89b-12d3-a456-426614174000|2001-02-30|1",
            await server.ReadAsync("x FROM a.v"));
        Assert.All(
            [
                "1: .*NO_AUTO_CREATE_USER", "1: .*sql_log_bin", "2: .*replication", "3: .*schema mysql", "4, 6: .*default", "5: .*MyISAM",
                "5: .*Fixed", "5: .*0900_as_cs", "6: .*UUID", "6: .*constraint", "6: .*not unique", "7: .*TRANSACTIONAL", "10: .*generated",
                "11: .*admin",
            ],
            line => Assert.True(Regex.IsMatch(said, $"adapted: d:{line}"), said));
        Assert.Matches(@"a\.c +1 +1\na\.p +1 +1\n", said);
    }

    [Theory]
    [InlineData("collated", "CREATE TABLE t (v CHAR(9)) COLLATE utf8mb4_uca1400_ai_ci;", "utf-8", "lacks the collation")]
    [InlineData("viewed", "SET collation_connection = utf8mb4_uca1400_ai_ci; CREATE VIEW t AS SELECT 1;", "utf-8", "lacks the collation")]
    [InlineData("typed", "CREATE TABLE t (v uuid);", "utf-8", "lacks the type UUID")]
    [InlineData("accented", "CREATE TABLE t (v CHAR(9) DEFAULT 'Zoë');", "utf-16", "outside of ASCII")]
    [InlineData("unaccented", "-- Zoë\nCREATE TABLE t (v CHAR(9));", "utf-16", null)]
    [InlineData("renamed", "CREATE TABLE t (v CHAR(9) DEFAULT 'Zoë') COLLATE utf8mb4_nopad_bin;", "utf-8", null)]
    public async Task What_may_change_results_is_loaded_only_with_consent(string name, string text, string encoding, string? difference)
    {
        var (dump, schema) = (Encoding.Latin1.GetString(Encoding.GetEncoding(encoding).GetBytes($"\uFEFF{text}")), $"differs_{name}");
        var tables = $"COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = '{schema}'";
        if (difference is not null)
        {
            Assert.Matches($"differs: d:1: .*{difference}", await server.ImportAsync(ExitCodes.Refused, dump, schema));
            var piped = await Assert.ThrowsAsync<ImportException>(() => server.ImportAsync(ExitCodes.Refused, dump, schema, asPipe: true));
            Assert.Matches($"{difference}.*--yes", piped.Message);
            Assert.Equal("0", await server.ReadAsync(tables));
        }

        _ = await server.ImportAsync(ExitCodes.Ok, dump, schema, yes: difference is not null);
        Assert.Equal("1", await server.ReadAsync(tables));
    }

    [Fact]
    public async Task Histograms_are_built_and_what_a_dump_cannot_carry_is_named()
    {
        var said = await server.ImportAsync(
            ExitCodes.Ok,
            """
            CREATE DATABASE hidden /*!80016 DEFAULT ENCRYPTION='N' */ /* READ ONLY = 1 */; USE hidden;
            CREATE DATABASE secret /*!80016 DEFAULT ENCRYPTION='Y' */;
            SET SESSION innodb_ft_enable_stopword = 0;
            CREATE TABLE t (v INT, t TEXT, FULLTEXT (t) /*!50100 WITH PARSER `ngram` */); INSERT t (v) VALUES (1), (2);
            /*!80002 ANALYZE TABLE `t` UPDATE HISTOGRAM ON `v` WITH 9 BUCKETS */; ANALYZE TABLE gone UPDATE HISTOGRAM ON v;
            SET sql_mode = 'TRADITIONAL'; CREATE PROCEDURE strict() CREATE TEMPORARY TABLE w (id INT) ENGINE = MEMORY;
            SET sql_mode = ''; CREATE PROCEDURE lenient() CREATE TEMPORARY TABLE w ENGINE = MEMORY SELECT 1;
            CREATE PROCEDURE selecting() CREATE TABLE w ENGINE = MyISAM SELECT 1;
            """,
            schema: null);

        Assert.All(
            [
                "1: .*hidden.*READ ONLY", "2: .*secret.*keyring", "3: .*followers", "4: .*ngram", "5: .*followers no histograms",
                "5: .*unknown table", "6: .*strict.*engine", "8: .*selecting.*engine",
            ],
            line => Assert.Matches($"warning: d:{line}", said));
        Assert.DoesNotContain("lenient", said, StringComparison.Ordinal);
        Assert.Equal("[[1, 0.5], [2, 1.0]]", await server.ReadAsync("HISTOGRAM->>'$.buckets' FROM information_schema.COLUMN_STATISTICS"));

        // The server fails at exactly the code that was named.
        await server.Node.ClientDoesAsync("CALL hidden.lenient()");
        _ = await Assert.ThrowsAnyAsync<DbException>(() => server.Node.ClientDoesAsync("CALL hidden.strict()"));
        _ = await Assert.ThrowsAnyAsync<DbException>(() => server.Node.ClientDoesAsync("CALL hidden.selecting()"));
    }

    [Theory]
    [InlineData("cut", "(2, '', 'abcd', 1)", ExitCodes.Error, "would change a value")]
    [InlineData("label", "(2, 'z', 'a', 1)", ExitCodes.Error, "would change a value")]
    [InlineData("numbered", "(NULL, 'y', 'a', 1)", ExitCodes.Error, "max_error_count=65535")]
    [InlineData("whole", "(2, 'y', 'a', 1)", ExitCodes.Ok, @"\.t +2 ")]
    public async Task Harmless_warnings_do_not_hide_a_changed_value(string name, string last, int code, string expected)
    {
        var duplicates = string.Concat(Enumerable.Repeat("(1,'','),(',1), /* ) */ ", 2000));
        var dump = "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, e ENUM('y'), c CHAR(3), g INT AS (1));"
            + $" INSERT IGNORE t VALUES {duplicates}{last};";
        await server.Node.AgentDoesAsync("SET GLOBAL lc_messages = 'de_DE'");
        try
        {
            var said = await server.ImportAsync(code, dump, schema: $"warned_{name}");
            Assert.True(Regex.IsMatch(said, expected), said);
        }
        finally
        {
            await server.Node.AgentDoesAsync("SET GLOBAL lc_messages = 'en_US'");
        }
    }

    [Fact]
    public async Task The_json_report_has_the_outcome_the_findings_and_the_tables()
    {
        const string Dump = "CREATE TABLE t (id INT PRIMARY KEY)\nENGINE = MyISAM; INSERT t VALUES (1), (2);";
        var dry = await server.ReportAsync(ExitCodes.Ok, "possible", Dump, isDry: true);
        Assert.False((bool)dry["written"]!);
        Assert.Equal(
            """{"message":"the engine MyISAM becomes InnoDB","places":[{"file":"d","line":2}],"count":1}""",
            dry["adapted"]![1]!.ToJsonString());

        var done = await server.ReportAsync(ExitCodes.Ok, "done", Dump);
        Assert.Equal(
            """[{"schema":"reported","table":"t","rows":2,"rowsInDump":2,"differs":false}]""",
            done["tables"]!.ToJsonString());

        var unconfirmed = await server.ReportAsync(ExitCodes.Refused, "refused", Dump);
        _ = Assert.Single(unconfirmed["overwrites"]!.AsArray());

        var refused = await server.ReportAsync(ExitCodes.Refused, "refused", "INSERT missing VALUES (1);");
        _ = Assert.Single(refused["obstacles"]!.AsArray());

        var failed = await server.ReportAsync(
            ExitCodes.Error, "failed", "CREATE TABLE u (id INT PRIMARY KEY); INSERT u VALUES (1), (1);");
        Assert.True((bool)failed["written"]!);
        Assert.Contains("error 1062", (string)failed["message"]!, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_load_drops_no_table_if_its_check_has_found_an_obstacle()
    {
        const string Table = "CREATE TABLE t (id INT PRIMARY KEY);";
        _ = await server.ImportAsync(ExitCodes.Ok, $"{Table} INSERT t VALUES (1);", "spared");
        using var folder = new TemporaryDirectory();
        var cancellation = TestContext.Current.CancellationToken;
        await File.WriteAllTextAsync(folder.File("d"), $"DROP TABLE t; {Table}\nINSERT missing VALUES (1);", cancellation);
        using var source = DumpSource.Open(folder.File("d"));
        var import = new DumpImport(source, "spared", server.FindAsync);
        _ = Assert.Single((await import.CheckAsync(cancellation)).Replaced);

        var refused = await Assert.ThrowsAsync<ImportException>(() => import.LoadAsync(mayOverwrite: true, cancellation));

        Assert.Equal(new Place("d", 2), refused.Place);
        Assert.False(import.HasWritten);
        Assert.Equal("1", await server.ReadAsync("id FROM spared.t"));
    }

    [Fact]
    public async Task With_json_a_missing_dump_is_refused_in_one_document()
    {
        using var folder = new TemporaryDirectory();
        using var output = new StringWriter();
        var parse = ImportCommand.Build().Parse(
            [folder.File("missing"), "--json", "--plain", "--address", server.Node.Options.Host]);

        var code = await parse.InvokeAsync(new() { Output = output, Error = TextWriter.Null });

        Assert.Equal(ExitCodes.Usage, code);
        Assert.Equal("refused", (string)JsonNode.Parse(output.ToString())!["outcome"]!);
    }

    [Fact]
    public async Task All_obstacles_are_named_with_their_lines_before_anything_is_written()
    {
        await server.Node.ClientDoesAsync("CREATE SCHEMA unrelated");
        var before = await server.ReadAsync("@@gtid_executed");
        var said = await server.ImportAsync(
            ExitCodes.Refused,
            """
            -- MySQL dump 10.13
            CREATE TABLE fine (a INT, t TEXT); INSERT INTO fine VALUES (1, '');
            CREATE TABLE m (a INT) ENGINE=MRG_MyISAM UNION=(fine);
            CREATE TABLE f (a INT) ENGINE=FEDERATED;
            CREATE TABLE n (a INT, b INT AUTO_INCREMENT, PRIMARY KEY (a, b)) ENGINE=MyISAM;
            CREATE PROCEDURE p()
              SELECT rank FROM fine;
            ALTER TABLE fine ADD UNIQUE (t);
            INSERT INTO fine VALUES (1, ''),
              (2);
            INSERT INTO fine VALUES (1, 'é');
            INSERT INTO absent VALUES (1);
            CREATE VIEW v AS SELECT `tax`(1), json_detailed(t) FROM `other`.`t`;
            CREATE SEQUENCE s;
            SET time_zone = 'Nowhere'; INSERT INTO fine VALUES (1, '');
            """,
            "b");

        Assert.All(
            [
                "3: .*UNION ALL", "4: .*FEDERATED", "5: .*add a key", "7: .*reserved", "8: .*prefix", "10: .*1 values", "11: .*UTF-8",
                "12: .*absent", "13: .*tax.*--routines", "13: .*other.t", "13: .*JSON_DETAILED", "14: .*no sequences", "15: .*Nowhere",
                "15: .*cut off",
            ],
            line => Assert.True(Regex.IsMatch(said, $"obstacle: d:{line}"), said));
        Assert.Contains("pass --schema", await server.ImportAsync(ExitCodes.Refused, "DROP TABLE t;", null), StringComparison.Ordinal);
        Assert.Contains("no table", await server.ImportAsync(ExitCodes.Refused, "", "b"), StringComparison.Ordinal);
        Assert.Equal(before, await server.ReadAsync("@@gtid_executed"));
    }

    [Fact]
    public async Task Nothing_is_overwritten_without_consent()
    {
        const string dump = "CREATE TABLE t (a INT); INSERT INTO t VALUES (2);";
        await server.Node.ClientDoesAsync("CREATE SCHEMA c", "CREATE TABLE c.t (a INT)", "INSERT INTO c.t VALUES (1)");
        string[] changes = [dump, "DROP SCHEMA c;", "DROP TABLE x, t;", "TRUNCATE t;", "DELETE FROM t;", "REPLACE t VALUE (3);"];
        foreach (var change in changes)
        {
            Assert.Contains("overwrites: d:1", await server.ImportAsync(ExitCodes.Refused, change, "c"), StringComparison.Ordinal);
            _ = await Assert.ThrowsAsync<ImportException>(() => server.ImportAsync(ExitCodes.Refused, change, "c", asPipe: true));
        }

        Assert.Equal("1", await server.ReadAsync("SUM(a) FROM c.t"));
        _ = await server.ImportAsync(ExitCodes.Ok, dump, "c", yes: true);
        Assert.Equal("2", await server.ReadAsync("SUM(a) FROM c.t"));
    }

    [Theory]
    [InlineData("INSERT")]
    [InlineData("INSERT IGNORE")]
    public async Task A_value_that_would_be_cut_ends_the_import_which_says_what_is_there(string insert)
    {
        var dump = $"SET sql_mode = ''; CREATE TABLE t (a CHAR(2));\n{insert} t VALUES ('abc');\nDO 1; CREATE TABLE u (a INT);";
        var said = await server.ImportAsync(ExitCodes.Error, dump, "d", yes: true);
        Assert.Matches(@"(?s)d:2: .*column 'a'.*d\.t +0 +1.*d\.u +- +0 +missing.*incomplete", said);
    }

    [Fact]
    public async Task A_script_has_the_same_result_as_in_one_session()
    {
        const string script =
            """
            CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, n INT); INSERT t (n) VALUES (5); INSERT t (n) VALUES (6);
            SET @last = LAST_INSERT_ID(); INSERT t VALUES (NULL, @last); UPDATE t SET n = n * 2; RENAME TABLE t TO u;
            INSERT u VALUES (1, 0) ON DUPLICATE KEY UPDATE n = n + 1;
            """;
        Assert.Matches(@"e\.u +3", await server.ImportAsync(ExitCodes.Ok, script, "e"));
        Assert.Equal("11,12,4", await server.ReadAsync("GROUP_CONCAT(n ORDER BY id) FROM e.u"));
    }

    [Fact]
    public async Task A_key_of_zero_follows_the_mode_of_the_script()
    {
        const string script =
            """
            CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY); INSERT t VALUES (0); INSERT t VALUES (NULL);
            SET sql_mode = CONCAT(@@sql_mode, ',NO_AUTO_VALUE_ON_ZERO'); INSERT t VALUES (0);
            SET sql_mode = sys.list_drop(@@session.sql_mode, 'NO_AUTO_VALUE_ON_ZERO'); INSERT t VALUES (0);
            """;
        Assert.Matches("warning: d:1, 3: a key of 0", await server.ImportAsync(ExitCodes.Ok, script, "zero"));
        Assert.Equal("0,1,2,3", await server.ReadAsync("GROUP_CONCAT(id ORDER BY id) FROM zero.t"));
    }

    [Fact]
    public async Task On_request_a_key_of_zero_stays_until_the_script_sets_a_mode()
    {
        const string script =
            """
            CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY); INSERT t VALUES (0); INSERT t VALUES (NULL);
            CREATE TABLE later (id INT PRIMARY KEY); INSERT later VALUES (0); ALTER TABLE later MODIFY id INT AUTO_INCREMENT;
            SET sql_mode = ''; INSERT t VALUES (0);
            """;
        var said = await server.ImportAsync(ExitCodes.Ok, script, "kept", keepsZeroKeys: true);

        Assert.Matches("warning: d:3: a key of 0", said);
        Assert.Equal("0,1,2", await server.ReadAsync("GROUP_CONCAT(id ORDER BY id) FROM kept.t"));
        Assert.Equal("0", await server.ReadAsync("id FROM kept.later"));
    }

    [Fact]
    public async Task Files_are_loaded_once_and_after_their_tables_and_drop_no_rows_of_each_other()
    {
        const string Create = "DROP TABLE IF EXISTS t; CREATE TABLE t (n INT);", Insert = "INSERT t VALUES (1);";
        _ = await server.ImportFilesAsync(ExitCodes.Ok, "", "ordered", ("shop-data.sql", Insert), ("shop.sql", Create));
        (string, string)[] nested =
            [("main.sql", $"{Create}\r\nsource ./parts/rows.dump ;\r\n\\. a.sql"), ("parts/rows.dump", Insert), ("a.sql", Insert)];
        _ = await server.ImportFilesAsync(ExitCodes.Ok, "main.sql", "main", nested);
        _ = await server.ImportFilesAsync(ExitCodes.Ok, "", "folder", nested);
        Assert.Equal("4", await server.ReadAsync("COUNT(*) FROM ordered.t a, main.t b, folder.t c"));

        foreach (var path in (string[])["../outside.sql", "up/outside.sql", "/dev/null", "main.sql", "missing.sql"])
        {
            (string, string)[] files = [("main.sql", $"{Create}\nsource {path}"), ("../outside.sql", Insert)];
            Assert.Matches("obstacle: main.sql:2: ", await server.ImportFilesAsync(ExitCodes.Refused, "main.sql", "outside", files));
        }

        var said = await server.ImportFilesAsync(ExitCodes.Refused, "", "two", ("a_t.sql", Create + Insert), ("b_t.sql", Create + Insert));
        Assert.Matches("b_t.sql:1: .* loses the rows that ‹a_t.sql› has loaded", said);
    }

    [Fact]
    public async Task A_dump_of_MySQL_Shell_is_loaded_only_if_it_is_complete()
    {
        var files = ShellDumps.Files();
        foreach (var missing in files)
        {
            _ = await Assert.ThrowsAsync<ImportException>(() => server.ImportFilesAsync(0, "", null, [.. files.Except([missing])]));
        }

        Assert.Matches("it has 0 of 5 bytes", await server.ImportFilesAsync(ExitCodes.Refused, "", null, [.. files, ("s@t@@1.tsv", "")]));
        _ = await server.ImportFilesAsync(ExitCodes.Ok, "", null, files);
        Assert.Equal("0|Zoë\t'\\N\n|00FF,2,3|N|", await server.ReadAsync("x FROM s.w"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Sessions_that_are_killed_while_they_commit_lose_and_double_nothing()
    {
        var tables = Enumerable.Range(0, 30).ToList();
        var dump = string.Concat(tables.Select(n =>
            $"CREATE TABLE t{n} (a INT {(n % 2 == 0 ? "PRIMARY KEY" : "")}); INSERT t{n} VALUES (1), (2); INSERT INTO t{n} VALUES (4);"
            + $" ALTER TABLE t{n} ADD KEY (a);"));
        await server.Node.AgentDoesAsync("SET GLOBAL binlog_group_commit_sync_delay = 50000");
        await using var agent = await server.Node.AgentAsync();
        var import = server.ImportAsync(ExitCodes.Ok, dump, "k");
        var kills = 0;
        while (!import.IsCompleted)
        {
            const string committing = "SELECT ID FROM performance_schema.processlist WHERE DB = 'k' AND STATE LIKE '%handler commit'";
            try
            {
                foreach (var row in await agent.QueryAsync($"{committing} AND INFO RLIKE 'COMMIT|TABLE t' AND RAND() < 0.1"))
                {
                    await agent.ExecuteAsync($"KILL {row.Text("ID")}");
                    kills++;
                }
            }
            catch (DbException)
            {
                // The session has ended meanwhile.
            }
        }

        await server.Node.AgentDoesAsync("SET GLOBAL binlog_group_commit_sync_delay = 0");
        _ = await import;
        Assert.True(kills > 10, $"only {kills} kills");
        await Assert.AllAsync(tables, async n => Assert.Equal("7", await server.ReadAsync($"SUM(a) FROM k.t{n}")));
        Assert.Equal("45", await server.ReadAsync("COUNT(*) FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = 'k'"));
    }
}
