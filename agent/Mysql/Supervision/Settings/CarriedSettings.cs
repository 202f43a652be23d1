using System.Collections.Immutable;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// <see cref="SettingsRecord.Carried"/> as a file in a data directory, with one NAME=VALUE in each line. A restore writes it, each member
/// keeps its own current, and a cluster that adopts the directory is founded with it.
/// </summary>
public static class CarriedSettings
{
    public static string PathIn(string directory) => Path.Combine(directory, "mysqlha-settings.txt");

    public static ImmutableSortedDictionary<string, string> Read(string directory)
    {
        var path = PathIn(directory);
        var lines = File.Exists(path) ? File.ReadAllLines(path) : [];
        return SettingValues.Empty.SetItems(
            from line in lines
            let parts = line.Split('=', 2)
            where parts.Length == 2
            select KeyValuePair.Create(parts[0], parts[1]));
    }

    public static void Write(string directory, ImmutableSortedDictionary<string, string> settings) =>
        SecretFile.Replace(PathIn(directory), string.Concat(settings.Select(one => $"{one.Key}={one.Value.ReplaceLineEndings(" ")}\n")));
}
