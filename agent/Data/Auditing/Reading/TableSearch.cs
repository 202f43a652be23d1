using System.Text;
using System.Text.Unicode;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Auditing;

/// <summary>
/// Finds which of some tables a statement names. A name without a schema counts in every schema: the log shows neither whether a USE
/// succeeded, nor in which schema a statement was prepared. Upper and lower case are the same.
/// </summary>
/// <param name="tables">One with an empty schema stands for that name in any.</param>
internal sealed class TableSearch(IReadOnlyList<TableName> tables)
{
    private readonly byte[][] _names = [.. tables.Select(table => Encoding.UTF8.GetBytes(table.Name))];
    private readonly byte[][] _schemas = [.. tables.Select(table => Encoding.UTF8.GetBytes(table.Schema))];

    /// <summary>See <see cref="AuditRecord.Tables"/>. Null: there are none.</summary>
    public string? All => Joined(tables);

    /// <summary>Null: it names none.</summary>
    public string? NamedIn(ReadOnlySpan<byte> sql, SqlModes possible)
    {
        SortedSet<int>? found = null;
        var lexer = new SqlLexer(tables.Count > 0 ? sql : [], default);
        ReadOnlySpan<byte> last = [], schema = [];
        for (lexer.Next(); lexer.Token != SqlToken.End; lexer.Next())
        {
            var isName = lexer.Token == SqlToken.Word || lexer.IsQuotedName
                || (sql[lexer.Start] == '"' && possible.HasFlag(SqlModes.AnsiQuotes));
            for (var n = 0; isName && n < _names.Length; n++)
            {
                if (IsSame(lexer.Text, _names[n]) && (schema.IsEmpty || _schemas[n].Length == 0 || IsSame(schema, _schemas[n])))
                {
                    _ = (found ??= []).Add(n);
                }
            }

            schema = lexer.Is(".") ? last : [];
            last = isName ? lexer.Text : [];
        }

        return found is null ? null : Joined(found.Select(n => tables[n]));
    }

    /// <summary>For a text of which it is not certain what is a name and what a value.</summary>
    public string? AnywhereIn(ReadOnlySpan<byte> sql)
    {
        var text = tables.Count > 0 ? Encoding.Latin1.GetString(sql) : "";
        var isAscii = Ascii.IsValid(sql);
        return Joined(
            tables.Where(table => Ascii.IsValid(table.Name) ? text.Contains(table.Name, StringComparison.OrdinalIgnoreCase) : !isAscii));
    }

    private static string? Joined(IEnumerable<TableName> found) => string.Join(',', found) is { Length: > 0 } text ? text : null;

    /// <summary>A name in another character set than UTF-8 may be any name that is not ASCII.</summary>
    private static bool IsSame(ReadOnlySpan<byte> written, byte[] name)
    {
        if (Ascii.IsValid(name))
        {
            return Ascii.EqualsIgnoreCase(written, name);
        }

        return !Utf8.IsValid(written) || (written.Length == name.Length
            && Encoding.UTF8.GetString(written).Equals(Encoding.UTF8.GetString(name), StringComparison.OrdinalIgnoreCase));
    }
}
