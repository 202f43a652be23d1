using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Connections;

/// <summary>One row of a result: values by column name (in any case), as text.</summary>
public sealed class Row(Dictionary<string, string?> values)
{
    public string? this[string column] => values.TryGetValue(column, out var value)
        ? value
        : throw new FormatException($"the answer has no column '{column}'");

    public string First => values.Values.First() ?? "";

    public bool Has(string column) => values.ContainsKey(column);

    public string Text(string column) => this[column] ?? "";

    public long Number(string column)
    {
        var text = this[column];
        var culture = CultureInfo.InvariantCulture;
        return long.TryParse(text, NumberStyles.AllowLeadingSign, culture, out var number)
            ? number
            : throw new FormatException($"{column} is '{text}', not a number");
    }

    public bool Flag(string column) => this[column] switch
    {
        "1" or "ON" or "YES" or "True" => true,
        "0" or "OFF" or "NO" or "False" => false,
        var other => throw new FormatException($"{column} is '{other}', neither on nor off"),
    };

    public GtidSet Gtids(string column) => GtidSet.Parse(Text(column));
}

/// <summary>Running SQL over any driver.</summary>
public static class Sql
{
    /// <summary>A string literal. Correct if backslashes escape, which <see cref="MysqlSession.NewSession"/> ensures.</summary>
    public static string Quoted(string text)
    {
        var quoted = new StringBuilder("'");
        foreach (var c in text)
        {
            _ = c switch
            {
                '\'' => quoted.Append("\\'"),
                '\\' => quoted.Append("\\\\"),
                '\0' => quoted.Append("\\0"),
                '\n' => quoted.Append("\\n"),
                _ => quoted.Append(c),
            };
        }

        return quoted.Append('\'').ToString();
    }

    /// <summary>A name of a schema, table or event.</summary>
    public static string Name(string name) => $"`{name.Replace("`", "``", StringComparison.Ordinal)}`";

    public static string Name(TableName table) => $"{Name(table.Schema)}.{Name(table.Name)}";

    private static readonly ConditionalWeakTable<DbConnection, string> Last = [];

    /// <summary>The beginning of the last statement of a connection, without values, so without secrets. Empty: there was none.</summary>
    internal static string LastSql(this DbConnection connection)
    {
        if (!Last.TryGetValue(connection, out var sql))
        {
            return "";
        }

        var words = sql.Split(default(char[]), 4, StringSplitOptions.RemoveEmptyEntries);
        return string.Join(' ', words.Take(3));
    }

    private static DbCommand Command(DbConnection connection, string sql)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        Last.AddOrUpdate(connection, sql);
        return command;
    }

    public static Task ExecuteAsync(this DbConnection connection, string sql) => connection.CountAsync(sql);

    /// <summary>Runs statements, and returns how many rows they met.</summary>
    public static async Task<int> CountAsync(this DbConnection connection, string sql)
    {
        await using var command = Command(connection, sql);
        return await command.ExecuteNonQueryAsync();
    }

    public static async Task<ImmutableArray<Row>> QueryAsync(this DbConnection connection, string sql) =>
        (await connection.QueryAllAsync(sql))[0];

    public static async Task<Row> RowAsync(this DbConnection connection, string sql) => (await connection.QueryAsync(sql))[0];

    /// <summary>Several statements in one round trip: one list of rows each.</summary>
    public static async Task<ImmutableArray<ImmutableArray<Row>>> QueryAllAsync(this DbConnection connection, string sql)
    {
        await using var command = Command(connection, sql);
        await using var reader = await command.ExecuteReaderAsync();
        var answers = ImmutableArray.CreateBuilder<ImmutableArray<Row>>();
        do
        {
            var rows = ImmutableArray.CreateBuilder<Row>();
            while (await reader.ReadAsync())
            {
                rows.Add(RowOf(reader));
            }

            answers.Add(rows.ToImmutable());
        }
        while (await reader.NextResultAsync());
        return answers.ToImmutable();
    }

    /// <summary>Reads a result of any size, row by row.</summary>
    public static async IAsyncEnumerable<Row> StreamAsync(this DbConnection connection, string sql)
    {
        await using var command = Command(connection, sql);
        await using var reader = await command.ExecuteReaderAsync();
        while (await reader.ReadAsync())
        {
            yield return RowOf(reader);
        }
    }

    /// <summary>The same for columns that are binary strings. Other values, and NULL, are null.</summary>
    public static async IAsyncEnumerable<byte[]?[]> StreamBytesAsync(this DbConnection connection, string sql)
    {
        await using var command = Command(connection, sql);
        await using var reader = await command.ExecuteReaderAsync();
        while (await reader.ReadAsync())
        {
            var row = new byte[]?[reader.FieldCount];
            for (var i = 0; i < row.Length; i++)
            {
                row[i] = reader.GetValue(i) as byte[];
            }

            yield return row;
        }
    }

    /// <summary>Like <see cref="QueryAllAsync"/>, but it blocks the thread.</summary>
    public static ImmutableArray<ImmutableArray<Row>> QueryAll(this DbConnection connection, string sql)
    {
        using var command = Command(connection, sql);
        using var reader = command.ExecuteReader();
        var answers = ImmutableArray.CreateBuilder<ImmutableArray<Row>>();
        do
        {
            var rows = ImmutableArray.CreateBuilder<Row>();
            while (reader.Read())
            {
                rows.Add(RowOf(reader));
            }

            answers.Add(rows.ToImmutable());
        }
        while (reader.NextResult());
        return answers.ToImmutable();
    }

    private static Row RowOf(DbDataReader reader)
    {
        var values = new Dictionary<string, string?>(reader.FieldCount, StringComparer.OrdinalIgnoreCase);
        for (var i = 0; i < reader.FieldCount; i++)
        {
            values[reader.GetName(i)] = Text(reader.IsDBNull(i) ? null : reader.GetValue(i));
        }

        return new Row(values);
    }

    private static string? Text(object? value) => value switch
    {
        null => null,
        byte[] bytes => Encoding.UTF8.GetString(bytes), // some drivers return text with a binary collation as bytes
        _ => Convert.ToString(value, CultureInfo.InvariantCulture),
    };
}
