using System.Data.Common;

namespace MySqlHa.Tests.Servers.Generated;

/// <summary>Lists what a client can observe of a schema, with the driver alone.</summary>
internal sealed class Judge(DbConnection server) : IAsyncDisposable
{
    private static readonly string[] JsonPaths =
        ["$", "$[0]", "$[1]", "$[2]", "$[3]", "$[4]", "$[5]", "$.a", "$.a[0].a", "$.a[1]", "$.b[0]", "$.b[1][0]"];

    public ValueTask DisposeAsync() => server.DisposeAsync();

    public async Task<List<string>> ReadAsync(string schema, bool onlyRows = false)
    {
        _ = await AskAsync($"SET time_zone = '+00:00', sql_mode = ''; USE {schema}");
        var columns = await AskAsync(
            $"""
            SELECT TABLE_NAME, COLUMN_NAME, DATA_TYPE, COLUMN_DEFAULT IS NOT NULL AND EXTRA = '' FROM information_schema.COLUMNS
            WHERE TABLE_SCHEMA = '{schema}' ORDER BY 1, 2
            """);
        var queries = columns.GroupBy(c => c[0])
            .Select(table => $"SELECT '{table.Key}', {string.Join(", ", table.Select(c => Value($"`{c[1]}`", c[2])))} FROM `{table.Key}`")
            .ToList();
        if (!onlyRows)
        {
            var functions = await AskAsync(
                $"SELECT ROUTINE_NAME FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = '{schema}' AND ROUTINE_TYPE = 'FUNCTION'");
            queries.AddRange(functions.Select(function => $"SELECT '{function[0]}', {function[0]}('é')"));
            queries.AddRange(columns.Where(c => c[0][0] != 'v').SelectMany(Probes).Append(Catalog(schema)));
        }

        return [.. (await AskAsync(string.Join(";\n", queries))).Select(row => string.Join(' ', row)).Order(StringComparer.Ordinal)];
    }

    private static string Value(string value, string type) => type switch
    {
        "float" => $"{value} * 1e0",
        "longblob" => $"SHA2({value}, 224)",
        "json" => $"CONCAT_WS(' ', {value}, {string.Join(", ", JsonPaths.Select(path => $"JSON_TYPE({value}->'{path}')"))})",
        _ => $"HEX(CAST({value} AS BINARY))",
    };

    private static IEnumerable<string> Probes(string[] column)
    {
        var table = column[0];
        var name = column[1];
        var type = column[2];
        if (column[3] == "1")
        {
            yield return $"SELECT 'default of {table}.{name}', {Value($"DEFAULT(`{name}`)", type)} FROM `{table}` LIMIT 1";
        }

        if (type is "enum" or "set")
        {
            yield return $"CREATE TEMPORARY TABLE labels SELECT `{name}` AS l FROM `{table}` LIMIT 0; INSERT labels VALUES (1), (2), (3);"
                + $" SELECT 'label of {table}.{name}', l + 0, HEX(CONCAT(l)) FROM labels; DROP TEMPORARY TABLE labels";
        }
    }

    private static string Catalog(string schema) =>
        $"""
        SELECT @@collation_database;
        SELECT TABLE_NAME, ORDINAL_POSITION, COLUMN_NAME, COLUMN_TYPE, IS_NULLABLE, COLLATION_NAME, EXTRA FROM information_schema.COLUMNS
          WHERE TABLE_SCHEMA = '{schema}' AND TABLE_NAME NOT LIKE 'v%';
        SELECT TABLE_NAME, INDEX_NAME, SEQ_IN_INDEX, COLUMN_NAME, NON_UNIQUE, COLLATION, SUB_PART FROM information_schema.STATISTICS
          WHERE TABLE_SCHEMA = '{schema}';
        SELECT TABLE_NAME, CONSTRAINT_NAME, CONSTRAINT_TYPE FROM information_schema.TABLE_CONSTRAINTS WHERE TABLE_SCHEMA = '{schema}';
        SELECT TRIGGER_NAME, ACTION_ORDER, SQL_MODE, COLLATION_CONNECTION, DATABASE_COLLATION FROM information_schema.TRIGGERS
          WHERE TRIGGER_SCHEMA = '{schema}';
        SELECT ROUTINE_NAME, SQL_MODE, COLLATION_CONNECTION, DATABASE_COLLATION FROM information_schema.ROUTINES
          WHERE ROUTINE_SCHEMA = '{schema}'
        """;

    private async Task<List<string[]>> AskAsync(string sql)
    {
        await using var command = server.CreateCommand();
        command.CommandText = sql;
        await using var reader = await command.ExecuteReaderAsync();
        var rows = new List<string[]>();
        do
        {
            while (await reader.ReadAsync())
            {
                rows.Add([.. Enumerable.Range(0, reader.FieldCount).Select(at => reader.IsDBNull(at) ? "null" : $"{reader[at]}")]);
            }
        }
        while (await reader.NextResultAsync());
        return rows;
    }
}
