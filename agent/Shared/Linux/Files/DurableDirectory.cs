using System.Runtime.InteropServices;

namespace MySqlHa.Linux;

/// <summary>
/// Fsyncs a directory, which makes the creation, renaming or deletion of its files durable. .NET cannot open a directory.
/// </summary>
public static class DurableDirectory
{
    public static void Sync(string directory)
    {
        var descriptor = Libc.open(directory, Libc.CloseOnExec);
        if (descriptor < 0)
        {
            throw Failure(directory);
        }

        try
        {
            if (Libc.fsync(descriptor) != 0)
            {
                throw Failure(directory);
            }
        }
        finally
        {
            _ = Libc.close(descriptor);
        }
    }

    private static IOException Failure(string directory) =>
        new($"'{directory}' cannot be made durable: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}",
            Marshal.GetLastPInvokeError());
}
