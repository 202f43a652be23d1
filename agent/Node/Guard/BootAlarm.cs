using System.Runtime.InteropServices;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Guard;

/// <summary>
/// Waits for an instant, a socket or a change of a file, without using the processor. The instant is by a clock that counts
/// through suspend, and wakes a machine that is suspended.
/// </summary>
internal sealed class BootAlarm : IDisposable
{
    private const int Absolute = 1;
    private readonly FileChanges _changes = new();
    private readonly int _timer;

    public BootAlarm(string file)
    {
        _timer = Check(Libc.timerfd_create(Libc.ClockBoottime, Libc.CloseOnExec | Libc.NonBlocking), "a timer");
        _changes.WatchWrites(file);
    }

    /// <summary>May return early.</summary>
    /// <param name="connection">Is watched in place of the file.</param>
    public unsafe void Wait(Instant until, int listener, int? connection)
    {
        var at = stackalloc long[4]; // interval, then instant, each in seconds and nanoseconds; all 0 is no alarm
        new Span<long>(at, 4).Clear();
        if (until != Instant.Never)
        {
            at[2] = until.Micros / 1_000_000;
            at[3] = Math.Max(1, until.Micros % 1_000_000 * 1000);
        }

        _ = Check(Libc.timerfd_settime(_timer, Absolute, at, null), "setting a timer");
        var waited = stackalloc Libc.PollFd[3];
        waited[0] = new Libc.PollFd { Descriptor = connection ?? _changes.Descriptor, Events = Libc.PollIn };
        waited[1] = new Libc.PollFd { Descriptor = _timer, Events = Libc.PollIn };
        waited[2] = new Libc.PollFd { Descriptor = listener, Events = Libc.PollIn };
        _ = Libc.poll(waited, 3, -1);
    }

    /// <summary>Returns whether the file has changed since the last call.</summary>
    public bool ForgetChanges() => _changes.Forget();

    public void Dispose()
    {
        _ = Libc.close(_timer);
        _changes.Dispose();
    }

    private static int Check(int result, string what) =>
        result >= 0
            ? result
            : throw new IOException($"the system refused {what}: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}");
}
