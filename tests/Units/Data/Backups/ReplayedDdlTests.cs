using MySqlHa.Backups;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

public sealed class ReplayedDdlTests
{
    private const string Old = "aaaaaaaa-0000-0000-0000-000000000001";
    private const string New = "bbbbbbbb-0000-0000-0000-000000000002";

    [Theory]
    [InlineData("", "CREATE TABLE shop.a")]
    [InlineData($"{Old}:1", null)]
    [InlineData($"{Old}:1-2", "ALTER TABLE shop.a")]
    [InlineData($"{Old}:1-2,{New}:1", "DROP TABLE shop.a")]
    [InlineData($"{Old}:1-2,{New}:1-2", null)]
    public void A_statement_is_named_only_while_it_is_the_next_transaction(string executed, string? expected)
    {
        var ddl = new ReplayedDdl();
        ddl.Add(Old, 1, "CREATE TABLE shop.a");
        ddl.Add(Old, 2);
        ddl.Add(New, 1, "ALTER TABLE shop.a");
        ddl.Add(New, 2, "DROP TABLE shop.a");
        Assert.Equal(expected, ddl.After(GtidSet.Parse(executed)));
    }
}
