using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// The <see cref="DataSettings"/> of restored data, in a file of its directory. The first node of the new cluster starts with them, makes
/// them the cluster's configuration, and deletes the file.
/// </summary>
public static class RestoredSettings
{
    public static string PathIn(string directory) =>
        Path.Combine(directory, "mysqlha-settings.txt");

    public static ImmutableSortedDictionary<string, string> Read(string directory)
    {
        var path = PathIn(directory);
        var lines = File.Exists(path) ? File.ReadAllLines(path) : [];
        return lines.Select(line => line.Split('=', 2))
            .Where(parts => parts is [var name, _] && DataSettings.Has(name))
            .ToImmutableSortedDictionary(parts => parts[0], parts => parts[1], StringComparer.Ordinal);
    }

    /// <summary>Returns remarks for the operator.</summary>
    internal static List<string> Write(string directory, RestorePlan plan)
    {
        var notes = new List<string>();
        if (!plan.DataSettings.IsEmpty)
        {
            SecretFile.Write(PathIn(directory), Text(plan.DataSettings, '\n'));
            var needed = Text(plan.DataSettings, ' ');
            notes.Add($"the data depends on {needed}, which the new cluster takes over; "
                + "run 'mysqlha restart-mysqld --rolling' there before clients write");
        }

        var others = plan.Copy.Copy.Configured?.Where(s => !DataSettings.Has(s.Key)).ToList();
        if (others is [_, ..])
        {
            notes.Add($"the former cluster had the settings {Text(others, ' ')};"
                + " set those that you need with 'mysqlha config set'");
        }

        return notes;
    }

    private static string Text(
        IEnumerable<KeyValuePair<string, string>> settings, char separator) =>
        string.Join(separator, settings.Select(s => PlainText.OneLine($"{s.Key}={s.Value}")));
}
