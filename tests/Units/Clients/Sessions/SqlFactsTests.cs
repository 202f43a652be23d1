using System.Text;
using MySqlHa.Model;
using MySqlHa.Sessions;
using MySqlHa.SqlText;
using Xunit;

namespace MySqlHa.Tests.Units.Sessions;

public sealed class SqlFactsTests
{
    [Theory]
    [InlineData("/* commit */ select 1 -- ; commit", CommandKind.Read)]
    [InlineData("(SELECT 1) UNION (SELECT ';');", CommandKind.Read)]
    [InlineData("commit work ;", CommandKind.Commit)]
    [InlineData("/*!40101 COMMIT */", CommandKind.Commit)]
    [InlineData("/*!99999 COMMIT */", CommandKind.Compound)]
    [InlineData("COMMIT AND CHAIN", CommandKind.Compound)]
    [InlineData("ROLLBACK TO s", CommandKind.Write)]
    [InlineData("SET @@session.`autocommit`=1", CommandKind.ImplicitCommit)]
    [InlineData("DROP TABLE t", CommandKind.ImplicitCommit)]
    [InlineData("INSERT t VALUES (1--1); COMMIT", CommandKind.Compound)]
    [InlineData("INSERT t VALUES ('open", CommandKind.Compound)]
    [InlineData("selectähnlich", CommandKind.Compound)]
    [InlineData("call p", CommandKind.Compound)]
    public void A_statement_has_its_kind(string sql, CommandKind kind) => Assert.Equal(kind, Of(sql).Kind);

    [Theory]
    [InlineData("SELECT @a:=1, @read = 2, @@b, '@c := 3'", "a")]
    [InlineData("SET@A=1, @`b c` = @read, @d.e := 2", "a,b c,d.e")]
    [InlineData("SELECT 1, 2 INTO @a, @'b'", "a,b")]
    [InlineData("INSERT INTO t VALUES (@read)", "")]
    [InlineData("SET PASSWORD FOR 'user'@'host' = 'x'", "")]
    public void Assigned_variables_are_found(string sql, string names) =>
        Assert.Equal(names, string.Join(',', Of(sql).Effects.UserVariables.Order()));

    [Theory]
    [InlineData("SELECT last_insert_id ( )", true)]
    [InlineData("SELECT @@session.identity", true)]
    [InlineData("BEGIN; SELECT LAST_INSERT_ID()", true)]
    [InlineData("SHOW COUNT(*) WARNINGS", true)]
    [InlineData("SELECT identity, row_count, error_count FROM t", false)]
    [InlineData("UPDATE t SET n = LAST_INSERT_ID(n + 1)", false)]
    [InlineData("INSERT t VALUES (); SELECT LAST_INSERT_ID(), ROW_COUNT()", false)]
    public void Questions_about_an_earlier_command_are_found(string sql, bool asks) =>
        Assert.Equal(asks, Of(sql).Has(SqlTraits.ReadsDiagnostics | SqlTraits.ReadsInsertId));

    [Fact]
    public void Nothing_within_quotes_or_comments_counts_and_everything_after_them_does()
    {
        string[] pieces = ["'", "\"", "`", "\\", ";", "-- ", "#", "/*", "\n", " GET_LOCK(", "@x := ", " COMMIT ", "\0", "§"];
        for (var seed = 0; seed < 5000; seed++)
        {
            var random = new Random(seed);
            var dialect = new SqlDialect(random.Next(2) == 0, random.Next(2) == 0, random.Next(2) == 0 ? "gbk" : "utf8mb4");
            var text = string.Concat(random.GetItems(pieces, random.Next(12)));
            var quote = pieces[random.Next(3)];
            var escapes = !dialect.NoBackslashEscapes && (quote == "'" || (quote == "\"" && !dialect.AnsiQuotes));
            var quoted = (escapes ? text.Replace("\\", "\\\\") : text).Replace(quote, (escapes && seed % 2 == 0 ? "\\" : quote) + quote)
                .Replace("§", dialect.CharacterSet == "gbk" ? "\u0095\\" : "\u00c2\u00a7");
            var sql = $"SELECT /* {text.Replace("*/", "* /")} */ {quote}{quoted}{quote} # {text.Replace('\n', ' ')}\n, @found := 1";

            var facts = SqlFacts.Of(Encoding.Latin1.GetBytes(sql), dialect);

            Assert.True(facts.Kind == CommandKind.Read && !facts.Has(SqlTraits.TakesLock)
                && facts.Effects.UserVariables.SetEquals(["found"]), $"seed {seed}");
        }
    }

    private static SqlFacts Of(string sql) => SqlFacts.Of(Encoding.UTF8.GetBytes(sql));
}
