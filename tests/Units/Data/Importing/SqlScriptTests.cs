using System.Text;
using MySqlHa.Importing;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Importing;

/// <summary>A script that masks data runs whole or not at all, however an editor has saved it.</summary>
public sealed class SqlScriptTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void A_script_from_Windows_is_split_into_its_statements(string encoding)
    {
        const string Text = "-- names\r\nUPDATE t SET a = 'é;';;\r\nDELIMITER $$\r\nCREATE PROCEDURE p() BEGIN DO 1; END$$\r\n";

        var statements = Read(Text, encoding);

        Assert.Equal([("mask.sql:2", "UPDATE t SET a = 'é;'"), ("mask.sql:4", "CREATE PROCEDURE p() BEGIN DO 1; END")], statements);
    }

    [Theory]
    [InlineData("", "utf-8", "it has no statement")]
    [InlineData("-- UPDATE t SET a = 1;\n", "utf-8", "it has no statement")]
    [InlineData("DO 1;\r-- next\rDO 2;\r", "utf-8", "a line ends with CR alone")]
    [InlineData("DO 1;\nUPDATE t SET a = 1", "utf-8", "mask.sql:2: the script is cut off: this statement has no ';' at its end")]
    [InlineData("DO 'é';", "latin1", "save it as UTF-8")]
    [InlineData("source other.sql\n", "utf-8", "cannot include another one")]
    public void A_script_of_which_a_part_would_not_run_is_refused(string text, string encoding, string why) =>
        Assert.Contains(why, Assert.Throws<ImportException>(() => Read(text, encoding)).Message, StringComparison.Ordinal);

    private List<(string, string)> Read(string text, string encoding)
    {
        File.WriteAllText(_folder.File("mask.sql"), text, Encoding.GetEncoding(encoding));
        return SqlScript.Read(_folder.File("mask.sql"));
    }
}
