using MySqlHa.Model;
using MySqlHa.Tables;
using Xunit;

namespace MySqlHa.Tests.Units.Verification;

public sealed class ManyTablesRulesTests
{
    private const string Create =
        """
        CREATE TABLE `t` (
          `id` int NOT NULL AUTO_INCREMENT,
          `VIRTUAL` varchar(9) DEFAULT 'VIRTUAL' /*!80023 INVISIBLE */,
          `a``b` double GENERATED ALWAYS AS ((`id` * 2)) STORED,
          `c` int GENERATED ALWAYS AS ((`id` * 3)) VIRTUAL,
          PRIMARY KEY (`id`)
        ) ENGINE=InnoDB AUTO_INCREMENT=17 COMMENT='AUTO_INCREMENT=5'
        """;

    [Fact]
    public void Runs_keep_the_order_and_have_a_hundred_tables_of_one_schema_at_most()
    {
        TableName[] tables = [.. Enumerable.Range(0, 150).Select(n => new TableName("a", $"t{n}")), new("b", "t"), new("a", "u")];

        var runs = NamesInSchema.Runs(tables).ToList();

        Assert.Equal([100, 50, 1, 1], runs.Select(run => run.Names.Count));
        Assert.Equal(tables, runs.SelectMany(run => run.Tables));
    }

    [Fact]
    public void Stored_columns_include_invisible_and_generated_ones() =>
        Assert.Equal([("id", "int"), ("VIRTUAL", "varchar"), ("a`b", "double")], new ShownTable(Create).StoredColumns);

    [Fact]
    public void Removing_the_counter_keeps_all_other_text()
    {
        var table = new ShownTable(Create);

        table.RemoveCounter();

        Assert.Equal(Create.Replace("AUTO_INCREMENT=17", "", StringComparison.Ordinal), $"{table.Tokens}");
    }
}
