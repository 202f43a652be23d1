using MySqlHa.Tests.Infra.Stacks;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>Runs <c>docs/dump.sed</c> on typical dump content, including binary data.</summary>
public sealed class DumpFilterTests
{
    /// <summary>The mysql schema holds password hashes, whose bytes are invalid characters in most locales.</summary>
    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [InlineData("C")]
    [InlineData("C.UTF-8")]
    public async Task Only_the_mysql_schema_is_removed(string locale)
    {
        const string Data = """-- Current Database: `a`\nrow \xff;\n-- Current Database: `mysql`\n\nhash \xff\xfe\x80;\n""";
        const string More = """-- Current Database: `mysqlshop`\nrow;\n""";
        const string Views = """-- Current Database: `mysql`\nview;\n-- Current Database: `shop`\nview;\n""";
        var filter = Path.Combine(Repository.Root, "docs", "dump.sed");
        var (exit, left) = await LocalShell.RunAsync(
            "-s",
            $"printf -- '{Data}{More}{Views}' | sed -E -f '{filter}' | tr -d '\\377'",
            new Dictionary<string, string> { ["LC_ALL"] = locale });
        Assert.Equal(0, exit);
        Assert.Equal(
            "-- Current Database: `a`\nrow ;\n-- Current Database: `mysqlshop`\nrow;\n-- Current Database: `shop`\nview;\n", left);
    }

    /// <summary>MariaDB's tools begin a dump with a command that MySQL's client refuses.</summary>
    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [InlineData("999999")]
    [InlineData("M!999999")]
    public async Task The_sandbox_mode_of_MariaDB_is_left_out(string version)
    {
        var filter = Path.Combine(Repository.Root, "docs", "dump.sed");
        var line = $"/*{(version[0] == 'M' ? "" : "!")}{version}\\- enable the sandbox mode */\n-- MariaDB dump\n";
        Assert.Equal((0, "-- MariaDB dump\n"), await LocalShell.RunAsync("-s", $"printf -- '{line}' | sed -E -f '{filter}'"));
    }

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task Multi_line_GTID_sets_and_definers_are_removed()
    {
        const string Dump =
            """SET @@GLOBAL.GTID_PURGED=/*!80000 +*/ a:1-5,\nb:1-7;\nCREATE DEFINER=`x`@`%%` VIEW v;\nINSERT DEFINER=`x`@`%%`;\n""";
        var filter = Path.Combine(Repository.Root, "docs", "dump.sed");
        Assert.Equal(
            (0, "CREATE VIEW v;\nINSERT DEFINER=`x`@`%`;\n"),
            await LocalShell.RunAsync("-s", $"printf -- '{Dump}' | sed -E -f '{filter}'"));
    }

    /// <summary>The input is as MySQL 5.7 and MariaDB write it. Similar text in rows and comments is unchanged.</summary>
    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [InlineData(
        "/*!50003 SET sql_mode              = 'STRICT_TRANS_TABLES,NO_AUTO_CREATE_USER,NO_ENGINE_SUBSTITUTION' */ ;",
        "/*!50003 SET sql_mode              = 'STRICT_TRANS_TABLES,,NO_ENGINE_SUBSTITUTION' */ ;")]
    [InlineData(") ENGINE=MyISAM ROW_FORMAT=FIXED COMMENT='a';", ") ENGINE=MyISAM COMMENT='a';")]
    [InlineData(") ENGINE=Aria PAGE_CHECKSUM=1 COMMENT='a ROW_FORMAT=FIXED';", ") ENGINE=Aria COMMENT='a ROW_FORMAT=FIXED';")]
    [InlineData(
        ") ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci;",
        ") ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_unicode_520_ci;")]
    [InlineData("INSERT INTO `t` VALUES ('sql_mode=''NO_AUTO_CREATE_USER COLLATE utf8mb4_uca1400_ai_ci');", null)]
    [InlineData("('sql_mode=''NO_AUTO_CREATE_USER COLLATE utf8mb4_uca1400_ai_ci'),", null)]
    public async Task Syntax_that_only_other_servers_support_is_replaced(string line, string? expected)
    {
        var filter = Path.Combine(Repository.Root, "docs", "dump.sed");
        Assert.Equal(
            (0, $"{expected ?? line}\n"),
            await LocalShell.RunAsync(
                "-s", $"printf '%s\\n' \"$LINE\" | sed -E -f '{filter}'", new Dictionary<string, string> { ["LINE"] = line }));
    }
}
