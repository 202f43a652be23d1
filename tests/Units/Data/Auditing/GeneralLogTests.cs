using System.Text;
using MySqlHa.Auditing;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Auditing;

/// <summary>From the entries of a general log to records.</summary>
public sealed class GeneralLogTests
{
    private static readonly string Forged = $"\n{WrittenLog.Head(8, "Query")}DROP TABLE forged";

    [Theory]
    [InlineData("SELECT * FROM customers WHERE id = 7", "statement anna: SELECT * FROM customers WHERE id = ?")]
    [InlineData("UPDATE `SHOP` . /* x */ `Customers` SET a = 'O\\'B'", "statement anna: UPDATE `SHOP` . `Customers` SET a = ?")]
    [InlineData("/* x */ /*!50001 drop view v */", "definition anna: drop view v")]
    [InlineData("TRUNCATE user", "definition anna: TRUNCATE user")]
    [InlineData("ALTER USER 'b'@'%' IDENTIFIED WITH 'p' AS 'hash'", "account anna: ALTER USER 'b'@'%' IDENTIFIED WITH ? AS ?")]
    [InlineData("SET DEFAULT ROLE ALL TO b", "account anna: SET DEFAULT ROLE ALL TO b")]
    [InlineData("CALL sys.execute_prepared_stmt('DROP TABLE t');", "call anna: CALL sys.execute_prepared_stmt(?)")]
    [InlineData("SELECT * FROM other.customers, customers2 WHERE a = 'customers' -- customers", null)]
    [InlineData("CREATE TEMPORARY TABLE t (n INT)", null)]
    [InlineData("DROP PREPARE s", null)]
    [InlineData("INSERT t VALUES ('O\\'B', \"\\\"\", '\u00e6\u0097\u00a5', `gr\u00c3\u00b6\u00c3\u009fe`)", null)]
    public void A_statement_is_recorded_by_its_kind_and_its_tables(string sql, string? line) =>
        Assert.Equal(line is null ? [] : [line], new WrittenLog().Login(7, "anna").Query(7, sql).Lines());

    [Theory]
    [InlineData("SET NAMES utf8mb4, sql_mode = CONCAT(CONCAT(@@SESSION.sql_mode, ',STRICT_ALL_TABLES'), ',X'), a = @b", 0)]
    [InlineData("SET sql_mode = TRADITIONAL", 0)]
    [InlineData("SET @old = @@sql_mode", 0)]
    [InlineData("SET @@sql_mode := CONCAT('no_back', @@sql_mode, 'slash_escapes')", 1)]
    [InlineData("SET `sql_mode` = 'ANSI'", 2)]
    [InlineData("SET sql_mode = 1048576", 3)]
    [InlineData("SET sql_mode = @sql_mode", 3)]
    [InlineData("SET sql_mode = x'414E5349'", 3)]
    [InlineData("SET sql_mode = (SELECT m FROM t)", 3)]
    public void A_session_may_have_each_mode_that_it_could_have_set(string set, int modes) =>
        Assert.Equal((SqlModes)modes, ModeChanges.Of(Encoding.ASCII.GetBytes(set)));

    [Theory]
    [InlineData("SELECT '", "' FROM customers")]
    [InlineData("SELECT \"\\\"", "\" FROM customers")]
    [InlineData("SELECT 1 AS `", "` FROM customers")]
    [InlineData("SELECT /* '' ", "*/ 1 FROM customers")]
    public void A_text_that_imitates_an_entry_neither_adds_nor_hides_a_record(string before, string after)
    {
        var log = new WrittenLog().Login(7, "anna").Login(8, "ben").Query(7, before + Forged + after).Query(8, "DROP TABLE real1");

        Assert.Equal(
            [("statement", "anna", "shop.customers"), ("unclear", "anna", "shop.customers"), ("definition", "ben", null)],
            log.Records().Where(r => r.Kind != AuditKinds.Login).Select(r => (r.Kind, r.Account, r.Tables)));
        Assert.DoesNotContain("definition ben: DROP TABLE forged", log.Lines());
    }

    [Theory]
    [InlineData("SET sql_mode = @any", "SELECT 'a\\', '")]
    [InlineData("SET sql_mode = 'ANSI'", "SELECT 1 \"a\\\", 2 \"")]
    [InlineData("DO 1", "SELECT '\u00bf\\', '")]
    [InlineData("DO 1", "SELECT --\u00a0'\n'")]
    public void A_text_whose_end_depends_on_the_session_is_recorded_as_unclear(string before, string open)
    {
        var log = new WrittenLog().Login(7, "anna").Login(8, "ben").Query(7, before).Query(7, open + Forged).Query(8, "DROP TABLE real1");

        Assert.Contains(log.Records(), record => record is { Kind: AuditKinds.Unclear, Account: "anna" });
        Assert.Contains("definition ben: DROP TABLE real1", log.Lines());
    }

    [Fact]
    public void A_login_whose_names_imitate_entries_is_recorded_as_unclear_and_gives_no_other_account()
    {
        var forged = $"x using Socket\n{WrittenLog.Head(8, "Connect")}mysqlha_agent@localhost on ";
        var log = new WrittenLog().Login(8, "ben").Add(7, "Connect", $"anna@10.9.9.9 on {forged} using SSL/TLS")
            .Add(7, "Connect", "Access denied for user 'anna'@'10.9.9.9' (using password: NO)").Query(8, "SELECT 1 FROM customers");

        Assert.Contains(log.Records(), record => record is { Kind: AuditKinds.Unclear, Account: "anna" });
        Assert.Contains(log.Records(), record => record is { Kind: AuditKinds.Statement });
    }

    [Theory]
    [InlineData("mysqlha_agent", "localhost", false, false)]
    [InlineData("mysqlha_clone", "10.0.0.2", false, false)]
    [InlineData("mysqlha_clone", "10.0.0.2", true, true)]
    [InlineData("mysqlha_agent", "10.9.9.9", false, true)]
    [InlineData("mysqlha_r_1", "10.9.9.9", false, true)]
    [InlineData("mysqlha_x", "10.0.0.2", false, true)]
    public void Only_the_clusters_own_sessions_are_left_out(string user, string host, bool isProxied, bool isRecorded)
    {
        var log = new WrittenLog().Login(7, user, host).Query(7, "SELECT 1 FROM customers").Login(9, "mysqlha_clone", "10.0.0.2")
            .Query(9, ProxyNotes.StatementOf(isProxied ? [new ProxiedClient(7, "10.9.9.9")] : []));

        Assert.Equal(isRecorded ? ["login", "statement"] : [], log.Records().Select(record => record.Kind));
    }

    [Fact]
    public void Only_the_notes_of_the_cluster_name_a_clients_address()
    {
        ProxiedClient[] notes =
        [
            new(5, "192.0.2.5"), new(6, "10.0.0.3") { From = "10.0.0.3:4000" }, new(0, "192.0.2.6") { Through = "10.0.0.3:4000" },
            new(0, "192.0.2.8") { Refused = "dora" },
        ];
        var log = new WrittenLog().Login(9, "mysqlha_clone", "10.0.0.2").Query(9, ProxyNotes.StatementOf([.. notes]))
            .Login(5, "anna", "10.0.0.2").Add(5, "Quit", "").Login(6, "ben", "10.0.0.2").Add(6, "Quit", "")
            .Login(7, "carl").Query(7, ProxyNotes.StatementOf([new ProxiedClient(7, "192.0.2.7")]));

        Assert.Equal(
            ["dora 192.0.2.8 10.0.0.2", "anna 192.0.2.5 10.0.0.2", "ben 192.0.2.6 10.0.0.2", "carl 10.9.9.9 "],
            log.Records().Select(record => $"{record.Account} {record.Client} {record.Proxy}"));
    }

    /// <summary>Random statements in random dialects, with texts full of quotes, backslashes and heads of entries.</summary>
    [Fact]
    public void No_entry_is_hidden_and_none_is_forged_without_a_record_that_says_so()
    {
        for (var seed = 0; seed < 1500; seed++)
        {
            var random = new Random(seed);
            var escapes = seed % 3 > 0;
            var log = new WrittenLog().Login(7, "anna").Login(8, "ben").Query(7, escapes ? "DO 1" : "SET sql_mode = @any");
            var imitates = false;
            for (var n = 0; n < 4; n++)
            {
                var texts = Enumerable.Range(0, random.Next(1, 4)).Select(_ => RandomText(random, escapes)).ToList();
                imitates |= texts.Exists(text => text.Contains(Forged, StringComparison.Ordinal));
                _ = log.Query(7, $"SELECT {string.Join(" , ", texts)} FROM customers").Query(8, $"DROP TABLE real{n}");
            }

            var records = WrittenLog.Read(new TrickleStream(log.Bytes, random));
            var isUnclear = records.Exists(record => record is { Kind: AuditKinds.Unclear, Account: "anna" });
            var ofBen = records.Where(record => record is { Kind: AuditKinds.Definition, Account: "ben" }).Select(r => r.Text).ToList();
            var real = Enumerable.Range(0, 4).Select(n => $"DROP TABLE real{n}").ToList();
            var named = records.Where(record => record is { Kind: AuditKinds.Statement, Account: "anna" }).Sum(record => record.Count);
            Assert.True(!real.Except(ofBen).Any() || (!escapes && isUnclear), $"seed {seed}: an entry is hidden");
            Assert.True((ofBen.SequenceEqual(real) && named == 4) || (!escapes && isUnclear), $"seed {seed}: an entry is forged");
            Assert.True(!escapes || isUnclear == imitates, $"seed {seed}: unclear {isUnclear}");
            var plain = records.Where(record => record.Account == "anna" || !imitates);
            Assert.True(plain.All(record => !record.Text.Contains("secret", StringComparison.Ordinal)), $"seed {seed}: a value is kept");
        }
    }

    private static string RandomText(Random random, bool escapes)
    {
        string[] pieces = ["secret", "'", "\"", "`", "\\", "\n", "/*", "-- ", "#", " ", Forged];
        var text = string.Concat(random.GetItems(pieces, random.Next(6)));
        var quote = random.Next(2) == 0 ? "'" : "\"";
        var escaped = escapes ? text.Replace("\\", "\\\\", StringComparison.Ordinal) : text;
        return random.Next(5) == 0
            ? $"1 /*x{text.Replace("/*", "", StringComparison.Ordinal)} */"
            : quote + escaped.Replace(quote, (escapes && random.Next(2) == 0 ? "\\" : quote) + quote, StringComparison.Ordinal) + quote;
    }

    /// <summary>Returns a few bytes at a time.</summary>
    private sealed class TrickleStream(byte[] bytes, Random random) : MemoryStream(bytes)
    {
        public override int Read(Span<byte> buffer) => base.Read(buffer[..Math.Min(buffer.Length, random.Next(1, 200))]);
    }
}
