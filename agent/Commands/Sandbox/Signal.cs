using System.Runtime.InteropServices;
using MySqlHa.ApiClient;
using MySqlHa.Linux;

namespace MySqlHa.Sandbox;

/// <summary>
/// Sends signals to processes that were found before. It uses a handle (pidfd), so that no other process with the same id can get the
/// signal.
/// </summary>
public static class Signal
{
    public const int Kill = Libc.SigKill;
    public const int Terminate = Libc.SigTerm;
    public const int Continue = 18;
    public const int Stop = 19;

    /// <summary>Returns false if the process had already ended. Throws if it belongs to another user.</summary>
    public static bool Send(LiveProcess process, int signal)
    {
        var handle = (int)Libc.syscall(Libc.PidfdOpen, process.Pid, 0, 0, 0);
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

            var sent = Libc.syscall(Libc.PidfdSendSignal, handle, signal, 0, 0) == 0;
            return sent || Marshal.GetLastPInvokeError() != Libc.NotPermitted
                ? sent
                : throw new SandboxException(
                    ExitCodes.Refused, $"process {process.Pid} belongs to another user: run this command as the user who ran 'up'");
        }
        finally
        {
            _ = Libc.close(handle);
        }
    }
}
