using System.Diagnostics;
using System.Security.Cryptography;

namespace MySqlHa.Backups;

/// <summary>Measures how fast a disk writes. It leaves nothing behind, also if the process is killed.</summary>
internal static class DiskSample
{
    /// <summary>A server may be using the disk, so the sample never takes the last of its room.</summary>
    public const long LeastFree = 4L << 30;

    private const int Block = 16 << 20;
    private const long MostBytes = 512 << 20;

    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(2);

    /// <summary>Returns bytes per second; null: the disk is almost full, or cannot be written.</summary>
    /// <param name="directory">An absolute path. It need not exist, and is not created.</param>
    /// <param name="bytes">The sample ends with the block that reaches this size.</param>
    public static double? RateOf(string directory, long bytes)
    {
        var folder = new DirectoryInfo(directory);
        while (folder is { Exists: false, Parent: { } parent })
        {
            folder = parent;
        }

        try
        {
            var hasRoom = new DriveInfo(folder.FullName).AvailableFreeSpace >= LeastFree;
            return hasRoom ? Write(folder.FullName, Math.Clamp(bytes, Block, MostBytes)) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static double Write(string folder, long bytes)
    {
        var path = Path.Combine(folder, $".mysqlha-sample-{Guid.NewGuid():N}");
        using var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write);
        File.Delete(path);
        var incompressible = RandomNumberGenerator.GetBytes(Block);
        var clock = Stopwatch.StartNew();
        var written = 0L;
        while (written < bytes && clock.Elapsed < Longest)
        {
            RandomAccess.Write(file, incompressible, written);
            RandomAccess.FlushToDisk(file);
            written += Block;
        }

        return written / clock.Elapsed.TotalSeconds;
    }
}
