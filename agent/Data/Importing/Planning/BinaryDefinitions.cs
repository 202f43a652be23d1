using System.Text.Unicode;

namespace MySqlHa.Importing;

/// <summary>
/// Reads definitions that a dump program has fetched with SET NAMES binary. The server printed them in UTF-8, whatever the character sets
/// of the columns. Sent back as binary, the UTF-8 bytes of a default or label would be taken for characters of its column's set.
/// </summary>
internal static class BinaryDefinitions
{
    /// <summary>Returns the settings for a definition, and adapts its strings to them.</summary>
    /// <param name="isByProgram">False: it may be a script, whose SET NAMES binary means what it says.</param>
    public static DumpSettings Adapt(Tokens t, KnownObject defined, DumpSettings settings, bool isByProgram, Findings obstacles)
    {
        // mysqldump changes only the client's character set before a table.
        var isPrinted = isByProgram ? settings.CharacterSet == "binary" || settings.IsUtf8 : settings.IsUtf8 && defined.Kind == "TABLE";
        if (!isPrinted || (settings.CharacterSet != "binary" && settings.Collation != "binary"))
        {
            return settings;
        }

        for (var at = 0; at < t.Count; at++)
        {
            if (Utf8.IsValid(t.Bytes(at)))
            {
                continue;
            }

            // The string of an expression names its character set, and a binary column's default has none. Both are printed as they are.
            var isExact = t.IsIntroduced(at) ? t[at - 1] != "N" : defined.Kind == "TABLE" && t[at - 1] is "DEFAULT" or "(" or ",";
            if (t[at] == "'" && isExact)
            {
                t.Replace(at, $" x'{Convert.ToHexString(t.Value(at, settings.Dialect))}'");
                continue;
            }

            obstacles.Add(
                t.PlaceOf(at),
                $"{defined} has text that is not UTF-8, and the dump does not name its character set;"
                + " put SET NAMES with that set before the statement, or use mysqldump");
            break;
        }

        return settings with { CharacterSet = "utf8mb4", Collation = "utf8mb4" };
    }
}
