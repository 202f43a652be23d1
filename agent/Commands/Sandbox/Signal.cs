using System.Runtime.InteropServices;

namespace MySqlHa.Sandbox;

/// <summary>
/// Sends signals to processes that were found before. It uses a handle (pidfd), so that no other process with the same id can get the
/// signal.
/// </summary>
public static partial class Signal
{
    public const int Kill = 9;
    public const int Terminate = 15;
    public const int Continue = 18;
    public const int Stop = 19;

    // These system calls have the same numbers on x86-64 and arm64.
    private const long PidfdSendSignal = 424;
    private const long PidfdOpen = 434;

    private const int NotPermitted = 1;

    /// <summary>Returns false if the process had already ended. Throws if it belongs to another user.</summary>
    public static bool Send(LiveProcess process, int signal)
    {
        var handle = (int)SystemCall(PidfdOpen, process.Pid, 0, 0, 0);
        if (handle < 0)
        {
            return false;
        }

        try
        {
            if (!process.Alive)
            {
                return false;
            }

            var sent = SystemCall(PidfdSendSignal, handle, signal, 0, 0) == 0;
            return sent || Marshal.GetLastPInvokeError() != NotPermitted
                ? sent
                : throw new SandboxException(
                    SandboxExit.Refused, $"process {process.Pid} belongs to another user: run this command as the user who ran 'up'");
        }
        finally
        {
            _ = Close(handle);
        }
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial long SystemCall(long number, long first, long second, long third, long fourth);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);
}
