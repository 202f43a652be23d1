using System.Text.RegularExpressions;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>The SQL interface for elections: parameters in order, result columns and errors.</summary>
internal static partial class ElectionFacts
{
    public static IEnumerable<string> Of(IReadOnlyList<string> statements)
    {
        var routines = statements.Select(s => Routine().Match(s)).Where(m => m.Success)
            .ToDictionary(m => m.Groups[1].Value, m => (Head: m.Groups[2].Value, Body: m.Groups[3].Value));
        foreach (var (name, (head, body)) in routines.Where(b => !b.Key.StartsWith('_')))
        {
            foreach (var (parameter, index) in Parameter().Matches(head).Select((m, i) => (m.Value, i + 1)))
            {
                yield return Facts.Of($"procedure {name}, parameter {index}", parameter);
            }

            string[] told = body.Contains("CALL _tell(", StringComparison.Ordinal) ? [body, routines["_tell"].Body] : [body];
            foreach (var column in told.SelectMany(t => Answer().Matches(t)).SelectMany(a => Columns(a.Groups[1].Value)))
            {
                yield return Facts.Of($"procedure {name}, column {column}", "answered");
            }

            foreach (var state in State().Matches(body).Select(m => m.Groups[1].Value).Distinct())
            {
                yield return Facts.Of($"procedure {name}, SQLSTATE {state}", "told");
            }
        }

        foreach (var view in statements.Select(s => View().Match(s)).Where(m => m.Success))
        {
            foreach (var column in Columns(view.Groups[2].Value))
            {
                yield return Facts.Of($"view {view.Groups[1].Value}, column {column}", "there");
            }
        }
    }

    /// <summary>Returns the column names of a select list: the text after the last AS, or the expression itself.</summary>
    private static IEnumerable<string> Columns(string list)
    {
        var (depth, start) = (0, 0);
        for (var at = 0; at <= list.Length; at++)
        {
            depth += at == list.Length ? 0 : list[at] == '(' ? 1 : list[at] == ')' ? -1 : 0;
            if (at == list.Length || (list[at] == ',' && depth == 0))
            {
                yield return list[start..at].Split(" AS ")[^1].Trim();
                start = at + 1;
            }
        }
    }

    [GeneratedRegex(@"(?s)\ACREATE PROCEDURE (\w+)\((.*?)\)\n(.*)\z")]
    private static partial Regex Routine();

    [GeneratedRegex(@"(IN|OUT) \w+ [A-Z]+(\(\d+\))?")]
    private static partial Regex Parameter();

    /// <summary>Matches a statement that returns rows: a top-level SELECT without INTO.</summary>
    [GeneratedRegex(@"(?m)^\s*SELECT ((?:(?!;|\bINTO\b)[\s\S])*)(;|\z)")]
    private static partial Regex Answer();

    [GeneratedRegex(@"(?s)VIEW (\w+) AS\s+SELECT (.*)\n\s*FROM ")]
    private static partial Regex View();

    [GeneratedRegex(@"SQLSTATE '(\d+)'")]
    private static partial Regex State();
}
