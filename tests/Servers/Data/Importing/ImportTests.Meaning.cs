using System.Data.Common;
using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.ApiClient;
using MySqlHa.Connections;
using MySqlHa.Importing;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Importing;

// An imported dump means what it meant on its server, or is refused.
public sealed partial class ImportTests
{
    [Fact]
    public async Task Events_have_the_dumps_states_once_all_rows_are_counted()
    {
        var said = await server.ImportAsync(
            ExitCodes.Ok,
            """
            CREATE TABLE log (id INT) ROW_FORMAT=DYNAMIC KEY_BLOCK_SIZE=8; CREATE TABLE packed (id INT) KEY_BLOCK_SIZE=8;
            /*!50106 CREATE*/ /*!50117 DEFINER=`a`@`%`*/ /*!50106 EVENT wipe ON SCHEDULE EVERY 1 DAY DISABLE ON SLAVE DO DELETE FROM log */;
            CREATE EVENT plain ON SCHEDULE EVERY 1 DAY COMMENT 'x' DO ALTER EVENT wipe DISABLE;
            CREATE EVENT stated ON SCHEDULE EVERY 1 DAY ENABLE DO DO 1; ALTER EVENT stated RENAME TO moved;
            CREATE EVENT stopped ON SCHEDULE EVERY 1 DAY DO DO 1; ALTER EVENT STOPPED DISABLE;
            CREATE EVENT past ON SCHEDULE AT '2024-01-01' ON COMPLETION PRESERVE ENABLE DO DO 1;
            CREATE EVENT gone ON SCHEDULE AT '2024-01-01' DO DO 1;
            INSERT log SELECT COUNT(*) FROM information_schema.EVENTS WHERE EVENT_SCHEMA = 'timed' AND STATUS = 'ENABLED';
            """,
            "timed");

        Assert.Matches("warning: d:2: .*timed.wipe.* stays disabled", said);
        Assert.Equal("0", await server.ReadAsync("id FROM timed.log"));
        Assert.Equal(
            "moved ENABLED,past DISABLED,plain ENABLED,stopped DISABLED,wipe DISABLED",
            await server.ReadAsync(
                "GROUP_CONCAT(LOWER(EVENT_NAME), ' ', STATUS ORDER BY EVENT_NAME) FROM information_schema.EVENTS"
                + " WHERE EVENT_SCHEMA = 'timed'"));
        Assert.Equal(
            "Dynamic,Compressed",
            await server.ReadAsync(
                "GROUP_CONCAT(ROW_FORMAT ORDER BY TABLE_NAME) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'timed'"));
    }

    /// <summary>The files are what SHOW CREATE prints under SET NAMES binary.</summary>
    [Fact]
    public async Task Texts_in_mydumpers_definitions_are_exact_in_any_character_set()
    {
        using var folder = new TemporaryDirectory();
        const string Head = "/*!40101 SET NAMES binary*/;\n";
        Write("metadata", "Started dump at: 2026-01-01 00:00:00\nFinished dump at: 2026-01-01 00:00:01\n");
        Write("towns-schema-create.sql", "CREATE DATABASE `towns`;");
        Write(
            "towns.t-schema.sql",
            $"""
            {Head}CREATE TABLE `t` (`town` varchar(9) DEFAULT 'Köln', `size` enum('groß','klein'), `raw` varbinary(9) DEFAULT '§ä',
              `ru` varchar(9) CHARACTER SET cp1251 DEFAULT 'Омск',
              `g` varchar(20) GENERATED ALWAYS AS (concat(`town`,_latin1'§')) VIRTUAL,
              CONSTRAINT `c` CHECK ((`town` <> _utf8mb4'ö'))) ENGINE=InnoDB DEFAULT CHARSET=latin1
            /*!50500 PARTITION BY LIST  COLUMNS(town) (PARTITION p VALUES IN ('Köln','ö') ENGINE = InnoDB) */;
            """);
        Write("towns.v-schema-view.sql", $"{Head}CREATE VIEW `v` AS select `t`.* from `t` where (`t`.`town` = 'KÖLN');");
        using var source = DumpSource.Open(folder.File(""));
        _ = await server.RunAsync(ExitCodes.Ok, source, schema: null, yes: false);

        await server.Node.ClientDoesAsync("INSERT INTO towns.t (size) VALUES ('groß')");
        Assert.Equal(
            "Köln|groß|FCC3A4|Омск|Kölnü",
            await server.ReadAsync("CONCAT_WS('|', town, size, HEX(raw), CONVERT(ru USING utf8mb4), g) FROM towns.v"));
        var refused = await Assert.ThrowsAnyAsync<DbException>(
            () => server.Node.ClientDoesAsync("INSERT INTO towns.t (town) VALUES ('ö')"));
        Assert.Equal(3819, MysqlDriver.ErrorNumber(refused));

        // The sign § stands for latin1's ü, which is no UTF-8.
        void Write(string name, string text) => File.WriteAllBytes(
            folder.File(name), [.. text.Split('§').Select(Encoding.UTF8.GetBytes).Aggregate((a, b) => [.. a, 0xFC, .. b])]);
    }

    [Theory]
    [InlineData("rows.sql.xz")]
    [InlineData("parts/rows.sql")]
    public async Task A_script_that_would_be_left_out_is_an_obstacle(string name) => Assert.Contains(
        $"obstacle: {name}: this script would be left out",
        await server.ImportFilesAsync(ExitCodes.Refused, "", "partial", ("schema.sql", "CREATE TABLE t (i INT);"), (name, "")),
        StringComparison.Ordinal);

    [Fact]
    public async Task A_mode_that_changes_results_and_that_MySQL_lacks_is_an_obstacle() => Assert.Matches(
        "obstacle: d:1: .*EMPTY_STRING_IS_NULL",
        await server.ImportAsync(ExitCodes.Refused, "SET sql_mode = 'EMPTY_STRING_IS_NULL'; CREATE TABLE t (i INT);", "modes"));

    [Theory]
    [InlineData("checked", "", ExitCodes.Error)]
    [InlineData("unchecked", "SET foreign_key_checks = 0;", ExitCodes.Ok)]
    public async Task A_row_without_its_parent_fails_the_import_unless_the_script_allows_it(string schema, string first, int exit)
    {
        const string Rest =
            """
            CREATE TABLE p (id INT PRIMARY KEY); CREATE TABLE sound (p INT, FOREIGN KEY (p) REFERENCES p (id));
            CREATE TABLE c (p INT, CONSTRAINT up FOREIGN KEY (p) REFERENCES p (id));
            INSERT p VALUES (1); INSERT sound VALUES (1), (NULL); INSERT c VALUES (1), (2);
            """;
        var said = await server.ImportAsync(exit, first + Rest, schema);
        Assert.Equal(exit != ExitCodes.Ok, Regex.IsMatch(said, @"rows of the table .?checked\.c.? violate the foreign key .?up"));
    }
}
