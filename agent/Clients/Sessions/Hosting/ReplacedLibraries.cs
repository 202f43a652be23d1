using System.Text.RegularExpressions;

namespace MySqlHa.Sessions;

/// <summary>Finds the system's libraries that a process still uses although an update has replaced them.</summary>
public static partial class ReplacedLibraries
{
    private const int MostNamed = 3;

    /// <summary>"libc.so.6, libssl.so.3"; null: there are none, or the process cannot be inspected.</summary>
    public static string? Of(int pid)
    {
        try
        {
            return In(File.ReadLines(FormattableString.Invariant($"/proc/{pid}/maps")));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <param name="maps">The lines of <c>/proc/PID/maps</c>.</param>
    public static string? In(IEnumerable<string> maps)
    {
        var found = maps.Select(line => Replaced().Match(line)).Where(match => match.Success);
        var libraries = found.Select(match => match.Groups["name"].Value);
        var names = new SortedSet<string>(libraries, StringComparer.Ordinal);
        var more = names.Count > MostNamed ? " and others" : "";
        return names.Count == 0 ? null : string.Join(", ", names.Take(MostNamed)) + more;
    }

    /// <summary>The folders of MySQL and of the agent do not count, because their versions change by upgrades and not by reboots.</summary>
    [GeneratedRegex(@"^[^/]+ (/usr)?/lib(64)?/(?!mysql(ha)?/)([^/]+/)*(?<name>[\w.+-]{1,80}\.so(\.\d+)*)([.;][^/ ]*)? \(deleted\)$")]
    private static partial Regex Replaced();
}
