using System.Text;
using System.Text.RegularExpressions;

namespace MySqlHa.Administration;

/// <summary>Reads the statements in <c>election.sql</c>, a file that the mysql client can run too.</summary>
public static partial class ElectionSql
{
    public const string Schema = BootstrapSql.ElectionSchema;

    /// <summary>The version of the tables and procedures that this program creates. It only increases.</summary>
    public const int Version = 1;

    private static readonly Lazy<string> File = new(Read);

    /// <summary>The statements in order, without delimiters; the last one writes the version.</summary>
    internal static IReadOnlyList<string> Statements => Split(File.Value);

    internal static IReadOnlyList<string> Procedures =>
        [.. Procedure().Matches(File.Value).Select(m => m.Groups[1].Value)];

    /// <summary>
    /// Splits the text into statements. A statement ends at a line that ends with the delimiter; comment lines between statements are left
    /// out.
    /// </summary>
    internal static IReadOnlyList<string> Split(string text)
    {
        var statements = new List<string>();
        var delimiter = ";";
        var statement = new StringBuilder();
        foreach (var line in text.Split('\n'))
        {
            var isComment = line.StartsWith("--", StringComparison.Ordinal);
            if (statement.Length == 0 && (isComment || string.IsNullOrWhiteSpace(line)))
            {
                continue;
            }

            if (line.StartsWith("DELIMITER ", StringComparison.Ordinal))
            {
                delimiter = line["DELIMITER ".Length..].Trim();
                continue;
            }

            var ends = line.TrimEnd().EndsWith(delimiter, StringComparison.Ordinal);
            _ = statement.Append(ends ? line.TrimEnd()[..^delimiter.Length] : line + "\n");
            if (ends)
            {
                statements.Add(statement.ToString());
                _ = statement.Clear();
            }
        }

        if (statement.Length > 0)
        {
            throw new FormatException($"election.sql: the last statement has no '{delimiter}': {statement}");
        }

        return statements;
    }

    private static string Read()
    {
        using var stream = typeof(ElectionSql).Assembly.GetManifestResourceStream("MySqlHa.Administration.election.sql")
            ?? throw new InvalidOperationException("the program was built without election.sql");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    [GeneratedRegex(@"(?m)^CREATE PROCEDURE (\w+)")]
    private static partial Regex Procedure();
}
