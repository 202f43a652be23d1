using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace MySqlHa.Model;

/// <summary>Reads which table a DDL statement is about.</summary>
/// <param name="Verb">Like <c>ALTER TABLE</c>.</param>
/// <param name="Words">The rest of the statement without comments, strings and quoted names.</param>
public sealed partial record TableStatement(string Verb, TableName Table, string Words)
{
    private const string Part = @"(?:`(?:[^`]|``)+`|""(?:[^""]|"""")+""|[\w$\u0080-\uffff]+)";
    private const string Name = $@"(?:(?<schema>{Part})\s*\.\s*)?(?<table>{Part})";
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.CultureInvariant;

    /// <summary>The names that the statement gives to tables.</summary>
    public ImmutableArray<TableName> NewNames { get; private init; } = [];

    /// <summary>Each server fills or converts the rows by itself, and may get other results than the leader.</summary>
    public bool ComputesRows => Verb == "ALTER TABLE" && Computing().IsMatch(Words);

    /// <summary>Null: the statement is not about one permanent table.</summary>
    /// <param name="schema">The session's default schema.</param>
    public static TableStatement? Read(string schema, string statement)
    {
        var bare = Tokens().Replace(statement, token => token.Groups["name"].Success ? token.Value : " ");
        if (Head().Match(bare) is not { Success: true } head)
        {
            return null;
        }

        var noun = head.Groups["noun"].Success ? head.Groups["noun"].Value : "TABLE";
        var (verb, rest) = ($"{head.Groups["verb"]} {noun}".ToUpperInvariant(), bare[head.Length..]);
        return new TableStatement(verb, NameOf(head), Tokens().Replace(rest, " "))
        {
            NewNames = [.. (verb == "RENAME TABLE" ? To() : Rename()).Matches(rest).Select(NameOf)],
        };

        TableName NameOf(Match name) =>
            new(name.Groups["schema"].Success ? Unquoted(name.Groups["schema"].Value) : schema, Unquoted(name.Groups["table"].Value));
    }

    private static string Unquoted(string part) =>
        part[0] is '`' or '"' ? part[1..^1].Replace($"{part[0]}{part[0]}", $"{part[0]}", StringComparison.Ordinal) : part;

    // MySQL executes the content of a comment that begins with an exclamation mark, so only its ends are tokens.
    [GeneratedRegex(@"(?<name>`(?>[^`]+|``)*`|""(?>[^""\\]+|\\.|"""")*"")|'(?>[^'\\]+|\\.|'')*(?:'|\\?\z)|/\*![0-9]*|/\*.*?(?:\*/|\z)|\*/"
        + @"|(?:#|--(?=\s))[^\n]*", Options)]
    private static partial Regex Tokens();

    [GeneratedRegex(@"\A\s*(?<verb>CREATE|ALTER|DROP|RENAME|TRUNCATE|OPTIMIZE)\s+(?:(?<noun>TABLE)S?\b\s*(?:IF\s+(?:NOT\s+)?EXISTS\b\s*)?"
        + $@"|(?:\w+\s+)?(?<noun>INDEX)\b\s*{Part}\s*(?:USING\s+\w+\s+)?\bON\b\s*|(?<=TRUNCATE\s+)){Name}", Options)]
    private static partial Regex Head();

    [GeneratedRegex($@"\bTO\b\s*{Name}", Options)]
    private static partial Regex To();

    [GeneratedRegex($@"\bRENAME\b\s*(?!(?:COLUMN|INDEX|KEY)\b)(?:(?:TO|AS)\b\s*)?{Name}", Options)]
    private static partial Regex Rename();

    [GeneratedRegex(@"\b(?:AUTO_INCREMENT(?!\s*[=0-9])|SERIAL|MODIFY|CHANGE|CONVERT|STORED|IMPORT|EXCHANGE|TIMESTAMP|CURRENT_TIMESTAMP|NOW"
        + @"|LOCALTIME|LOCALTIMESTAMP)\b|\bDEFAULT\s*\(", Options)]
    private static partial Regex Computing();
}
