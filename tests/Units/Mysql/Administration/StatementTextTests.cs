using MySqlHa.Administration;
using Xunit;

namespace MySqlHa.Tests.Units.Administration;

public sealed class StatementTextTests
{
    private static readonly string[] Pieces = ["secret", " ", "\\", "'", "\"", "`", "/*", "*/", "-- ", "#", "\n", "ü", "4711"];

    [Theory]
    [InlineData("select  *\nfrom `t 1` where a = 'x' and b=-1.5 and c = ? -- note", "select * from `t 1` where a = ? and b=? and c = ?")]
    [InlineData("INSERT INTO t2 VALUES (1, \"a\"), (0x1F,.5), (3, 'it''s')", "INSERT INTO t2 VALUES (?, …), …")]
    [InlineData("SELECT a - 1 FROM s.t WHERE id IN (1,2,3) /* user 17 */", "SELECT a - ? FROM s.t WHERE id IN (?, …)")]
    [InlineData("UPDATE t SET a = x'4142', b = 'cut of", "UPDATE t SET a = x?, b = ?")]
    [InlineData("UPDATE t SET a = 'c:\\', b = 'secret'", "UPDATE t SET a = ? …")]
    [InlineData("", "")]
    public void Values_and_comments_are_left_out(string sql, string expected) => Assert.Equal(expected, StatementText.OfSql(sql));

    [Theory]
    [InlineData("SELECT /*+ MAX_EXECUTION_TIME (?) */ CAST ( @@`server_uuid` AS BINARY ) `v` LIMIT ?", true)]
    [InlineData("SELECT CAST(@@timestamp AS BINARY) v, CAST(@@insert_id AS BINARY) v LIMIT ?", true)]
    [InlineData("SET @@`session_track_gtids` = `OWN_GTID` , @@`session_track_schema` = ON", true)]
    [InlineData("SELECT /*+ MAX_EXECUTION_TIME (?) */ * FROM `orders`", false)]
    [InlineData("SELECT CAST ( `name` AS BINARY ) `value` FROM `orders`", false)]
    public void The_statements_of_port_6450_are_told_from_a_clients(string text, bool isProxys) =>
        Assert.Equal(isProxys, StatementText.IsProxys(text));

    [Fact]
    public void No_value_is_left_whatever_the_mode_and_wherever_the_text_is_cut()
    {
        for (var seed = 0; seed < 3000; seed++)
        {
            var random = new Random(seed);
            var escapes = random.Next(2) == 0;
            var values = Enumerable.Range(0, 4).Select(_ => random.Next(4) == 0 ? "4711" : Literal(random, escapes));
            var sql = $"UPDATE `t` SET {string.Join(", ", values.Select((value, index) => $"c{index} = {value}"))} /* secret */";

            var text = StatementText.OfSql(sql[..random.Next(11, sql.Length + 1)]);

            Assert.True(text.StartsWith("UPDATE `t`", StringComparison.Ordinal), $"seed {seed}: {text}");
            Assert.False(text.Contains("sec", StringComparison.Ordinal) || text.Contains('4'), $"seed {seed}: {sql} became {text}");
        }
    }

    private static string Literal(Random random, bool escapes)
    {
        var quote = random.Next(2) == 0 ? "'" : "\"";
        var value = string.Concat(random.GetItems(Pieces, random.Next(6)));
        var inner = escapes
            ? value.Replace("\\", "\\\\").Replace(quote, random.Next(2) == 0 ? $"\\{quote}" : quote + quote)
            : value.Replace(quote, quote + quote);
        return quote + inner + quote;
    }
}
