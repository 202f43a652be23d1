using System.Text;
using System.Text.Json;
using MySqlHa.Importing;
using Xunit;

namespace MySqlHa.Tests.Units.Importing;

public sealed class DumpReadingTests
{
    private static readonly string[] Pieces =
    [
        "'", "\"", "`", "\\", ";", ";\n", "\r\n", "\0", "\xff", "),(", ",", "/*", "*/", "/*!999999", "-- ", "#", "\nDELIMITER $$\n",
        "\nSET @@SESSION.SQL_LOG_BIN= 0;\n", "\nCREATE DEFINER=`bob`@`%` VIEW v", " COLLATE utf8mb4_uca1400_ai_ci", "\n-- MySQL dump 10",
    ];

    [Theory]
    [InlineData("gzip")]
    [InlineData("zstd")]
    [InlineData("zip")]
    [InlineData("mydumper")]
    [InlineData("crlf")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void Every_form_gives_the_same_statements(string form) =>
        Assert.Equal(Dumps.Plan(Encoding.UTF8.GetBytes(Dumps.Whole)), Dumps.Plan(Dumps.Pack(form)));

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("gzip")]
    [InlineData("zstd")]
    public void A_cut_after_any_byte_is_noticed(string form)
    {
        var dump = Dumps.Pack(form);
        Assert.All(Enumerable.Range(4, dump.Length - 4), length => Refuses(dump[..length], "cut off"));
    }

    [Fact]
    public void A_damaged_start_of_a_later_Zstandard_frame_is_noticed()
    {
        var frame = Dumps.Pack("zstd");
        Refuses([.. frame, 0, .. frame[1..]], "damaged");
    }

    [Theory]
    [InlineData("", "\\'", "\\\\")]
    [InlineData("ANSI_QUOTES", "''", "\\\\")]
    [InlineData("NO_BACKSLASH_ESCAPES", "''", "\\")]
    public void Random_values_with_SQL_in_them_are_sent_byte_for_byte(string mode, string quote, string backslash)
    {
        var random = new Random(1);
        string Value() => string.Concat(random.GetItems(Pieces, random.Next(9)).Select(p => p == "'" ? quote : p == "\\" ? backslash : p));
        string Gap() => random.GetItems(["", "", " ", "\n\t", "/* ' */", " -- ;)\n"], 1)[0];
        string Row(int id) => $"{Gap()}({id},{Gap()}'{Value()}'{Gap()},DEFAULT)";
        var inserts = Enumerable.Range(1, 1000)
            .Select(n => $"insert t values{string.Join(',', Enumerable.Range(0, n == 500 ? 5000 : 3).Select(Row))}").ToList();
        var dump = $"SET NAMES latin1, sql_mode = '{mode}'; CREATE TABLE t (id INT);{string.Concat(inserts.Select(i => $"{Gap()}{i};"))}";

        Assert.Equal(inserts, Dumps.Plan(Encoding.Latin1.GetBytes(dump.Replace("DEFAULT", "'7,'", StringComparison.Ordinal)))[2..]);
    }

    [Fact]
    public void The_second_byte_of_a_character_is_no_backslash() => Assert.Equal(
        "INSERT t VALUES (1,'\x95\\',DEFAULT)",
        Dumps.Plan(Encoding.Latin1.GetBytes("SET NAMES sjis; CREATE TABLE t (id INT); INSERT t VALUES (1,'\x95\\',1);"))[^1]);

    [Fact]
    public void A_statement_may_be_exactly_as_long_as_the_limit()
    {
        var dump = Encoding.UTF8.GetBytes($"DO 1;\nDO '{new string('x', 200_000)}';");
        Assert.Equal(200_005, Dumps.Plan(dump, 200_005)[^1].Length);
        Assert.All(
            [200_004, 70_000, 1024], limit => Assert.Equal(2, Assert.Throws<ImportException>(() => Dumps.Plan(dump, limit)).Place.Line));
    }

    [Fact]
    public void An_archive_that_lacks_rows_or_has_a_changed_byte_is_refused()
    {
        var zip = Dumps.Pack("zip");
        zip[zip.AsSpan().IndexOf("Zo"u8)]++;
        Refuses(zip, "checksum");
        Refuses(Dumps.Zip(("t.sql", ""), ("t.txt", "1")), "are not SQL");
        Refuses(Dumps.Zip(("s.t.sql", ""), ("metadata.partial", "")), "cut off");
    }

    [Theory]
    [InlineData("-- a dump\rDO 1;\r", "CR alone")]
    [InlineData("source a.sql\rsource b.sql\r", "CR alone")]
    [InlineData("DO 1;\rsource a.sql\rDO 2;\r", "CR alone")]
    [InlineData("DO 1;\rDELIMITER ;;\rDO 2;;\r", "CR alone")]
    [InlineData("DELIMITER 12345678901234567\nDO 1;", "this one has 17")]
    [InlineData("DO\u00a01;", "no-break spaces")]
    [InlineData("SET @zone = @@time_zone; DO @zone;", "as a constant")]
    public void What_would_be_misread_is_refused_with_its_cause(string dump, string why) => Refuses(Encoding.UTF8.GetBytes(dump), why);

    [Fact]
    public void Damage_in_a_dump_of_MySQL_Shell_is_named_with_its_line_or_row()
    {
        Refuses(Dumps.Zip(("@.json", "{}"), ("@.done.json", "{\n\n?")), "@.done.json:3: ");

        using var options = JsonDocument.Parse(
            """
            {"table": "t", "columns": ["a", "b"],
             "fieldsTerminatedBy": ",", "linesTerminatedBy": ";", "fieldsEnclosedBy": "", "fieldsEscapedBy": "\\"}
            """);
        var format = new TextRows.Format(options.RootElement, "utf8mb4");
        using var rows = new TextRows(new MemoryStream([.. "1,2;3;"u8]), format, length: null);
        Assert.Equal("row 2 does not have 2 values", Assert.Throws<InvalidDataException>(() => rows.ReadByte()).Message);
    }

    private static void Refuses(byte[] dump, string why) =>
        Assert.Contains(why, Assert.Throws<ImportException>(() => Dumps.Plan(dump)).Message, StringComparison.Ordinal);
}
