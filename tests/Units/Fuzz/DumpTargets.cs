using System.Text;
using MySqlHa.Importing;
using MySqlHa.SqlText;
using MySqlHa.Tests.Fixtures.Importing;
using MySqlHa.Tests.Units.Importing;

namespace MySqlHa.Tests.Units.Fuzz;

/// <summary>What <c>mysqlha import</c> reads.</summary>
internal static class DumpTargets
{
    private const string Code =
        "BEGIN INSERT a.t SELECT NEW.x, `b`.f(EXTRACT(DAY FROM u.d)) FROM (c.u, d.v) JOIN w ON e.w.k;"
        + " PREPARE p FROM 'DELETE FROM g.t'; CALL \"h\".p(@i.j, 1.5); END";

    private static readonly string[] Texts =
    [
        Dumps.Whole,
        """
        /*M!999999\- sandbox */ CREATE DATABASE /*!32312 IF NOT EXISTS*/ s CHARSET latin1; USE `s`; SET NAMES gbk, @a = 1, GLOBAL b = 2;
        CREATE TABLE t (a uuid DEFAULT uuid(), b TEXT COLLATE = utf8mb4_uca1400_as_cs DEFAULT 'x', FULLTEXT (b),
        CONSTRAINT c FOREIGN KEY (a) REFERENCES u (a)) ENGINE=Aria, ROW_FORMAT = Fixed /*!50100 PARTITION BY KEY (a) */;
        ALTER TABLE t ADD KEY (a), CHANGE a a DATE DEFAULT now(); INSERT t (id, g) VALUES (NULL, CONVERT("\"" USING utf8)), (0x1, -1);
        CREATE ALGORITHM=MERGE DEFINER = a@'%' VIEW v AS SELECT a_b(1) FROM (`s`.`t`); UPDATE s.t SET a = 1; DROP TABLE t, s.u;
        """,
    ];

    public static readonly IReadOnlyList<FuzzTarget> All =
    [
        new("dumps", [.. Texts.Select(Encoding.UTF8.GetBytes)], bytes => Dumps.Plan(bytes), e => e is ImportException) { Slowness = 4 },
        new("schemas in stored code", [Encoding.UTF8.GetBytes(Code)],
            bytes => _ = NamedSchemas.In(new SqlTokens(Encoding.UTF8.GetString(bytes)), isTrigger: true).Count(), _ => false),
        new("packed dumps", [Dumps.Pack("gzip"), Dumps.Pack("zstd"), Dumps.Pack("utf-16")], b => Dumps.Plan(b), e => e is ImportException)
        {
            Slowness = 10,
        },
        new("archives of dumps", [Dumps.Pack("zip"), Dumps.Pack("mydumper")], bytes => Dumps.Plan(bytes),
            e => e is ImportException || DumpFile.IsUnreadable(e)) { Slowness = 10 },
        new("rows of MySQL Shell", [Encoding.UTF8.GetBytes(ShellDumps.Rows)],
            bytes => Dumps.Plan(Dumps.Zip(ShellDumps.Files(rows: Encoding.UTF8.GetString(bytes)))), e => e is ImportException)
        {
            Slowness = 30,
        },
        new("metadata of MySQL Shell", [Encoding.UTF8.GetBytes(ShellDumps.Table)],
            bytes => Dumps.Plan(Dumps.Zip(ShellDumps.Files(table: Encoding.UTF8.GetString(bytes)))), e => e is ImportException)
        {
            Slowness = 30,
        },
    ];
}
