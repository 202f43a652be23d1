using System.Net;
using System.Net.Sockets;
using MySqlHa.Linux;
using MySqlHa.Supervision;

namespace MySqlHa.Configuration;

/// <summary>Checks what depends on the machine on which the agent starts: its addresses, the files in the configuration, mysqld.</summary>
public static class StartChecks
{
    private const string Keys = "the file that 'mysqlha ring new --out FILE' wrote, the same on every node";
    private const string Servers = "the path of a mysqld 8.4 or 9.x";

    /// <summary>Returns everything that prevents a start; empty: nothing does.</summary>
    public static IReadOnlyList<ConfigurationProblem> Problems(AgentOptions options)
    {
        var problems = new List<ConfigurationProblem>();
        CheckLocal("listen", options.Listen, problems);
        if (options.HttpListen != options.Listen)
        {
            CheckLocal("http-listen", options.HttpListen, problems);
        }

        if (!File.Exists(options.RingKeyPath))
        {
            problems.Add(new ConfigurationProblem("ring-key", options.RingKeyPath, "does not exist", Keys));
        }

        CheckFile("api.tokens", options.Api.Tokens, "a file with the lines that 'mysqlha token new' prints; it may be empty", problems);
        CheckFile("api.certificate", options.Api.Certificate, "a PEM file that this user may read", problems);
        CheckFile("api.key", options.Api.Key, "a PEM file that this user may read", problems);
        if (options.Mysqld is { } mysqld && !IsExecutable(mysqld))
        {
            problems.Add(new ConfigurationProblem("mysqld", mysqld, "is not a file that this user may run", Servers));
        }
        else if (options.Mysqld is null && FindMysqld() is null)
        {
            problems.Add(new ConfigurationProblem("mysqld", "", "is not given and none is in PATH, /usr/sbin or /usr/libexec", Servers));
        }

        if (options.Memory?.Bytes is { } memory && MachineMemory.Read() is > 0 and var has && memory > has)
        {
            problems.Add(new ConfigurationProblem("memory", $"{memory >> 20}M", "is more than this machine has", ValueText.Memories));
        }

        // Existing data may have zones that this machine lacks.
        if (!Directory.Exists(Path.Combine(options.MysqldDirectory, "mysql")) && (options.Mysqld ?? FindMysqld()) is { } server)
        {
            problems.AddRange(
                from setting in options.Settings
                where NamedTimeZones.IsSetBy(setting) && NamedTimeZones.Read(server, setting.Value).Length == 0
                select new ConfigurationProblem(
                    $"settings.{setting.Key}", setting.Value, "is not a time zone that this machine can load",
                    $"an offset like +01:00, or a zone in {NamedTimeZones.Folder}; install tzdata and {NamedTimeZones.Tool} for that"));
        }

        problems.AddRange(options.Webhooks.SelectMany((hook, i) => hook.Problems($"webhooks[{i}].secret-file")));
        problems.AddRange(options.Backup?.Problems() ?? []);
        return problems;
    }

    /// <summary>
    /// Finds mysqld in PATH, and in directories that packages use but that are not in an ordinary user's PATH. Null: none found.
    /// </summary>
    public static string? FindMysqld() =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Concat(["/usr/sbin", "/usr/libexec"])
            .Select(directory => Path.Combine(directory, "mysqld"))
            .FirstOrDefault(IsExecutable);

    private static bool IsExecutable(string path) =>
        File.Exists(path) && (OperatingSystem.IsWindows()
            || (File.GetUnixFileMode(path) & (UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute)) != 0);

    private static void CheckFile(string key, string? path, string allowed, List<ConfigurationProblem> problems)
    {
        if (path is not null && !File.Exists(path))
        {
            problems.Add(new ConfigurationProblem(key, path, "does not exist", allowed));
        }
    }

    private static void CheckLocal(string key, string address, List<ConfigurationProblem> problems)
    {
        var ip = IPAddress.Parse(address);
        try
        {
            // Only a bind shows reliably whether the start will succeed: lists of interfaces do not contain 127.0.0.11, for example.
            using var socket = new Socket(ip.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Bind(new IPEndPoint(ip, 0));
        }
        catch (SocketException e)
        {
            var wrong = $"is not an address of this machine ({e.SocketErrorCode})";
            problems.Add(new ConfigurationProblem(key, address, wrong, "an address that 'ip address' shows here"));
        }
    }
}
