using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Model;

/// <summary>An error's number and location are reported. Rows, statements and password hashes are redacted.</summary>
public sealed class MysqlWordsTests
{
    private const string Gtid = "3e11fa47-71ca-11e1-9e33-c80aa9429562:23";
    private const string Worker = $"Worker 1 failed executing transaction '{Gtid}' at source log binlog.000002, end_log_pos 1234; ";

    [Theory]
    [InlineData(
        1062,
        Worker + "Could not execute Write_rows event on table shop.orders; Duplicate entry 'S3CRET' for key 'a.PRIMARY', Error_code: 1062;",
        "MySQL's error 1062 (a row with this key exists already) on table shop.orders, in transaction " + Gtid)]
    [InlineData(
        1396,
        Worker + "Error 'Operation CREATE USER failed for 'S3CRET'@'%'' on query. Default database: ''. "
            + "Query: 'CREATE USER 'S3CRET'@'%' AS '$A$005$S3CRET''",
        "MySQL's error 1396 (an account is there already, or is not there), in transaction " + Gtid)]
    [InlineData(
        1644, Worker + "Could not execute Update_rows event on table shop.or'S3CRET; x; S3CRET has no credit, Error_code: 1644;",
        "MySQL's error 1644, in transaction " + Gtid)]
    [InlineData(
        13146, Worker + "Column 1 of table 'shop.orders' cannot be converted from type 'int' to type 'varchar(20)'",
        "MySQL's error 13146 (a column has another type here) on table shop.orders, in transaction " + Gtid)]
    [InlineData(13121, "Relay log read failure: Could not parse it.", "MySQL's error 13121 (the relay log cannot be read)")]
    [InlineData(0, "", "")]
    public void An_applier_error_is_reported_by_number_and_location(int number, string said, string expected) =>
        Assert.Equal(expected, MysqlWords.OfApplier(number, said));

    [Theory]
    [InlineData(
        "the applier of db2 does not run: " + Worker
            + "Could not execute Write_rows event on table shop.orders; Duplicate entry 'S3CRET' for key 'x', Error_code: MY-001062",
        "the applier of db2 does not run: MySQL's error 1062 (a row with this key exists already) on table shop.orders, in transaction "
            + Gtid)]
    [InlineData(
        "x: Error 'Duplicate entry 'S3CRET\n' for key 'a'' on query. Default database: 'S3CRET'. Query: 'INSERT …', Error_code: MY-001062",
        "x: MySQL's error 1062 (a row with this key exists already)")]
    [InlineData("db2 is 7.0 s behind; at most 5 s", "db2 is 7.0 s behind; at most 5 s")]
    public void Messages_of_old_agents_are_redacted(string text, string expected) => Assert.Equal(expected, MysqlWords.WithoutRows(text));

    [Theory]
    [InlineData("[ERROR] [MY-000067] [Server] unknown variable 'a=5'.", "[ERROR] [MY-000067] [Server] unknown variable 'a=5'.")]
    [InlineData(
        "[ERROR] [MY-010045] [Server] Event Scheduler: [app@%][shop.bill] Duplicate entry 'S3CRET' for key 'orders.PRIMARY'",
        "[ERROR] [MY-010045] [Server] Event Scheduler: [app@%][shop.bill] …")]
    [InlineData(
        "[ERROR] [MY-013129] [Server] we're sending the information to the error-log instead: MY-001062 - Duplicate entry 'S3CRET'",
        "[ERROR] [MY-013129] [Server] we're sending the information to the error-log instead: MY-001062 …")]
    [InlineData(
        "[ERROR] [MY-000001] [Server] ERROR: 1064 check the manual for the right syntax to use near 'IDENTIFIED BY 'S3CRET''",
        "[ERROR] [MY-000001] [Server] ERROR: 1064 check the manual for the right syntax to use near …")]
    [InlineData(
        "[ERROR] [MY-012124] [InnoDB] Record in index x was not found: TUPLE (info_bits=0, 1 fields): {[4] S3CRET}",
        "[ERROR] [MY-012124] [InnoDB] Record in index x was not found …")]
    [InlineData("Query (7f1): UPDATE a SET b = 'S3CRET'", " …")]
    public void A_mysqld_log_line_is_cut_before_data(string line, string expected) => Assert.Equal(expected, MysqlWords.OfLog(line));

    [Theory]
    [InlineData("it ended with 3: ‹S3CRET›", "it ended with 3: ‹…›")]
    [InlineData("a ‹S3CRET› b ‹S3CRET", "a ‹…› b ‹…›")]
    [InlineData("nothing", "nothing")]
    public void Quoted_text_can_be_redacted(string text, string expected) => Assert.Equal(expected, Quoted.Without(text));

    [Fact]
    public void Quoted_text_cannot_escape_its_quotation_marks() =>
        Assert.Equal("‹…›", Quoted.Without(Quoted.Of("a › S3CRET ‹ b\u202e\u2028c")));

    [Theory]
    [InlineData("a\u202Eb\u2066c\u2028d\u0085e\u001b[2Jf\uFEFF", "a b c d e [2Jf ")]
    [InlineData("می\u200Cخواهم, Grüße", "می\u200Cخواهم, Grüße")]
    public void Control_and_bidi_characters_are_removed(string text, string expected) => Assert.Equal(expected, PlainText.OneLine(text));
}
