using System.Globalization;
using MySqlHa.Linux;

namespace MySqlHa.Supervision;

/// <summary>
/// The open-file limit of this process and its children. A login starts with 1,024 and may raise that; .NET's runtime does so by itself, a
/// native build of the agent does not.
/// </summary>
public static class OpenFiles
{
    /// <summary>The limit that an agent requests: systemd's value for "no limit", and more than 100,000 clients need.</summary>
    private const ulong Enough = 1 << 20;
    private const int NumberOfFiles = 7; // RLIMIT_NOFILE, the same on x86-64 and arm64

    // Files that mysqld reserves before it counts clients (adjust_max_connections in sql/mysqld.cc): ten, plus two for each of at least 400
    // open tables.
    private const int Reserved = 810;

    /// <summary>Raises this process' limit as far as it may. Children inherit it. Returns the limit.</summary>
    public static int Raise()
    {
        if (Libc.getrlimit(NumberOfFiles, out var limits) != 0)
        {
            return int.MaxValue;
        }

        var wanted = Math.Min(limits.Most, Enough);
        if (limits.Now < wanted)
        {
            var raised = limits with { Now = wanted };
            var result = Libc.setrlimit(NumberOfFiles, raised);
            limits = result == 0 ? raised : limits;
        }

        return (int)Math.Min(limits.Now, int.MaxValue);
    }

    /// <summary>Returns the shortfall if mysqld would accept fewer clients than max_connections; otherwise null.</summary>
    public static FewFiles? TooFewFor(IReadOnlyDictionary<string, string> settings, int files)
    {
        var asked = settings.FirstOrDefault(s => s.Key.Replace('-', '_') == "max_connections").Value
            ?? MysqldSettings.DefaultOf("max_connections");
        return int.TryParse(asked, NumberStyles.None, CultureInfo.InvariantCulture, out var wanted) && wanted > files - Reserved
            ? new FewFiles(Math.Max(1, files - Reserved), wanted, files, wanted + Reserved)
            : null;
    }
}

/// <summary>A mysqld that may open fewer files than its clients need.</summary>
/// <param name="Clients">How many clients it accepts.</param>
/// <param name="Wanted">Its max_connections.</param>
/// <param name="Needed">The number of files that max_connections needs.</param>
public sealed record FewFiles(int Clients, int Wanted, int Files, int Needed);
