using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Contracts.Mysql84;

/// <summary>The names that exist in MySQL 8.4, and a search for unknown ones. See README.md beside this file.</summary>
internal static partial class Mysql84Names
{
    // Includes two session-only variables.
    private static readonly HashSet<string> Variables = [.. Read("variables.txt"), "sql_log_bin", "gtid_next"];
    private static readonly HashSet<string> Options = Read("options.txt");
    private static readonly HashSet<string> Status = Read("status.txt");
    private static readonly HashSet<string> Errors = Read("errors.tsv");

    private static readonly Dictionary<string, HashSet<string>> Columns = Lines("columns.tsv").Select(line => line.Split('\t'))
        .ToDictionary(t => t[0], t => t[1].Split(',').ToHashSet(StringComparer.OrdinalIgnoreCase), StringComparer.OrdinalIgnoreCase);

    // Upper-case words that may appear in a statement. A privilege may consist of several words.
    private static readonly HashSet<string> Words = new(
        Read("reserved-words.txt").Concat(Read("words.txt")).Concat(Read("privileges.txt").SelectMany(p => p.Split(' ')))
            .Concat(Variables).Concat(Columns.Values.SelectMany(c => c)).Concat(Columns.Keys.SelectMany(t => t.Split('.'))),
        StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether mysqld accepts the option in a file or as an argument.</summary>
    public static bool HasOption(string name) => Options.Contains(name.Replace('_', '-')) || Variables.Contains(name.Replace('-', '_'));

    public static bool HasError(int number) => Errors.Contains($"{number}");

    /// <summary>Names and words in statements, or in a piece of one, that 8.4 does not know.</summary>
    public static IEnumerable<string> UnknownIn(string text) => UnknownNamesIn(text)
        .Concat(StatementPattern().IsMatch(text)
            ? WordPattern().Matches(QuotedPattern().Replace(text, " ")).Select(m => m.Value).Where(word => !Words.Contains(word))
            : [])
        .Distinct();

    /// <summary>Finds unknown variables, tables and columns in any text.</summary>
    public static IEnumerable<string> UnknownNamesIn(string text) => text.Split(';').SelectMany(UnknownNamesInOne).Distinct();

    private static List<string> UnknownNamesInOne(string text)
    {
        var unknown = new List<string>();
        void Check(IEnumerable<Match> matches, Func<string, bool> known) =>
            unknown.AddRange(matches.Select(m => m.Groups[1].Value).Where(name => !known(name)));

        Check(VariablePattern().Matches(text), Variables.Contains);
        Check(TablePattern().Matches(text), Columns.ContainsKey);
        if (text.Contains("VARIABLE_NAME", StringComparison.Ordinal))
        {
            Check(StatusPattern().Matches(text), Status.Contains);
        }

        foreach (Match table in AliasPattern().Matches(text))
        {
            if (Columns.TryGetValue(table.Groups[1].Value, out var columns))
            {
                Check(Regex.Matches(text, $@"\b{table.Groups[2].Value}\.(\w+)"), columns.Contains);
            }
        }

        return unknown;
    }

    private static string[] Lines(string file) => File.ReadAllLines(Path.Combine(Repository.Root, "tests", "Contracts", "Mysql84", file));

    /// <summary>The first column.</summary>
    private static HashSet<string> Read(string file) =>
        Lines(file).Select(line => line.Split('\t')[0]).ToHashSet(StringComparer.OrdinalIgnoreCase);

    // @@global.x, SET GLOBAL x =
    [GeneratedRegex(@"(?:@@(?:\w+\.)?|\b(?:GLOBAL|SESSION|PERSIST|PERSIST_ONLY) )([a-z]\w+)")]
    private static partial Regex VariablePattern();

    [GeneratedRegex(@"\b((?:performance_schema|information_schema|(?<=(?:FROM|JOIN|ON) )(?:mysql|sys))\.[A-Za-z]\w+)")]
    private static partial Regex TablePattern();

    [GeneratedRegex(@"\b(?:FROM|JOIN) (\w+\.\w+) ([a-z]\w*)\b")]
    private static partial Regex AliasPattern();

    [GeneratedRegex(@"'([A-Z]\w*_\w+)'")]
    private static partial Regex StatusPattern();

    // Matches the start of a statement, or a clause if the statement is built from pieces.
    [GeneratedRegex(
        @"^\s*(SELECT|SET(?= [@a-z])|GRANT|REVOKE|ALTER|CREATE|CHANGE|CLONE|START|STOP|RESET|SHOW|INSERT|REPLACE|DELETE|UPDATE|KILL) "
        + @"|^\s*(FLUSH|CALL|XA|DROP) |\b(GLOBAL|SESSION) [a-z]|\b(FROM|JOIN|WHERE|IDENTIFIED BY|ACCOUNT|REQUIRE|WITH GRANT) "
        + @"|, [A-Z]+_[A-Z_]+ = |\bON \*\.\*")]
    private static partial Regex StatementPattern();

    // String literals and comments.
    [GeneratedRegex(@"--.*|'[^']*'")]
    private static partial Regex QuotedPattern();

    [GeneratedRegex(@"(?<![\w@])[A-Z][A-Z0-9_]+\b")]
    private static partial Regex WordPattern();
}
