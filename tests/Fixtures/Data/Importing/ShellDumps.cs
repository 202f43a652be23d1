using System.Text;

namespace MySqlHa.Tests.Fixtures.Importing;

/// <summary>A small dump in the layout of MySQL Shell.</summary>
internal static class ShellDumps
{
    public const string Rows = "0\tZoë\\t'\\\\N\\n\tAP\\n8=\n2\t\\N\t\\N\n";

    public const string Table =
        """
        {"options": {"table": "t", "columns": ["id", "v", "g"], "decodeColumns": {"g": "FROM_BASE64"}, "fieldsTerminatedBy": "\t",
          "fieldsEnclosedBy": "", "fieldsEscapedBy": "\\", "linesTerminatedBy": "\n"}, "triggers": ["r"], "extension": "tsv"}
        """;

    public static (string Name, string Text)[] Files(string rows = Rows, string table = Table) =>
    [
        ("@.json", """{"schemas": ["s"], "basenames": {"s": "s"}, "defaultCharacterSet": "utf8mb4", "tzUtc": true}"""),
        ("@.done.json", $$"""{"chunkFileBytes": {"s@t@0.tsv": {{Encoding.UTF8.GetByteCount(rows)}}, "s@t@@1.tsv": 5} }"""),
        ("s.json", """{"schema": "s", "tables": ["t"], "views": ["w"], "basenames": {"t": "s@t", "w": "s@w"}}"""),
        ("s.sql", "CREATE DATABASE IF NOT EXISTS s;\n"),
        ("s@t.json", table),
        ("s@t.sql", "CREATE TABLE IF NOT EXISTS t (id INT AUTO_INCREMENT PRIMARY KEY, v TEXT CHARSET utf8mb4, g BLOB);\n"),
        ("s@t.triggers.sql", "CREATE TRIGGER r BEFORE INSERT ON t FOR EACH ROW SET NEW.v = 'fired';\n"),
        ("s@t@0.tsv", rows),
        ("s@t@@1.tsv", "3\tN\t\n"),
        ("s@w.pre.sql", "CREATE VIEW w AS SELECT 1 AS x;\n"),
        ("s@w.sql", "DROP VIEW IF EXISTS w;\nCREATE VIEW w AS SELECT GROUP_CONCAT(CONCAT_WS('|', id, v, HEX(g))) AS x FROM t;\n"),
    ];
}
