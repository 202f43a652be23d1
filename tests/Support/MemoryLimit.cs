namespace MySqlHa.Tests.Support;

/// <summary>
/// Lets the kernel kill a running process that takes more memory from now on than a limit allows. Its control group lies within the
/// test's own, so the limits of that still apply. cgroup v2 would need a delegated group.
/// </summary>
public sealed class MemoryLimit : IDisposable
{
    private const string Processes = "cgroup.procs", Limit = "memory.limit_in_bytes";
    private readonly string _group = Path.Combine(OwnGroup!, $"mysqlha-test-{Guid.NewGuid():N}");

    public MemoryLimit(int pid, long bytes)
    {
        _ = Directory.CreateDirectory(_group);
        try
        {
            File.WriteAllText(Path.Combine(_group, Limit), $"{bytes}");
            File.WriteAllText(Path.Combine(_group, "memory.swappiness"), "0");
            File.WriteAllText(Path.Combine(_group, Processes), $"{pid}");
        }
        catch (IOException)
        {
            Directory.Delete(_group);
            throw;
        }
    }

    /// <summary>A container may show the files, and refuse to change them.</summary>
    public static bool IsPossible => OwnGroup is { } own && File.Exists(Path.Combine(own, Limit)) && IsWritable(own);

    public bool HasKilled => !File.ReadLines(Path.Combine(_group, "memory.oom_control")).Contains("oom_kill 0");

    /// <summary>Null: memory is not controlled by cgroup v1.</summary>
    private static string? OwnGroup => File.ReadLines("/proc/self/cgroup")
        .Select(line => line.Split(':', 3))
        .Where(fields => fields[1] == "memory")
        .Select(fields => $"/sys/fs/cgroup/memory{fields[2]}")
        .FirstOrDefault();

    public void Dispose()
    {
        foreach (var pid in File.ReadAllLines(Path.Combine(_group, Processes)))
        {
            File.WriteAllText(Path.Combine(OwnGroup!, Processes), pid);
        }

        Directory.Delete(_group);
    }

    private static bool IsWritable(string group)
    {
        try
        {
            File.OpenHandle(Path.Combine(group, Processes), FileMode.Open, FileAccess.Write, FileShare.ReadWrite).Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
