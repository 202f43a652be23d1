using System.Collections.Concurrent;
using System.Globalization;
using System.Text;

namespace MySqlHa.Linux;

/// <summary>
/// Paths to a Unix socket in a folder of any length. The kernel limits the path to about a hundred bytes. If it is longer, this process
/// uses a handle on the folder, and the server a path relative to its data directory.
/// </summary>
public static class SocketPath
{
    private const int Longest = 106;
    private static readonly ConcurrentDictionary<string, int> Handles = new();

    /// <summary>The path by which this process reaches the socket.</summary>
    public static string ForUs(string folder, string name)
    {
        var path = Path.Combine(folder, name);
        if (Fits(path) || !Directory.Exists(folder))
        {
            return path;
        }

        var handle = Handles.AddOrUpdate(folder, Open, (_, known) => IsGone(known) ? Open(folder) : known);
        return handle < 0 ? path : $"{OfHandle(handle)}/{name}";
    }

    /// <summary>The path for a server whose working directory is <paramref name="data"/>; null: none is short enough.</summary>
    public static string? ForServer(string folder, string name, string data)
    {
        var path = Path.Combine(folder, name);
        if (Fits(path))
        {
            return path;
        }

        // ".." resolves elsewhere if the data directory is a symbolic link.
        var relative = Path.Combine(Path.GetRelativePath(data, folder), name);
        var below = folder.StartsWith(Path.GetDirectoryName(data) + "/", StringComparison.Ordinal);
        return below && new DirectoryInfo(data).LinkTarget is null && Fits(relative) ? relative : null;
    }

    private static bool Fits(string path) => Encoding.UTF8.GetByteCount(path) <= Longest;

    private static int Open(string folder) => Libc.open(folder, Libc.HandleOnly | Libc.CloseOnExec);

    private static string OfHandle(int handle) => string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{handle}");

    /// <summary>The folder was removed, and perhaps recreated.</summary>
    private static bool IsGone(int handle)
    {
        var gone = handle < 0 || new FileInfo(OfHandle(handle)).LinkTarget is not { } target
            || target.EndsWith(" (deleted)", StringComparison.Ordinal);
        if (gone && handle >= 0)
        {
            LinuxProcess.Close(handle);
        }

        return gone;
    }
}
