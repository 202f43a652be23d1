using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Tests.Servers.Linking;

/// <summary>What MySQL keeps, and SHOW CREATE does not print. A link carries it over, or names it.</summary>
internal static class HiddenStateSchema
{
    public static readonly string[] OnSource =
    [
        "CREATE SCHEMA frozen COLLATE latin1_german1_ci", "CREATE SCHEMA other COLLATE utf8mb4_bin", "CREATE SCHEMA busy",
        "CREATE SCHEMA secret ENCRYPTION 'Y'", "USE other",
        """
        CREATE PROCEDURE frozen.p (IN charset VARCHAR(9), OUT b CHAR(2) BINARY, c SET('é', ')') /* last */, d CHARACTER(2), e NCHAR(2),
          f CHAR(2) CHARACTER SET latin2, g TEXT CHARSET ascii COLLATE ascii_bin, h JSON, i CHAR(2) BINARY CHARSET latin2) DO 1
        """,
        "CREATE FUNCTION frozen.f (x VARCHAR(9)) RETURNS VARCHAR(40) NO SQL SQL SECURITY INVOKER RETURN CONCAT(COLLATION(x), ' ', x = 'A')",
        "SET default_collation_for_utf8mb4 = utf8mb4_general_ci", "CREATE PROCEDURE older (x CHAR(2) CHARSET utf8mb4) DO 1",
        "SET default_collation_for_utf8mb4 = DEFAULT",
        "CREATE TABLE frozen.t (id INT PRIMARY KEY, v INT) SELECT 1 AS id", "ANALYZE TABLE frozen.t UPDATE HISTOGRAM ON v AUTO UPDATE",
        "CREATE PROCEDURE report () CREATE TEMPORARY TABLE w (id INT) ENGINE = MEMORY",
        "SET innodb_ft_enable_stopword = OFF", "CREATE TABLE book (id INT PRIMARY KEY, t TEXT, FULLTEXT (t))",
        "SET innodb_ft_enable_stopword = ON", "CREATE TABLE usual (id INT PRIMARY KEY, t TEXT, FULLTEXT (t))",
        "INSERT book VALUES (1, 'about')", "INSERT usual VALUES (1, 'about')", "CREATE TABLE list (value VARCHAR(9))",
        "SET innodb_ft_user_stopword_table = 'other/list'", "CREATE TABLE own (id INT PRIMARY KEY, t TEXT, FULLTEXT (t))",
        """
        CREATE SPATIAL REFERENCE SYSTEM 990001 NAME 'own' DEFINITION 'GEOGCS["x",DATUM["d",SPHEROID["s",6378137,298]],PRIMEM["p",0],
          UNIT["degree",0.017453292519943278],AXIS["Lat",NORTH],AXIS["Lon",EAST]]'
        """.ReplaceLineEndings(""),
        "SET time_zone = '+01:00'", "CREATE EVENT busy.e ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01 04:00' DISABLE DO DO 1",
        "ALTER SCHEMA frozen READ ONLY = 1", "ALTER SCHEMA busy READ ONLY = 1",
    ];

    /// <summary>Patterns for the notes of the check.</summary>
    public static readonly string[] Notes =
    [
        "engine .*: procedure other.report;", "encrypt new tables .*: secret;", "spatial .*: 990001;",
        "histograms .*: frozen.t;", "stop words .* are the table ‹other/list› on the source, and will be .*: other.own;",
    ];

    /// <summary>What is carried over. It closes the connection.</summary>
    public static async Task<List<string>> ReadAsync(DbConnection server)
    {
        await using var closed = server;
        var answers = await server.QueryAllAsync(
            """
            SELECT CONCAT_WS(' ', SPECIFIC_NAME, PARAMETER_NAME, DTD_IDENTIFIER, COLLATION_NAME) FROM information_schema.PARAMETERS
              WHERE SPECIFIC_SCHEMA IN ('frozen', 'other') ORDER BY 1;
            SELECT OPTIONS FROM information_schema.SCHEMATA_EXTENSIONS WHERE SCHEMA_NAME = 'frozen';
            SELECT CONCAT_WS(' ', TIME_ZONE, STARTS) FROM information_schema.EVENTS WHERE EVENT_SCHEMA = 'busy';
            SELECT COUNT(*) FROM other.book WHERE MATCH (t) AGAINST ('about' IN BOOLEAN MODE);
            SELECT COUNT(*) FROM other.usual WHERE MATCH (t) AGAINST ('about' IN BOOLEAN MODE);
            SELECT frozen.f('a')
            """);
        return [.. answers.SelectMany(rows => rows).Select(row => row.First)];
    }
}
