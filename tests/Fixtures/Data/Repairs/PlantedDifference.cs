namespace MySqlHa.Tests.Fixtures.Repairs;

/// <summary>A way in which one server's data differs, in a schema of its own.</summary>
/// <param name="Create">Runs on the leader. The table is called t.</param>
/// <param name="Plant">Runs on one server without its binary log.</param>
/// <param name="Named">A part of what a comparison has to say.</param>
internal sealed record PlantedDifference(string Schema, string Create, string Plant, string Named)
{
    private const string Plain = "CREATE TABLE t (id INT PRIMARY KEY, v INT, KEY (v)); INSERT t VALUES (1, 1), (2, 2), (3, 3)";
    private const string Definition = "another definition";

    /// <summary>Differences of tables, which are repaired without a clone.</summary>
    public static IReadOnlyList<PlantedDifference> OfTables { get; } =
    [
        new("changed", Plain, "UPDATE t SET v = 9 WHERE id = 2", "id = 2"),
        new("missing", Plain, "DELETE FROM t WHERE id = 3", "id = 3"),
        new("before_first", Plain, "INSERT t VALUES (-5, 0)", "id = -5"),
        new("after_last", Plain, "INSERT t VALUES (99, 0)", "id = 99"),
        new("emptied", Plain, "TRUNCATE t", "id = 1"),
        new("filled", "CREATE TABLE t (id INT PRIMARY KEY)", $"INSERT t SELECT n FROM {Numbers(3000)}", "id = 1"),
        new("swapped", $"{Plain}; ALTER TABLE t ADD UNIQUE (v)", "UPDATE t SET v = -v; UPDATE t SET v = 4 + v", "id = 3"),
        Value("null", "VARCHAR(9)", "NULL", "'N'"),
        Value("blank", "VARCHAR(9)", "'a'", "'a '"),
        Value("case", "VARCHAR(9) CHARSET utf8mb4", "'é🐬'", "'É🐬'"),
        Value("latin1", "TEXT CHARSET latin1", "X'E481'", "X'E4'"),
        Value("utf16", "CHAR(3) CHARSET utf16", "'ж'", "'з'"),
        Value("float", "FLOAT", "1.0000001", "1.0000002"),
        Value("double", "DOUBLE", "0.1e0 + 0.2e0", "0.3e0"),
        Value("long_double", "DOUBLE", "-1.5522042769493574e-201", "-1.552204276949357e-201"),
        Value("decimal", "DECIMAL(40, 20)", "1.00000000000000000001", "1"),
        Value("zero_date", "DATE NOT NULL", "'0000-00-00'", "'2020-01-01'"),
        Value("timestamp", "TIMESTAMP(6) NULL", "'2026-10-25 00:30:00.000001'", "'2026-10-25 00:30:00'"),
        Value("json", "JSON", "JSON_OBJECT('a', JSON_ARRAY(1, 'ü\\'', NULL))", "'{}'"),
        Value("blob", "LONGBLOB", "REPEAT(X'00FF', 500000)", "CONCAT(REPEAT(X'00FF', 499999), 'ab')"),
        Value("bit", "BIT(64)", "~0", "1"),
        Value("set", "SET('1', '2', 'x')", "'2,x'", "''"),
        Value("point", "POINT SRID 4326", "ST_GeomFromText('POINT(1 2)', 4326)", "ST_GeomFromText('POINT(2 1)', 4326)"),
        Key("descending", "a INT, b DATETIME", "a, b DESC", "n % 3, '2026-01-01' + INTERVAL n DAY", "a = 0, b = '2030-02-09 00:00:00'"),
        Key("text_key", "a VARCHAR(20) CHARSET utf8mb4, b YEAR", "a, b", "CONCAT(IF(n % 2, 'Ä,', 'a\\''), n), 2000", @"a = 'a\'1500'"),
        Key("enum_key", "a ENUM('z', 'y', 'x'), b BIGINT UNSIGNED", "a, b", "1 + n % 3, ~n", "b = 18446744073709550115"),
        Key("binary_key", "a BINARY(2), b FLOAT", "b, a", "'ab', n / 7", "a = X'6162'"),
        Key("prefix_key", "a TEXT, b INT", "a(10)", "n, n", "other rows"),
        new("key_case", "CREATE TABLE t (k VARCHAR(9) NOT NULL UNIQUE); INSERT t VALUES ('a')", "UPDATE t SET k = 'A'", "k = 'A'"),
        new("equal_pairs", "CREATE TABLE t (v INT); INSERT t VALUES (1), (1)", "UPDATE t SET v = 2", "other rows"),
        new("generated", "CREATE TABLE t (id SERIAL, v INT INVISIBLE, s INT AS (v + 1) STORED, c INT AS (v + 2)); INSERT t (v) VALUES (1);"
            + " UPDATE t SET id = 0", "UPDATE t SET v = 5", "id = 0"),
        new("partitions", $"{Plain}; ALTER TABLE t PARTITION BY HASH (id) PARTITIONS 2", "ALTER TABLE t TRUNCATE PARTITION p0", "id = 2"),
        new("with_trigger", $"{Plain}; CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW BEGIN SET NEW.v = 7; END", "DELETE FROM t",
            "id = 1"),
        new("with_child", $"{Plain}; CREATE TABLE c (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES t (id) ON DELETE CASCADE);"
            + " INSERT c VALUES (2)", "UPDATE t SET v = 0", "id = 2"),
        new("a.b", "CREATE TABLE `c``.d'?` (`k,?` INT PRIMARY KEY)", "INSERT `c``.d'?` VALUES (1)", "k,? = 1"),
        new("no_index", Plain, "DROP INDEX v ON t", Definition),
        new("column_type", Plain, "ALTER TABLE t MODIFY v BIGINT", Definition),
        new("no_check", $"{Plain}; ALTER TABLE t ADD CONSTRAINT c CHECK (v > 0)", "ALTER TABLE t DROP CHECK c", Definition),
        new("no_trigger", $"{Plain}; CREATE TRIGGER g BEFORE UPDATE ON t FOR EACH ROW SET NEW.v = 7; DO 0", "DROP TRIGGER g", Definition),
        new("no_table", Plain, "DROP TABLE t", "is missing"),
        new("more_tables", Plain, "CREATE TABLE u SELECT 1 AS v", "does not exist on the leader"),
    ];

    /// <summary>Differences of other objects.</summary>
    public static IReadOnlyList<PlantedDifference> OfOthers { get; } =
    [
        new("view", "CREATE VIEW v AS SELECT 'ä' AS a", "ALTER VIEW v AS SELECT 2 AS a", Definition),
        new("procedure", "CREATE PROCEDURE p (a INT) BEGIN /* a remark */ DO /*!50003 1 + */ a; END", "DROP PROCEDURE p", "is missing"),
        new("parameter", "ALTER SCHEMA COLLATE latin1_bin; USE view; CREATE PROCEDURE parameter.p (a CHAR(2)) DO a",
            "DROP PROCEDURE p; CREATE DEFINER = app PROCEDURE p (a CHAR(2)) DO a", Definition),
        new("event", "CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DO 1", "DROP EVENT e", "is missing"),
    ];

    public string CreateAll => $"CREATE SCHEMA `{Schema}`; USE `{Schema}`; SET sql_mode = ''; {Create}";

    public string PlantOnFollower =>
        $"USE `{Schema}`; SET sql_mode = '', sql_log_bin = 0, GLOBAL super_read_only = 0; {Plant}; SET GLOBAL super_read_only = 1";

    /// <summary>A table with the column n, from 1.</summary>
    public static string Numbers(int count) =>
        $"JSON_TABLE(CONCAT('[0', REPEAT(',0', {count - 1}), ']'), '$[*]' COLUMNS (n FOR ORDINALITY)) numbers";

    private static PlantedDifference Value(string name, string type, string right, string wrong) =>
        new(name, $"CREATE TABLE t (id INT PRIMARY KEY, v {type}); INSERT t VALUES (7, {right})", $"UPDATE t SET v = {wrong}", "id = 7");

    /// <summary>The table has several ranges.</summary>
    private static PlantedDifference Key(string name, string columns, string key, string values, string named) => new(
        name, $"CREATE TABLE t ({columns}, v INT, PRIMARY KEY ({key})); INSERT t SELECT {values}, n FROM {Numbers(3000)}",
        "UPDATE t SET v = 0 WHERE v = 1500", named);

    /// <summary>A query with one column, whose rows have one MiB each.</summary>
    public static string Ballast(int mebibytes) => $"SELECT REPEAT('b', 1 << 20) FROM {Numbers(mebibytes)}";
}
