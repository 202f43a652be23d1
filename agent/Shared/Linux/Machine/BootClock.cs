using MySqlHa.Model;

namespace MySqlHa.Linux;

/// <summary>CLOCK_BOOTTIME: monotonic, and it advances while the machine is suspended, so a lease does not outlive a suspend.</summary>
public static class BootClock
{
    public static Instant Now
    {
        get
        {
            _ = Libc.clock_gettime(Libc.ClockBoottime, out var time);
            return new Instant((time.Seconds * 1_000_000) + (time.Nanoseconds / 1000));
        }
    }

    /// <summary>Changes with each boot of the host (of the kernel, if containers share it).</summary>
    public static string BootId { get; } = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
}
