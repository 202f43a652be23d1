using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Backups;

/// <summary>Sends values that do not fit into a statement, because their text is twice as long as they are.</summary>
internal static class LongRows
{
    /// <summary>The number of bytes in one statement.</summary>
    public const int Piece = 1 << 20;

    /// <summary>Returns the statements that put a value into a variable.</summary>
    public static IEnumerable<string> Assign(string variable, ReadOnlyMemory<byte> value)
    {
        yield return $"SET {variable} = _binary ''";
        for (var at = 0; at < value.Length; at += Piece)
        {
            yield return $"SET {variable} = CONCAT({variable},"
                + $" X'{Convert.ToHexString(value.Span[at..Math.Min(value.Length, at + Piece)])}')";
        }
    }

    /// <summary>Moves the long rows of a table to the cluster, so that a dump of the rest can be loaded.</summary>
    /// <param name="backup">A temporary server, on which the table has no triggers.</param>
    public static async Task MoveAsync(TableReader backup, TableName table, TableReader leader, string schema)
    {
        var columns = (await backup.ShapeAsync(table))?.Columns.Where(c => !c.IsGenerated).ToList() ?? [];
        if (!columns.Exists(IsLong))
        {
            return;
        }

        var limit = (await leader.RunAsync("SET SESSION foreign_key_checks = OFF; SELECT @@max_allowed_packet DIV 4 AS n"))[0].Text("n");
        var rows = $"FROM {Sql.Name(table)} WHERE"
            + $" {string.Join(" + ", columns.Where(IsLong).Select(c => $"IFNULL(LENGTH({c.Quoted}), 0)"))} > {limit}";
        var values = string.Join(", ", columns.Select((c, n) => $"{(IsLong(c) ? $"HEX(CAST({c.Quoted} AS BINARY))" : c.Literal)} AS c{n}"));
        _ = await backup.UseAsync(async connection =>
        {
            await foreach (var row in connection.StreamAsync($"SELECT {values} {rows}"))
            {
                await InsertAsync(leader, table with { Schema = schema }, columns, row);
            }

            return await connection.QueryAllAsync($"SET SESSION foreign_key_checks = OFF; DELETE {rows}");
        });
    }

    private static bool IsLong(TableColumn column) =>
        column.Kind is "mediumblob" or "longblob" or "mediumtext" or "longtext" or "json" || column.IsGeometry;

    private static async Task InsertAsync(TableReader leader, TableName table, List<TableColumn> columns, Row row)
    {
        var values = new List<string>();
        foreach (var (number, column) in columns.Index())
        {
            var value = row[$"c{number}"];
            if (value is not null && IsLong(column))
            {
                foreach (var statement in Assign($"@c{number}", Convert.FromHexString(value)))
                {
                    _ = await leader.RunAsync(statement);
                }

                value = column.Kind == "json" ? $"CONVERT(@c{number} USING utf8mb4)" : $"@c{number}";
            }

            values.Add($"{column.Quoted} = {value ?? "NULL"}");
        }

        _ = await leader.RunAsync($"INSERT INTO {Sql.Name(table)} SET {string.Join(", ", values)}");
    }
}
