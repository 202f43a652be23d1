using System.ComponentModel;
using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>
/// A separate file system (ext4 on a loop device) for one node's data, mounted until disposed. It can be filled, made read-only as after a
/// media error, stalled, or slowed down.
/// </summary>
/// <remarks>
/// Slowing uses the kernel's block device throttle (blkio of cgroup v1), which limits writes per second; a synced write counts as several.
/// The alternative, device-mapper's delay target, is missing from many kernels. With only cgroup v2, this fault is skipped.
/// </remarks>
internal sealed partial class LoopDisk : IDisposable
{
    private readonly string _directory;
    private readonly string _image;
    private bool _stalled;
    private bool _slow;
    private bool _hasByteLimit;

    public LoopDisk(string directory, long gibibytes = 3)
    {
        (_directory, _image) = (directory, Path.Combine(Path.GetTempPath(), $"mysqlha-disk-{Guid.NewGuid():N}"));
        using (var file = File.Create(_image))
        {
            file.SetLength(gibibytes << 30); // sparse: unwritten blocks take no space
        }

        _ = Run("mkfs.ext4", "-q", "-F", "-m", "0", _image);
        _ = Directory.CreateDirectory(directory);
        Mount();
        Directory.Delete(Path.Combine(directory, "lost+found"));
    }

    /// <summary>Why this machine cannot create such a disk, or null if it can.</summary>
    public static string? SkipReason { get; } =
        !Environment.IsPrivilegedProcess ? "a separate disk needs root"
        : new[] { "mkfs.ext4", "e2fsck", "mount", "fallocate", "fsfreeze" }.FirstOrDefault(p => !IsInstalled(p)) is { } missing
            ? $"a separate disk needs the program {missing}"
        : !File.Exists("/dev/loop-control") ? "a separate disk needs loop devices"
        : null;

    /// <summary>Why this machine cannot throttle a disk, or null if it can.</summary>
    public static string? SlowSkipReason { get; } =
        SkipReason ?? (File.Exists(Throttle) ? null : "a slow disk needs the throttle of block devices of cgroup v1 (blkio)");

    /// <summary>The disk is read-only until <see cref="Repair"/>.</summary>
    public bool Broken { get; private set; }

    private string Ballast => Path.Combine(_directory, "ballast");

    private string UsedReserve => Ballast + "-reserve";

    private static string Throttle => "/sys/fs/cgroup/blkio" + OwnGroup() + "/blkio.throttle.write_iops_device";

    private static string ByteThrottle => Throttle.Replace("iops", "bps", StringComparison.Ordinal);

    /// <summary>Unmounts everything that an earlier run left under a directory.</summary>
    public static void UnmountLeftovers(string below)
    {
        foreach (var place in Mounts().Where(m => m.Place.StartsWith(below + "/", StringComparison.Ordinal)).Select(m => m.Place))
        {
            _ = Try("fsfreeze", "-u", place);
            _ = Run("umount", "--lazy", place);
        }
    }

    /// <summary>Fills the disk completely, as if the agent had used its reserve already.</summary>
    public void Fill()
    {
        var reserve = Path.Combine(_directory, "reserve");
        long at = 0;
        for (var chunk = 1L << 30; chunk >= 4096; chunk /= 4)
        {
            while (Try("fallocate", "-o", Text(at), "-l", Text(chunk), Ballast) == 0)
            {
                at += chunk;
            }

            // The agent creates a new reserve only while there is room.
            if (File.Exists(reserve))
            {
                File.Move(reserve, UsedReserve, overwrite: true);
            }
        }
    }

    /// <summary>Simulates a media error: all further writes fail.</summary>
    public void Break()
    {
        File.WriteAllText($"/sys/fs/ext4/{Device}/trigger_fs_error", "1");
        Broken = true;
    }

    /// <summary>Drops everything that is not synced, as a power cut does. All further calls fail.</summary>
    public void CutPower()
    {
        const nuint Shutdown = 0x8004587D; // EXT4_IOC_SHUTDOWN
        var noLogFlush = 2u;
        using var file = File.OpenHandle(Path.Combine(_directory, "mysqld.log"), share: FileShare.ReadWrite);
        Broken = TestLibc.ioctl(file, Shutdown, ref noLogFlush) == 0 ? true : throw new Win32Exception();
    }

    /// <summary>Every write waits, until <see cref="ClearFaults"/>.</summary>
    public void Stall()
    {
        _ = Run("fsfreeze", "-f", _directory);
        _stalled = true;
    }

    /// <summary>Limits writes per second. A synced commit needs several.</summary>
    public void Slow(int writes)
    {
        File.WriteAllText(Throttle, $"{Number} {Text(writes)}");
        _slow = true;
    }

    /// <summary>Limits the bytes that are written per second.</summary>
    public void LimitBytes(long bytes)
    {
        File.WriteAllText(ByteThrottle, $"{Number} {Text(bytes)}");
        _hasByteLimit = bytes > 0;
    }

    /// <summary>If the disk is slow, lowers its limit until even a single sync waits. A light load may not reach a higher limit.</summary>
    public void DelayEachSyncIfSlow()
    {
        if (_slow)
        {
            Slow(writes: 20);
        }
    }

    /// <summary>Undoes all but <see cref="Break"/>.</summary>
    public void ClearFaults()
    {
        if (_stalled)
        {
            _ = Run("fsfreeze", "-u", _directory);
            _stalled = false;
        }

        if (_slow)
        {
            File.WriteAllText(Throttle, $"{Number} 0");
            _slow = false;
        }

        if (_hasByteLimit)
        {
            LimitBytes(0);
        }

        if (!Broken)
        {
            File.Delete(Ballast);
            File.Delete(UsedReserve);
        }
    }

    /// <summary>Returns false if a process still uses the disk.</summary>
    public bool TryUnmount() => Try("umount", _directory) == 0;

    /// <summary>Checks and remounts the file system, as an operator would. The disk must be unmounted.</summary>
    public void Repair()
    {
        // A container or namespace created in the meantime has a copy of the mount, which keeps the read-only file system alive.
        var until = DateTime.UtcNow.AddSeconds(30);
        while (IsAttached())
        {
            if (DateTime.UtcNow > until)
            {
                throw new InvalidOperationException($"{_image} is in use elsewhere: run this while no containers are being created");
            }

            Thread.Sleep(20);
        }

        // Exit code 1: errors were corrected. 4: some corrections need confirmation.
        var exit = Try("e2fsck", "-f", "-p", _image);
        if (exit is > 1 && (exit = Try("e2fsck", "-f", "-y", _image)) > 1)
        {
            throw new InvalidOperationException($"e2fsck of {_image} ended with {exit}");
        }

        Mount();
        Broken = false;
        ClearFaults();
    }

    public void Dispose()
    {
        ClearFaults();
        _ = Run("umount", "--lazy", _directory);
        File.Delete(_image);
    }

    private bool IsAttached() => Directory.EnumerateDirectories("/sys/block", "loop*")
        .Select(device => Path.Combine(device, "loop", "backing_file")).Any(file => File.Exists(file) && ReadOr(file).Trim() == _image);

    private static string ReadOr(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (IOException)
        {
            return ""; // the device has just been detached
        }
    }

    private void Mount() => Run("mount", "-t", "ext4", "-o", "loop,errors=remount-ro", _image, _directory);

    private string Device => Path.GetFileName(Mounts().Last(m => m.Place == _directory).Device);

    /// <summary>The major and minor device numbers, in the throttle's format.</summary>
    private string Number => File.ReadAllText($"/sys/block/{Device}/dev").Trim();

    private static string OwnGroup() =>
        File.ReadLines("/proc/self/cgroup").Select(l => l.Split(':', 3))
            .FirstOrDefault(f => f[1].Split(',').Contains("blkio")) is [_, _, var path]
            ? path.TrimEnd('/')
            : "";

    private static IEnumerable<(string Device, string Place)> Mounts() =>
        File.ReadLines("/proc/mounts").Select(l => l.Split(' '))
            .Select(f => (f[0], Octal().Replace(f[1], m => ((char)Convert.ToInt32(m.Value[1..], 8)).ToString())));

    private static int Run(string program, params string[] arguments) =>
        Try(program, arguments) is var exit && exit == 0
            ? exit
            : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} ended with {exit}");

    private static int Try(string program, params string[] arguments) => new ProgramCall(program, arguments).Try().Exit;

    private static bool IsInstalled(string program)
    {
        try
        {
            _ = Try(program, "--version");
            return true;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\\[0-7]{3}")]
    private static partial Regex Octal();
}
