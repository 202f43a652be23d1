using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>A statement that is logged as text, with its session's default schema.</summary>
internal sealed partial record LoggedStatement(string Schema, string Text)
{
    public bool DropsConstraint => TableStatement.Read(Schema, Text) is { Words: var words }
        && SqlNames.Has(words, "DROP") && (SqlNames.Has(words, "FOREIGN") || SqlNames.Has(words, "CONSTRAINT"));

    /// <summary>Whether the statement may have changed, replaced or emptied a table.</summary>
    public bool Alters(TableName table)
    {
        var read = TableStatement.Read(Schema, Text);
        return read is null ? Whole().IsMatch(Text) && Same(Schema, table.Schema)
            : read.Verb is "DROP TABLE" or "RENAME TABLE" || SqlNames.Has(read.Words, "EXCHANGE")
            ? SqlNames.Has(Text, table.Name)
                && (Same(Schema, table.Schema) || SqlNames.Has(Text, table.Schema, asSchema: true))
            : read.Verb != "OPTIMIZE TABLE" && read.NewNames.Add(read.Table).Any(t => Same($"{t}", $"{table}"));

        static bool Same(string one, string other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The beginning of the statement, without the hash of a password.</summary>
    public string Shown(int longest) =>
        Secret().Replace(Text, " …") is var text && text.Length > longest ? $"{text[..longest]}…" : text;

    /// <summary>The table that the statement is about, or its schema.</summary>
    public TableName Target =>
        TableStatement.Read(Schema, Text)?.Table ?? new TableName(Schema, "");

    /// <summary>Such a statement is logged with that schema as its default.</summary>
    [GeneratedRegex(@"\bDROP\s+(?:DATABASE|SCHEMA)\b", RegexOptions.IgnoreCase)]
    private static partial Regex Whole();

    [GeneratedRegex(@"(?<=\bIDENTIFIED) (?:WITH|BY) .*", RegexOptions.Singleline)]
    private static partial Regex Secret();
}
