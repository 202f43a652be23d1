using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Guard;

/// <summary>The guard's answer to the agent.</summary>
/// <param name="At">The newest order that it has read.</param>
/// <param name="Held">The mysqld that it can kill; none: it could not open one.</param>
public sealed record GuardStatus(Instant At, ProcessName Guard, ProcessName Held)
{
    public static GuardStatus? Parse(string? line, string bootId) =>
        line?.Split(' ') is ["sign", var at, "guard", var pid, var start, "holds", var heldPid, var heldStart, "boot", var boot]
        && boot == bootId && GuardDeadline.Number(at) is { } order
        && GuardDeadline.Number(pid) is { } guard and <= int.MaxValue && GuardDeadline.Number(start) is { } guardStart
        && GuardDeadline.Number(heldPid) is { } held and <= int.MaxValue && GuardDeadline.Number(heldStart) is { } started
            ? new GuardStatus(new Instant(order), new ProcessName((int)guard, guardStart), new ProcessName((int)held, started))
            : null;

    public string Line(string bootId) => string.Create(
        CultureInfo.InvariantCulture,
        $"sign {At.Micros} guard {Guard.Pid} {Guard.StartTime} holds {Held.Pid} {Held.StartTime} boot {bootId}");

    /// <summary>Whether the guard knows this order or a later one, and can kill the mysqld that it names.</summary>
    public bool Covers(GuardDeadline order) => At >= order.At && Held == order.Mysqld;
}
