using System.Globalization;

namespace MySqlHa.Linux;

/// <summary>How much memory this machine has, or the container or service that the agent runs in, if that has less.</summary>
public static class MachineMemory
{
    /// <param name="root">Where /proc and /sys are: another one for tests.</param>
    /// <returns>Bytes; 0: unknown.</returns>
    public static long Read(string root = "/")
    {
        try
        {
            var all = FieldOf(Path.Combine(root, "proc/meminfo"), "MemTotal");
            return Limits(root).Select(group => group.Limit).Aggregate(all, Math.Min);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    /// <summary>How many bytes another process can have without swapping. The page cache counts as free; null: unknown.</summary>
    /// <param name="root">Where /proc and /sys are: another one for tests.</param>
    public static long? Available(string root = "/")
    {
        try
        {
            var free = FieldOf(Path.Combine(root, "proc/meminfo"), "MemAvailable");
            return free == 0 ? null : Limits(root).Select(group => Math.Max(0, group.Limit - Held(group.Folder))).Aggregate(free, Math.Min);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The memory that the kernel cannot reclaim from a control group, by the field names of versions 2 and 1.</summary>
    private static long Held(string group) => File.ReadLines(Path.Combine(group, "memory.stat")).Select(line => line.Split(' '))
        .Where(p => p is ["anon" or "total_rss", _]).Sum(p => ReadNumber(p[1]));

    /// <summary>The limits of this process's control groups, from its own to the outermost visible one.</summary>
    private static IEnumerable<(string Folder, long Limit)> Limits(string root)
    {
        var lines = File.ReadAllLines(Path.Combine(root, "proc/self/cgroup"));
        // Version 2 has one hierarchy ("0::/path"), version 1 one for memory ("9:memory:/path").
        foreach (var (folder, file, group) in lines.Select(line => line.Split(':', 3))
            .Where(p => p.Length == 3 && (p[0] == "0" || p[1] == "memory"))
            .Select(p => p[1] == "memory" ? ("sys/fs/cgroup/memory", "memory.limit_in_bytes", p[2])
                : ("sys/fs/cgroup", "memory.max", p[2])))
        {
            for (var at = group.Trim('/'); ; at = Path.GetDirectoryName(at) ?? "")
            {
                var path = Path.Combine(root, folder, at, file);
                if (File.Exists(path) && ReadNumber(File.ReadAllText(path)) is > 0 and var limit)
                {
                    yield return (Path.Combine(root, folder, at), limit);
                }

                if (at.Length == 0)
                {
                    break;
                }
            }
        }
    }

    private static long FieldOf(string path, string name) => File.ReadLines(path).Select(line => line.Split(':', 2))
        .Where(p => p[0] == name && p.Length == 2)
        .Select(p => ReadNumber(p[1].Replace("kB", "", StringComparison.Ordinal)) * 1024).FirstOrDefault();

    /// <summary>0: the text is not a number, such as "max".</summary>
    private static long ReadNumber(string text) =>
        long.TryParse(text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
