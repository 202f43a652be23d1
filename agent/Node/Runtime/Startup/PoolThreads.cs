namespace MySqlHa.Runtime;

/// <summary>
/// Effects, the API and the ring's new connections run in the thread pool, where other work blocks on disks and servers. By default the
/// pool has one thread per core, and adds about one a second when all are blocked. That is too slow for a lease.
/// </summary>
internal static class PoolThreads
{
    /// <summary>More than can be blocked at once: a restore and a backup folder that hangs take four each, other jobs one.</summary>
    private const int MinThreads = 32;

    /// <summary>Lets the pool add threads without delay. It creates them only when they are needed.</summary>
    public static void AllowBlocking()
    {
        ThreadPool.GetMinThreads(out var workers, out var others);
        _ = ThreadPool.SetMinThreads(Math.Max(workers, MinThreads), others);
    }
}
