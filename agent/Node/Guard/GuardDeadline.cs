using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Guard;

/// <summary>The agent's order to the guard, written at each heartbeat and after each change.</summary>
/// <param name="At">When it was written. This also identifies the order.</param>
/// <param name="Mysqld">The node's mysqld; none: it does not run.</param>
/// <param name="FenceAt">When the guard has to kill it; <see cref="Instant.Never"/>: it is not writable.</param>
public sealed record GuardDeadline(Instant At, ProcessName Mysqld, Instant FenceAt)
{
    /// <summary>
    /// Reads an order; null: the line is invalid, or it is from before the last boot, whose clock and processes are gone.
    /// </summary>
    public static GuardDeadline? Parse(string? line, string bootId) =>
        line?.Split(' ') is ["order", var at, "mysqld", var pid, var start, "fence", var fence, "boot", var boot]
        && boot == bootId && Number(at) is { } written && Number(pid) is { } process and <= int.MaxValue
        && Number(start) is { } started && Number(fence) is { } until
            ? new GuardDeadline(new Instant(written), new ProcessName((int)process, started), new Instant(until))
            : null;

    public string Line(string bootId) => string.Create(
        CultureInfo.InvariantCulture, $"order {At.Micros} mysqld {Mysqld.Pid} {Mysqld.StartTime} fence {FenceAt.Micros} boot {bootId}");

    public bool IsDue(Instant now) => FenceAt != Instant.Never && now >= FenceAt;

    internal static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
