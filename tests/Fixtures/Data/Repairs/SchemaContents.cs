using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Tests.Fixtures.Repairs;

/// <summary>Reads all that a schema holds, without any code of the comparer.</summary>
internal static class SchemaContents
{
    public static async Task<List<string>> ReadAsync(DbConnection connection, string schema)
    {
        await connection.ExecuteAsync("SET time_zone = '+00:00'");
        var name = Sql.Quoted(schema);
        var columns = await connection.QueryAsync(
            $"SELECT TABLE_NAME t, COLUMN_NAME c, COLUMN_TYPE type FROM information_schema.COLUMNS WHERE TABLE_SCHEMA ="
                + $" {name} ORDER BY 1, 2");
        var rows = columns.GroupBy(c => c.Text("t")).Select(table =>
            $"SELECT CONCAT_WS(' ', {Sql.Quoted(table.Key)}, {string.Join(", ", table.Select(Value))}) AS line"
            + $" FROM {Sql.Name(schema)}.{Sql.Name(table.Key)}");
        var objects = new[]
        {
            ("INDEX_NAME", "STATISTICS", "INDEX"), ("ACTION_STATEMENT", "TRIGGERS", "TRIGGER"), ("ROUTINE_NAME", "ROUTINES", "ROUTINE"),
            ("EVENT_NAME", "EVENTS", "EVENT"), ("CONSTRAINT_NAME", "TABLE_CONSTRAINTS", "CONSTRAINT"),
            ("COLLATION_NAME", "PARAMETERS", "SPECIFIC"),
        }.Select(o => $"SELECT {o.Item1} AS line FROM information_schema.{o.Item2} WHERE {o.Item3}_SCHEMA = {name}");
        var lines =
            (await connection.QueryAllAsync(string.Join("; ", rows.Concat(objects)))).SelectMany(r => r)
                .Select(r => r.Text("line").TrimEnd(';'));
        return [.. lines.Concat(columns.Select(c => $"{c["t"]} {c["c"]} {c["type"]}")).Order(StringComparer.Ordinal)];
    }

    private static string Value(Row column) =>
        $"IFNULL(HEX(CAST({Sql.Name(column.Text("c"))}{(column["type"] == "float" ? " * 1e0" : "")} AS BINARY)), 'null')";
}
