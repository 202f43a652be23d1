namespace MySqlHa.Linux;

/// <summary>
/// Lets the kernel kill a child when this process ends, also by SIGKILL. This process holds both ends of a pipe that carries no data. When
/// one end closes, the kernel signals the owner of the other: the owner is the child's process group, and the signal is SIGKILL.
/// A parent-death signal would not do: only the child can ask for it, and it comes when the thread that started the child ends.
/// </summary>
public sealed class Lifeline : IDisposable
{
    // The same numbers on x86-64 and arm64.
    private const int SetFlags = 4;
    private const int SetOwner = 8;
    private const int SetSignal = 10;
    private const int SignalsOwner = 0x2000; // O_ASYNC

    private int[] _ends;

    private Lifeline(int[] ends) => _ends = ends;

    /// <summary>Null: the system has no descriptors left, so the child will outlive this process.</summary>
    /// <param name="child">It has to lead a process group. It must not be reaped yet.</param>
    public static Lifeline? To(int child)
    {
        var ends = new int[2];
        if (Libc.pipe2(ends, Libc.CloseOnExec) != 0)
        {
            return null;
        }

        // The kernel may close either end first.
        foreach (var end in ends)
        {
            _ = Libc.fcntl(end, SetOwner, -child);
            _ = Libc.fcntl(end, SetSignal, Libc.SigKill);
            _ = Libc.fcntl(end, SetFlags, SignalsOwner);
        }

        return new Lifeline(ends);
    }

    /// <summary>Kills what is left of the child's group. It never reaches a later process with the same id.</summary>
    public void Dispose() => Array.ForEach(Interlocked.Exchange(ref _ends, []), LinuxProcess.Close);
}
