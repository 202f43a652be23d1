using System.Text;

namespace MySqlHa.Tests.Servers.Generated;

/// <summary>A seeded schema and its history, as scripts for the mysql client with one character for each byte.</summary>
internal sealed class GeneratedSchema
{
    /// <summary>A type and its values.</summary>
    private static readonly string[][] Kinds =
    [
        ["TINYINT", "-128", "127"], ["SMALLINT UNSIGNED DEFAULT 7", "65535"], ["MEDIUMINT ZEROFILL", "42"],
        ["BIGINT", "-9223372036854775808"], ["BIGINT UNSIGNED", "18446744073709551615"], ["BIT(13) DEFAULT b'101'", "4097"],
        ["FLOAT DEFAULT 1234567", "52.520008", "-3.4e38"], ["FLOAT NOT NULL DEFAULT 48.137154", "1e-30"], ["FLOAT(7, 2)", "12345.67"],
        ["DOUBLE DEFAULT 0.30000000000000004", "-1.5522042769493574e-201", "1.7976931348623157e308"],
        ["DECIMAL(65, 30)", "-12345678901234567890123456789012345.000000000123456789012345678901", "0"],
        ["YEAR", "0", "2155"], ["DATE DEFAULT '2020-02-29'", "'0000-00-00'", "'9999-12-31'"], ["DATETIME(3)", "'1000-01-01 00:00:00.007'"],
        ["TIMESTAMP(6) NULL DEFAULT '2020-01-01 01:00:00'", "'2037-01-19 08:44:07.999999'", "'0000-00-00'"],
        ["TIME(1)", "'-00:00:00.1'", "'838:59:59'"], ["CHAR(9) CHARSET utf8mb4 DEFAULT '🙂'", "'a '", "'Łukasz'"],
        ["CHAR(3) CHARSET utf32", "'é'"], ["VARCHAR(9) CHARSET latin1 DEFAULT 'é'", "X'E98100275C'", "''"],
        ["VARCHAR(40)", "'x''); DO 1; -- '", @"'a\\b\n?'"], ["TINYTEXT CHARSET sjis", "'表'"], ["MEDIUMTEXT CHARSET utf8mb3", "'ж'"],
        ["TEXT CHARSET utf8mb4 DEFAULT ('ö👍')", "'漢'"], ["BINARY(4) DEFAULT X'FF'", "X'6100'", "''"], ["VARBINARY(9)", "X'00FF27'"],
        ["LONGBLOB", "REPEAT(X'FF00', 140000)", "''", "'a'"], ["INT INVISIBLE", "5"], ["ENUM('2', '1', 'why?')", "'1'", "'why?'"],
        ["ENUM('ok', '👍', '👎') COLLATE utf8mb4_bin", "'ok'", "'👎'"], ["SET('a', '🚀', 'b') CHARSET utf8mb4 DEFAULT 'a,🚀'", "'b'", "''"],
        ["ENUM('x', '🚀', 'é') CHARSET utf16", "'🚀'"], ["POINT SRID 4326", "ST_GeomFromText('POINT(52.5 13.4)', 4326)"],
        ["GEOMETRY", "ST_GeomFromText('LINESTRING(0 0, 1 1.5)')"],
        ["JSON", """'{"a": 5000000000, "b": [1, null, "é"]}'""", "'null'", "CAST(CAST(3 AS DECIMAL) AS JSON)"],
        ["JSON", "JSON_ARRAY(1.10, CAST(2 AS UNSIGNED), 2, DATE '2026-03-01', TIME '-1:2:3.4', X'00FF', 9970.323666902561e0)"],
        ["JSON", "JSON_OBJECT('a', JSON_ARRAY(JSON_OBJECT('a', 1.0), 1e0), 'b', JSON_ARRAY(CAST(5000000000 AS SIGNED), JSON_ARRAY(1)))"],
    ];

    private readonly Random _random;
    private readonly StringBuilder _script = new();
    private readonly Dictionary<string, string[][]> _tables = [];
    private int _rows;
    private bool _isLatin1;

    public GeneratedSchema(int seed)
    {
        _random = new Random(seed);
        Name = $"g{seed}";
        Add($"CREATE SCHEMA {Name} {Any("CHARSET latin1", "CHARSET utf8mb4", "COLLATE utf8mb4_bin")}");
        CreateTable("t", isChild: false);
        CreateTable("größe", isChild: true);
        CreateCode(0);
        Beginning = TakeScript();
        for (var step = 1; step <= 5; step++)
        {
            Continue(step);
        }

        History = TakeScript();
        var table = Any("t", "größe");
        Write(table);
        Mistake = TakeScript();
        NewSession(mayBeLatin1: true);
        Add(Any("DO 0", "DO 0", $"ALTER TABLE {table} MODIFY b INT AFTER id", $"ALTER TABLE {table} MODIFY a INT AFTER b",
            "CREATE TABLE copy LIKE größe$$ INSERT copy (id, k) VALUES (1, '')$$ DROP TABLE größe$$ RENAME TABLE copy TO other"));
        AfterMistake = TakeScript();
        Damage = $"USE {Name}; {Any("DROP VIEW v0", "DROP FUNCTION f0", "ALTER SCHEMA COLLATE ascii_bin")}; "
            + Any($"DROP TABLE {table}", $"DELETE FROM {table} LIMIT 2", $"UPDATE {table} SET b = -1", $"ALTER TABLE {table} DROP c0");
    }

    public string Name { get; }

    public string Beginning { get; }

    public string History { get; }

    /// <summary>At most one transaction.</summary>
    public string Mistake { get; }

    public string AfterMistake { get; }

    /// <summary>Statements for a follower.</summary>
    public string Damage { get; }

    private T Any<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private void Add(string sql) => _script.Append(_isLatin1 ? sql : Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(sql))).Append("$$\n");

    private string TakeScript()
    {
        var script = $"DELIMITER $$\n{_script}DELIMITER ;\n";
        _ = _script.Clear();
        return script;
    }

    private void NewSession(bool mayBeLatin1)
    {
        _isLatin1 = mayBeLatin1 && Any(true, false);
        Add($"USE {Name}");
        Add($"SET NAMES {(_isLatin1 ? "latin1" : Any("utf8mb4", "utf8mb4 COLLATE utf8mb4_bin"))}");
        Add($"SET time_zone = '{Any("+00:00", "+00:00", "+09:00", "-03:30")}', sql_quote_show_create = {Any(0, 1)},"
            + $" sql_mode = '{Any("", "STRICT_ALL_TABLES", "ANSI_QUOTES", "NO_BACKSLASH_ESCAPES", "NO_AUTO_VALUE_ON_ZERO")}'");
    }

    private void CreateTable(string name, bool isChild)
    {
        var columns = _tables[name] = _random.GetItems(Kinds, _random.Next(1, 7));
        var key = !isChild ? Any("PRIMARY KEY (id)", "UNIQUE (id)", "PRIMARY KEY (k, id DESC), UNIQUE (id)")
            : Any("PRIMARY KEY (k)", "PRIMARY KEY (k(5))", "PRIMARY KEY (at, id)", "UNIQUE (k, a)", "KEY (id)");

        // Without a key, MySQL cannot replicate changes of rows with these columns.
        string[] byZone = key is "UNIQUE (k, a)" or "KEY (id)" ? []
            : ["day DATE AS (DATE(at)) STORED", "hm CHAR(5) AS (DATE_FORMAT(at, '%H:%i')) STORED"];
        var computed = Any(
        [
            "CHECK (k <> 'ö')", .. byZone, "twice INT AS (a * 2), KEY (twice)", "KEY ((a + 1))",
            "tagged VARCHAR(30) CHARSET utf8mb4 AS (CONCAT(a, 'ö👍')) STORED",
        ]);
        var parent = isChild ? Any("", ", FOREIGN KEY (p) REFERENCES t (id) ON DELETE CASCADE") : "";
        NewSession(mayBeLatin1: false);
        Add($"CREATE TABLE {name} (id INT NOT NULL{(isChild ? "" : Any("", " AUTO_INCREMENT"))}, k VARCHAR(20) NOT NULL, a INT, b INT,"
            + $" p INT, at TIMESTAMP NOT NULL DEFAULT '2026-03-02 03:00', {string.Concat(columns.Select((c, n) => $"c{n} {c[0]}, "))}"
            + $"{computed}, {key}{parent})");
        Insert(name);
        NewSession(mayBeLatin1: false);
        Insert(name);
    }

    private void CreateCode(int number)
    {
        NewSession(mayBeLatin1: true);
        var texts = _isLatin1 ? new[] { "'é'", "_utf8mb4'Ã©'", "_latin1'é'", "'Ã©'" } : ["'é'", "'👍'", "_latin1 X'E9'", @"'a\\b'"];
        Add($"CREATE FUNCTION f{number}(x VARCHAR(9)) RETURNS TEXT DETERMINISTIC RETURN CONCAT(LENGTH(x), HEX({Any(texts)}), 'a' = 'A')");
        Add($"CREATE VIEW v{number} AS SELECT id, HEX({Any(texts)}) AS h FROM t");
        Add(Any(
            $"ALTER SCHEMA {Name} CHARSET {Any("latin1", "utf8mb4")}",
            $"CREATE TRIGGER r{number} BEFORE UPDATE ON größe FOR EACH ROW BEGIN SET NEW.b = LENGTH({Any(texts)}); END",
            $"CREATE PROCEDURE p{number}() BEGIN /* it's */ SELECT {Any(texts)}; END"));
    }

    private void Continue(int step)
    {
        var table = Any("t", "größe");
        switch (_random.Next(6))
        {
            case 0:
                CreateCode(step);
                break;
            case 1 or 2:
                NewSession(mayBeLatin1: false);
                Add(Any(
                    $"ALTER TABLE {table} ADD d{step} {Any(Kinds)[0]}", $"CREATE INDEX i{step} ON {table} (b)", "TRUNCATE größe",
                    $"RENAME TABLE {table} TO aside, aside TO {table}", $"CREATE TABLE e{step} (f FLOAT NOT NULL DEFAULT 1234567)",
                    $"CREATE TABLE s{step} (g VARCHAR(30) CHARSET utf8mb4 AS (CONCAT(id, 'ö'))) SELECT id FROM t"));
                break;
            default:
                Write(table);
                break;
        }
    }

    private void Write(string table)
    {
        NewSession(mayBeLatin1: false);
        var rows = $"WHERE id % 3 = {_random.Next(3)}";
        Any(() => Insert(table), () => Add($"DELETE FROM {table} {rows}"),
            () => Add($"UPDATE {table} SET a = a + 1, c0 = {Value(_tables[table][0])} {rows}"))();
    }

    private string Value(string[] kind) => Any([.. kind[1..], .. kind[1..], "DEFAULT"]);

    private void Insert(string table)
    {
        var columns = _tables[table];
        var rows = Enumerable.Range(_rows + 1, 2).Select(id =>
            $"({id}, '{id}é', 10, 20, {(id is > 4 and <= 8 ? $"{id - 4}" : "NULL")}, '2026-03-02 {Any("03:00", "22:30")}',"
            + $" {string.Join(", ", columns.Select(Value))})");
        _rows += 2;
        var names = string.Join(", ", columns.Select((_, n) => $"c{n}"));
        Add($"INSERT {table} (id, k, a, b, p, at, {names}) VALUES {string.Join(", ", rows)}");
    }
}
