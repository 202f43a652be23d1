using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>Converts this machine's time zone files to SQL. MySQL knows a named zone only from its own tables.</summary>
public static partial class NamedTimeZones
{
    public const string Tool = "mysql_tzinfo_to_sql";
    public const string Folder = "/usr/share/zoneinfo";

    /// <summary>MySQL numbers zones from 1, so rows with 0 belong to no other zone and do not advance the counter.</summary>
    private const string DeleteTemporaryRows =
        """
        DELETE FROM mysql.time_zone_name WHERE Time_zone_id = 0;
        DELETE FROM mysql.time_zone_transition WHERE Time_zone_id = 0;
        DELETE FROM mysql.time_zone_transition_type WHERE Time_zone_id = 0;
        DELETE FROM mysql.time_zone WHERE Time_zone_id = 0;

        """;

    /// <summary>Whether the setting makes a named zone the default, in contrast to an offset or SYSTEM.</summary>
    public static bool IsSetBy(KeyValuePair<string, string> setting) =>
        MysqldSettings.Plain(setting.Key) is "time_zone" or "default_time_zone"
        && setting.Value is [not ('+' or '-'), ..] && !setting.Value.Equals("SYSTEM", StringComparison.OrdinalIgnoreCase);

    public static ZoneFiles Identify(string folder = Folder)
    {
        var source = Path.Combine(folder, "tzdata.zi");
        var firstLine = File.Exists(source) ? File.ReadLines(source).FirstOrDefault("") : "";
        var release = ReleasePattern().Match(firstLine).Groups[1].Value;
        var names = string.Join('\n', FilesIn(folder).Order(StringComparer.Ordinal));
        return new ZoneFiles(release, System.Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(release + names))));
    }

    /// <summary>
    /// Returns the statements that load all zones; empty: this machine lacks the tool or these files, or a package is replacing them.
    /// </summary>
    public static string ReadAll(string mysqld, ZoneFiles files, string folder = Folder)
    {
        var isReplaced = FilesIn(folder).Any(file => file.EndsWith(".dpkg-new", StringComparison.Ordinal)
            || file.EndsWith(".dpkg-tmp", StringComparison.Ordinal));
        var statements = Directory.Exists(folder) && !isReplaced ? Convert(mysqld, folder) : "";
        return Identify(folder) == files ? statements : "";
    }

    /// <summary>The same for one zone. MySQL ignores the case of its name.</summary>
    public static string Read(string mysqld, string zone)
    {
        var path = Folder;
        foreach (var part in zone.Split('/'))
        {
            path = !Directory.Exists(path) ? null : Directory.EnumerateFileSystemEntries(path)
                .FirstOrDefault(entry => Path.GetFileName(entry).Equals(part, StringComparison.OrdinalIgnoreCase));
        }

        return File.Exists(path) ? Convert(mysqld, path, zone) : "";
    }

    /// <summary>
    /// Replaces the option for a named default zone by statements for the init file, because mysqld does not start with that option until
    /// the leader's zones have arrived. The statements insert the zone, set it, and delete the rows again: mysqld keeps the zone in memory,
    /// and the tables stay equal on all nodes. A zone that the tables have wins. The option stays if this machine lacks the zone.
    /// </summary>
    internal static (MysqldOptions Options, string Statements) MoveToInitFile(MysqldOptions options)
    {
        var setting = options.Settings.LastOrDefault(s => MysqldSettings.Plain(s.Key) is "time_zone" or "default_time_zone");
        if (setting.Key is null || !IsSetBy(setting) || Read(options.Command, setting.Value) is not { Length: > 0 } rows)
        {
            return (options, DeleteTemporaryRows); // an earlier start may have been killed between its statements
        }

        var temporary = rows.Replace("(Use_leap_seconds) VALUES (", "(Time_zone_id, Use_leap_seconds) VALUES (0, ")
            .Replace("LAST_INSERT_ID()", "0").Replace("INSERT INTO ", "INSERT IGNORE INTO mysql.");
        return (Without(options), $"{DeleteTemporaryRows}SET SESSION sql_mode = 'NO_AUTO_VALUE_ON_ZERO';\n{temporary}"
            + $"SET GLOBAL time_zone = '{setting.Value}';\n{DeleteTemporaryRows}");
    }

    public static MysqldOptions Without(MysqldOptions options) =>
        options with { Settings = options.Settings.RemoveRange(options.Settings.Where(IsSetBy).Select(s => s.Key)) };

    private static IEnumerable<string> FilesIn(string folder) => PathGrant.EntriesOf(folder)
        .Where(entry => entry.Name is not ("posix" or "right"))
        .SelectMany(entry => entry is DirectoryInfo { LinkTarget: null } ? FilesIn(entry.FullName) : [entry.FullName]);

    [GeneratedRegex("^# version ([0-9]{4}[a-z]{1,4})")]
    private static partial Regex ReleasePattern();

    private static string Convert(string mysqld, params string[] arguments)
    {
        var beside = Path.GetDirectoryName(mysqld) ?? "";
        string[] places = [Path.Combine(beside, Tool), Path.Combine(beside, "..", "bin", Tool), $"/usr/bin/{Tool}"];
        if (Array.Find(places, File.Exists) is not { } tool)
        {
            return "";
        }

        try
        {
            var run = Process.RunAndCaptureText(tool, arguments); // its errors are warnings about files that are not zones
            return run.ExitStatus.ExitCode == 0 ? run.StandardOutput : "";
        }
        catch (Win32Exception)
        {
            return "";
        }
    }
}
