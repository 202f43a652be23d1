using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.Repairs;

namespace MySqlHa.Tests.Fixtures.Links;

/// <summary>Data with every column type and every kind of object, and a reading of it that shares no code with the link.</summary>
internal static class OldShop
{
    private static readonly (string Type, string Value)[] Kinds =
    [
        ("TINYINT", "n % 256 - 128"), ("SMALLINT", "-n"), ("MEDIUMINT ZEROFILL", "n"), ("BIGINT UNSIGNED", "~n"), ("BIT(64)", "~n"),
        ("DECIMAL(65, 30)", "n / 7"), ("FLOAT", "RAND(n) * 1e20"), ("DOUBLE", "(RAND(n) - 0.5) * POW(10, n * 2 - 256)"),
        ("YEAR", "1901 + n % 200"),
        ("DATE", "IF(n % 3, '0000-00-00', '2020-02-29')"), ("TIME(6)", "'-838:59:58.000001'"), ("DATETIME(6)", "NOW(6)"),
        ("TIMESTAMP(3) NULL", "FROM_UNIXTIME(n * 1000.5 + 1)"), ("CHAR(36)", "UUID()"), ("BINARY(5)", "RANDOM_BYTES(3)"),
        ("VARCHAR(40) CHARSET latin1", "X'E98100275C'"), ("VARCHAR(40) CHARSET utf16", "'{漢}🚀 '"), ("TINYTEXT CHARSET sjis", "'表'"),
        ("MEDIUMTEXT", "NULLIF(REPEAT('é\\n?', n % 5), '')"), ("VARBINARY(9)", "''"), ("ENUM('2', '1', 'it''s')", "n % 4"),
        ("SET('a', 'b', '1')", "n % 8"), ("POINT SRID 4326", "ST_SRID(POINT(n / 100, 7), 4326)"), ("INT INVISIBLE", "n"),
        ("GEOMETRY", "ST_GeomFromText('LINESTRING(0 0, 1 1.5)')"), ("LONGBLOB", "RANDOM_BYTES(100)"),
        ("JSON", "CASE n % 16 WHEN 0 THEN JSON_OBJECT('é\"', JSON_ARRAY(n + 0.50, NULL, TRUE, JSON_OBJECT()), 'on', DATE '2020-01-02',"
            + " 'at', NOW(6), 't', TIME '01:02:03') WHEN 1 THEN CAST(n + 0.10 AS JSON) WHEN 2 THEN NULL"
            + " ELSE JSON_ARRAY(RAND(n) * 10000, -RAND(n) / 1e200, ~0, '{00}') END"),
    ];

    private static string Columns => string.Join(", ", Kinds.Select((_, i) => $"c{i}"));

    public static IEnumerable<string> Statements(int megabytes) =>
    [
        "CREATE SCHEMA my_shop CHARSET utf8mb4", "CREATE SCHEMA `bulk é`", "USE my_shop", "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'",
        "CREATE ROLE reading", "GRANT SELECT ON `bulk%`.* TO reading", "CREATE USER shop IDENTIFIED BY 'shop' DEFAULT ROLE reading",
        "GRANT ALL ON `my_shop`.* TO shop",
        $"CREATE TABLE kinds (id INT AUTO_INCREMENT PRIMARY KEY, {string.Join(", ", Kinds.Select((k, i) => $"c{i} {k.Type}"))},"
            + " s INT AS (c1 + 1) STORED, v INT AS (c1 * 2), KEY (v))",
        $"INSERT kinds (id, {Columns}) WITH RECURSIVE r (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM r WHERE n < 255)"
            + $" SELECT n, {string.Join(", ", Kinds.Select(k => k.Value))} FROM r",
        "CREATE TABLE keyless (n INT, j JSON, f FLOAT, hits INT)", "INSERT keyless SELECT id % 128, c26, c6, 0 FROM kinds",
        "CREATE TABLE counters (id INT PRIMARY KEY, n INT NOT NULL, CHECK (n >= 0)) PARTITION BY HASH (id) PARTITIONS 2",
        "INSERT counters SELECT id, 0 FROM kinds WHERE id < 16",
        "CREATE TABLE orders (id BIGINT AUTO_INCREMENT PRIMARY KEY, token BIGINT UNIQUE, writer INT, KEY (writer))",
        "CREATE TABLE items (token BIGINT PRIMARY KEY, FOREIGN KEY (token) REFERENCES orders (token) ON DELETE CASCADE)",
        "CREATE TABLE loose (id INT PRIMARY KEY, writer INT, words TEXT, FULLTEXT (words),"
            + " FOREIGN KEY (writer) REFERENCES orders (writer))",
        "CREATE TABLE ticks (id INT AUTO_INCREMENT PRIMARY KEY, server VARCHAR(40))",
        "CREATE DEFINER = shop TRIGGER counted AFTER INSERT ON orders FOR EACH ROW UPDATE counters SET n = n + 1 WHERE id = NEW.writer",
        "CREATE DEFINER = shop FUNCTION twice(x INT) RETURNS INT DETERMINISTIC RETURN x * 2",
        "CREATE DEFINER = shop VIEW z AS SELECT twice(21) AS n, 'é?' AS e", "CREATE DEFINER = shop VIEW a AS SELECT * FROM z",
        "CREATE DEFINER = shop EVENT tick ON SCHEDULE EVERY 1 SECOND DO INSERT ticks (server) VALUES (@@bind_address)",
        "CREATE DEFINER = shop EVENT off ON SCHEDULE EVERY 1 SECOND DISABLE DO INSERT ticks (server) VALUES ('disabled')",
        "SET sql_mode = 'ANSI_QUOTES'", "CREATE DEFINER = shop PROCEDURE answer() BEGIN SELECT \"n\" FROM \"a\"; END", "SET sql_mode = ''",
        "CREATE TABLE `bulk é`.`a``b` LIKE kinds", "ALTER TABLE `bulk é`.`a``b` ADD pad BLOB", "SET sql_log_bin = 0",
        .. Enumerable.Repeat(
            $"INSERT `bulk é`.`a``b` ({Columns}, pad) SELECT {Columns}, REPEAT(RANDOM_BYTES(1000), 16) FROM kinds",
            (megabytes + 3) / 4),
    ];

    public static async Task<List<string>> ReadAsync(DbConnection connection)
    {
        await connection.ExecuteAsync("SET time_zone = '+00:00'");
        var values = Kinds.Select((k, i) => k.Type == "FLOAT" ? $"c{i} * 1e0" : $"CAST(c{i} AS BINARY)");
        var bulk = await connection.RowAsync(
            $"SELECT CONCAT(COUNT(*), ' ', SUM(CRC32(CONCAT_WS(',', id, pad, {string.Join(", ", values)})))) FROM `bulk é`.`a``b`");
        var types = await connection.RowAsync(
            "SELECT CONCAT_WS(' ', JSON_TYPE(c26->'$.on'), JSON_TYPE(c26->'$.at'), JSON_TYPE(c26->'$.t')) FROM my_shop.kinds WHERE id = 0");
        return [bulk.First, types.First, (await connection.RowAsync("CALL my_shop.answer()")).First,
            .. await SchemaContents.ReadAsync(connection, "my_shop")];
    }
}
