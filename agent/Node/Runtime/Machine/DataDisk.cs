using MySqlHa.Core;
using MySqlHa.Failover;
using static MySqlHa.Failover.DiskSpace;

namespace MySqlHa.Runtime;

/// <summary>The free space on the disk with the node's data.</summary>
internal static class DataDisk
{
    private const int NoSpace = 28;
    private const int QuotaExceeded = 122;
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    /// <summary>Throws <see cref="IOException"/> if there is too little space to start a mysqld.</summary>
    public static void RequireRoom(string data)
    {
        var free = Measure(data).Free;
        if (free < MinFree)
        {
            throw new IOException($"{DiskGauge.FullSentence(data, free)}; a start needs {MinFree / MiB} MiB");
        }
    }

    /// <summary>Whether a write failed because the disk is full.</summary>
    public static bool IsFull(Exception failure)
    {
        for (var e = failure; e is not null; e = e.InnerException)
        {
            if (e is IOException && (e.HResult & 0xffff) is NoSpace or QuotaExceeded)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns when there is room again.</summary>
    public static async Task WaitForSpaceAsync(string data, CancellationToken cancellation)
    {
        do
        {
            await Task.Delay(Every, cancellation);
        }
        while (Measure(data).Free < Enough);
    }

    /// <summary>Measures the disk with this folder.</summary>
    public static DiskSpace Measure(string data)
    {
        var disk = new DriveInfo(data);
        return new DiskSpace(disk.AvailableFreeSpace, disk.TotalSize);
    }
}
