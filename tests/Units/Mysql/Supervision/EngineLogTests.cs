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
    public void Another_engine_is_detected(string statement, string table, string engine) =>
        Assert.Equal(new ReplacedEngine(table, engine), EngineLog.In(TableStatement.Read("shop", statement)));

    [Theory]
    [InlineData("CREATE TABLE a (i int) ENGINE=InnoDB")]
    [InlineData("CREATE TABLE a (i int) COMMENT 'once ENGINE=MyISAM'")]
    [InlineData("CREATE TABLE a (engine int)")]
    [InlineData("CREATE TEMPORARY TABLE a (i int) ENGINE=MEMORY")]
    [InlineData("DROP TABLE a /* ENGINE=MyISAM */")]
    public void InnoDB_and_other_statements_are_ignored(string statement) =>
        Assert.Null(EngineLog.In(TableStatement.Read("shop", statement)));
}
