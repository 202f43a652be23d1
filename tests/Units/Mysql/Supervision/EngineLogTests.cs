using MySqlHa.SqlText;
using MySqlHa.Supervision;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

/// <summary>Detection of statements that request an engine other than InnoDB.</summary>
public sealed class EngineLogTests
{
    [Theory]
    [InlineData("CREATE TABLE a (i int) ENGINE=MyISAM", "shop.a", "MyISAM")]
    [InlineData("create table if not exists `it``s` (i int) engine memory", "shop.it`s", "memory")]
    [InlineData("/* a tool */ CREATE TABLE `other`.`t` (\n  `engine` int COMMENT 'ENGINE=CSV') ENGINE=Aria", "other.t", "Aria")]
    [InlineData("ALTER TABLE a ENGINE = ARCHIVE", "shop.a", "ARCHIVE")]
    public void Another_engine_is_detected(string statement, string table, string engine)
    {
        var found = EngineLog.In(TableStatement.Read("shop", statement))!;
        Assert.Equal((table, engine), ($"{found.Table.Schema}.{found.Table.Name}", found.Engine));
    }

    [Fact]
    public void A_table_is_refused_unless_it_was_altered_or_its_name_went_to_another()
    {
        string[] log =
        [
            "CREATE TABLE a (i INT) ENGINE = FEDERATED", "CREATE TABLE b (i INT) ENGINE = FEDERATED", "DROP TABLE b",
            "CREATE TABLE b (i INT)", "CREATE TABLE c (i INT) ENGINE = FEDERATED", "RENAME TABLE c TO old, b TO c",
            "ALTER TABLE d ENGINE = FEDERATED",
        ];
        var found = EngineLog.Among([.. log.Select(statement => Logged(statement))]);
        Assert.Equal([("a", true), ("b", false), ("c", false), ("d", false)], found.Select(one => (one.Table.Name, one.IsRefused)));
    }

    [Theory]
    [InlineData("CREATE TABLE IF NOT EXISTS a (i INT) ENGINE = BLACKHOLE", false, true)]
    [InlineData("CREATE TABLE IF NOT EXISTS a (i INT) START TRANSACTION", false, false)]
    [InlineData("CREATE TABLE A (i INT)", true, false)]
    [InlineData("DROP TABLE b, a", true, false)]
    [InlineData("ALTER TABLE a RENAME b", true, false)]
    [InlineData("ALTER TABLE a ADD j INT", true, true)]
    public void A_table_is_refused_only_while_the_name_is_surely_its_own(string later, bool changedDictionary, bool isRefused)
    {
        var created = Logged("CREATE TABLE IF NOT EXISTS a (i INT) ENGINE = BLACKHOLE");
        Assert.Equal(isRefused, Assert.Single(EngineLog.Among([created, Logged(later, changedDictionary)])).IsRefused);
    }

    [Theory]
    [InlineData("CREATE TABLE a (i int) ENGINE=InnoDB")]
    [InlineData("CREATE TABLE a (i int) COMMENT 'once ENGINE=MyISAM'")]
    [InlineData("CREATE TABLE a (engine int)")]
    [InlineData("CREATE TEMPORARY TABLE a (i int) ENGINE=MEMORY")]
    [InlineData("DROP TABLE a /* ENGINE=MyISAM */")]
    public void InnoDB_and_other_statements_are_ignored(string statement) =>
        Assert.Null(EngineLog.In(TableStatement.Read("shop", statement)));

    private static LoggedStatement Logged(string text, bool changedDictionary = true) =>
        new("shop", text) { ChangedDictionary = changedDictionary };
}
