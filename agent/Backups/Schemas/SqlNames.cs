using System.Text.RegularExpressions;

namespace MySqlHa.Backups;

internal static class SqlNames
{
    /// <summary>Whether SQL has a name as a whole word, quoted or not, in any case. It may also be in a comment or a string.</summary>
    /// <param name="asSchema">The name has to be followed by a dot.</param>
    public static bool Has(string sql, string name, bool asSchema = false)
    {
        var pattern = string.Concat(name.Select(c => c is '`' or '"' ? $"{c}+" : Regex.Escape($"{c}")));
        return Regex.IsMatch(
            sql, $@"(?<![\w$]){pattern}(?![\w$]){(asSchema ? @"[`""]?\s*\." : "")}",
                RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);
    }
}
