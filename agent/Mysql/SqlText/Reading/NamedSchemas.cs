namespace MySqlHa.SqlText;

/// <summary>Finds the schemas that stored code names. In <c>a.b</c>, the first part may also be a table or an alias.</summary>
public static class NamedSchemas
{
    /// <summary>Code that prepares statements also names the schemas of the tables in its strings.</summary>
    public static IEnumerable<string> In(SqlTokens code, bool isTrigger)
    {
        var all = Enumerable.Range(0, code.Count);
        var declared = all.Where(at => code.IsName(at) && code[at + 1] != ".").Select(code.Name)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        var qualifiers = Qualifiers(code).Where(found => !isTrigger || code.Name(found.At).ToUpperInvariant() is not ("NEW" or "OLD"));
        var named = qualifiers.Where(found => found.IsCertain || !declared.Contains(code.Name(found.At)))
            .Select(found => code.Name(found.At));
        var prepares = code.Has("PREPARE");
        var strings = all.Where(at => prepares && code[at] is "'" or "\"").Select(at => new SqlTokens(code.Name(at)));
        return named.Concat(strings.SelectMany(text => Qualifiers(text)
            .Where(found => found.IsCertain && text.TouchesNext(found.At + 1))
            .Select(found => text.Name(found.At))));
    }

    /// <summary>A qualifier is certainly a schema where a table is due, before a call, and in a name of three parts.</summary>
    private static IEnumerable<(int At, bool IsCertain)> Qualifiers(SqlTokens t)
    {
        // Depths of brackets at which commas separate tables, and at which FROM belongs to a function.
        var (lists, functions) = (new HashSet<int>(), new HashSet<int>());
        var isTableDue = false;
        for (var at = 0; at < t.Count; at++)
        {
            var depth = t.Depth(at);
            if (IsQualifier(t, at))
            {
                yield return (at, isTableDue || t[at + 3] is "." or "(");
            }

            switch (t[at - 1] == "." ? "" : t[at])
            {
                case "(":
                    Mark(lists, depth + 1, isTableDue);
                    Mark(functions, depth + 1, t[at - 1] is "EXTRACT" or "TRIM" or "SUBSTRING" or "SUBSTR" or "MID");
                    break;
                case "FROM" when !functions.Contains(depth):
                case "UPDATE" when t[at - 1] is not ("KEY" or "FOR"):
                    Mark(lists, depth, isTableDue = true);
                    break;
                case "," or "JOIN" or "STRAIGHT_JOIN":
                    isTableDue = lists.Contains(depth);
                    break;
                case "INTO" or "TABLE" or "CALL" or "INSERT" or "REPLACE" or "TRUNCATE" or "IGNORE" or "EXISTS":
                    isTableDue = t[at + 1] != "(";
                    break;
                case ";" or "SELECT" or "WHERE" or "SET" or "GROUP" or "HAVING" or "WINDOW" or "ORDER" or "LIMIT" or "KEY" or "VALUES":
                    Mark(lists, depth, isTableDue = false);
                    break;
                default:
                    isTableDue = false;
                    break;
            }
        }
    }

    private static bool IsQualifier(SqlTokens t, int at) =>
        t.IsName(at) && t[at + 1] == "." && t[at - 1] is not ("." or "@") && t.Name(at).Length > 0 && !t[at].All(char.IsAsciiDigit);

    private static void Mark(HashSet<int> depths, int depth, bool holds) => _ = holds ? depths.Add(depth) : depths.Remove(depth);
}
