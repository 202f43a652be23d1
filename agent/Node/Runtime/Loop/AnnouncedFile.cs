using System.Globalization;
using System.Text;

namespace MySqlHa.Runtime;

/// <summary>
/// Stores the index of the Raft log up to which this node has logged applied entries, so that a restart does not log them again. It is not
/// synced: after a power loss some lines may appear twice.
/// </summary>
internal sealed class AnnouncedFile : IDisposable
{
    private readonly FileStream _file;
    private long _written;

    public AnnouncedFile(string path)
    {
        _file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Span<byte> bytes = stackalloc byte[32];
        var length = _file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        _ = long.TryParse(Encoding.ASCII.GetString(bytes[..length]), CultureInfo.InvariantCulture, out _written);
    }

    /// <summary>0: nothing was logged yet.</summary>
    public long Index => _written;

    public void Write(long index)
    {
        if (index > _written)
        {
            _file.Position = 0;
            _file.Write(Encoding.ASCII.GetBytes(index.ToString("D20", CultureInfo.InvariantCulture) + "\n"));
            _written = index;
        }
    }

    public void Dispose() => _file.Dispose();
}
