using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace MySqlHa.Linux;

/// <summary>
/// Tells of changes of single files. FileSystemWatcher needs a thread, and wakes it for each write to any file of the directory.
/// </summary>
public sealed class FileChanges : IDisposable
{
    private const uint Modified = 0x2;
    private const uint MovedTo = 0x80;
    private readonly byte[] _events = new byte[4096];
    private readonly SafeSocketHandle _handle;

    /// <summary>Lets the runtime wait for the descriptor, as it does for pipes.</summary>
    private Socket? _waiting;

    public FileChanges()
    {
        Descriptor = Check(Libc.inotify_init1(Libc.CloseOnExec | Libc.NonBlocking), "files");
        _handle = new SafeSocketHandle(Descriptor, ownsHandle: true);
    }

    /// <summary>Is readable after a change.</summary>
    public int Descriptor { get; }

    /// <summary>The watch ends when the file is deleted. A second call for the same file does nothing.</summary>
    public void WatchWrites(string file) => Check(Libc.inotify_add_watch(Descriptor, file, Modified), file);

    public void WatchRenames(string directory) => Check(Libc.inotify_add_watch(Descriptor, directory, MovedTo), directory);

    /// <summary>Returns whether there was a change since the last call.</summary>
    public unsafe bool Forget()
    {
        fixed (byte* events = _events)
        {
            return Libc.read(Descriptor, events, 4096) > 0;
        }
    }

    /// <summary>Ends as soon as there was a change since the last call.</summary>
    public async Task NextAsync(CancellationToken cancellation) =>
        _ = await (_waiting ??= new Socket(_handle)).ReceiveAsync(_events, cancellation);

    public void Dispose()
    {
        _waiting?.Dispose();
        _handle.Dispose();
    }

    private static int Check(int result, string what) => result >= 0
        ? result
        : throw new IOException($"the system refused a watch on {what}: {Marshal.GetLastPInvokeErrorMessage()}");
}
