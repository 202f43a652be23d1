using System.Runtime.InteropServices;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>CLOCK_BOOTTIME: monotonic, and it advances while the machine is suspended, so a lease does not outlive a suspend.</summary>
public static partial class BootClock
{
    private const int ClockBoottime = 7;

    public static Instant Now
    {
        get
        {
            _ = clock_gettime(ClockBoottime, out var time);
            return new Instant((time.Seconds * 1_000_000) + (time.Nanoseconds / 1000));
        }
    }

    /// <summary>Changes with each boot of the host (of the kernel, if containers share it).</summary>
    public static string BootId { get; } = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    [StructLayout(LayoutKind.Sequential)]
    private struct TimeSpec
    {
        public long Seconds;
        public long Nanoseconds;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int clock_gettime(int clock, out TimeSpec time);
}
