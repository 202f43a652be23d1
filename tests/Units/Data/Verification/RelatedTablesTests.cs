using MySqlHa.Model;
using MySqlHa.Tables;
using Xunit;

namespace MySqlHa.Tests.Units.Verification;

public sealed class RelatedTablesTests
{
    private static readonly RelatedTables Shop = new(
    [
        Key("orders", "users", cascades: false),
        Key("invoices", "users", cascades: false),
        Key("items", "orders", cascades: true),
        Key("items", "products", cascades: true),
        Key("parts", "items", cascades: true),
        Key("parts", "parts", cascades: true),
        Key("returns", "items", cascades: false),
    ]);

    [Theory]
    [InlineData("users", "users")]
    [InlineData("orders", "items orders parts")]
    [InlineData("parts", "parts")]
    [InlineData("unrelated", "unrelated")]
    public void Only_cascades_take_other_tables_out_of_replication(string table, string expected) =>
        Assert.Equal(expected, Names(Shop.WithCascades([Table(table)])));

    [Theory]
    [InlineData("items", 1452, "orders products")]
    [InlineData("users", 1451, "invoices orders")]
    [InlineData("orders", 1451, "items parts returns")]
    [InlineData("orders", 1032, "")]
    public void The_error_of_a_foreign_key_names_the_tables_at_its_other_end(string table, int error, string expected) =>
        Assert.Equal(expected, Names(Shop.Suspects(Table(table), error)));

    private static TableName Table(string name) => new("shop", name);

    private static ForeignKey Key(string child, string parent, bool cascades) => new(Table(child), Table(parent), cascades);

    private static string Names(IEnumerable<TableName> tables) =>
        string.Join(' ', tables.Select(table => table.Name).Distinct().Order(StringComparer.Ordinal));
}
