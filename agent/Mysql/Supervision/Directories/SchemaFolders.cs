using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace MySqlHa.Supervision;

/// <summary>
/// Removes empty folders of schemas from a data directory. When MySQL 8.4 undoes a CREATE DATABASE at its start, it leaves the folder
/// behind, and then refuses both the same statement (3678) and DROP DATABASE (3681).
/// </summary>
public static partial class SchemaFolders
{
    /// <summary>Removes empty folders that no schema owns. Call this only while no session can create or drop a schema.</summary>
    /// <param name="schemas">All schemas of the server.</param>
    /// <param name="settings">The values of mysqld's settings: a folder that one of them names is not touched.</param>
    public static ImmutableArray<string> RemoveUnowned(
        string dataDirectory, IReadOnlyCollection<string> schemas, IEnumerable<string> settings)
    {
        var plain = schemas.ToHashSet(StringComparer.Ordinal);
        var named = settings.Select(v => Path.TrimEndingDirectorySeparator(Path.GetFullPath(v, dataDirectory)))
            .ToHashSet(StringComparer.Ordinal);
        var empty = Directory.EnumerateDirectories(dataDirectory)
            .Where(d => Encoded().IsMatch(Path.GetFileName(d)) && !plain.Contains(Path.GetFileName(d)) && !named.Contains(d))
            .Where(d => !Directory.EnumerateFileSystemEntries(d).Any()).ToList();
        if (empty.Count == 0 || !plain.Contains("mysql"))
        {
            return [];
        }

        var owned = plain.Where(s => !Encoded().IsMatch(s) || s.Contains('@', StringComparison.Ordinal)).Select(PatternOf).ToList();
        var left = empty.Where(d => !owned.Exists(p => p.IsMatch(Path.GetFileName(d)))).ToImmutableArray();
        foreach (var folder in left)
        {
            Directory.Delete(folder); // fails if it is not empty any more
        }

        return [.. left.Select(d => Path.GetFileName(d))];
    }

    /// <summary>
    /// MySQL encodes characters other than ASCII letters, digits and underscores as @ and their code, and some alphabets as @ and two
    /// characters from its own table. For non-ASCII characters the pattern matches every possible encoding.
    /// </summary>
    private static Regex PatternOf(string schema)
    {
        var pattern = new StringBuilder("\\A");
        foreach (var c in schema)
        {
            if (char.IsAsciiLetterOrDigit(c) || c == '_')
            {
                _ = pattern.Append(c);
            }
            else if (char.IsAscii(c))
            {
                _ = pattern.Append(CultureInfo.InvariantCulture, $"@{(int)c:x4}");
            }
            else
            {
                _ = pattern.Append("(?:@[0-9a-f]{4}|@[0-\\x7f]{2})");
            }
        }

        return new Regex(pattern.Append("\\z").ToString(), RegexOptions.CultureInvariant);
    }

    /// <summary>Matches valid names of schema folders.</summary>
    [GeneratedRegex("\\A[0-9A-Za-z_@][0-\\x7f]*\\z")]
    private static partial Regex Encoded();
}
