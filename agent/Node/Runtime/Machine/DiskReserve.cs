using Microsoft.Extensions.Logging;
using static MySqlHa.Failover.DiskSpace;

namespace MySqlHa.Runtime;

/// <summary>
/// A file that only takes room. A server that died on a full disk leaves files that only its next start deletes, such as the half copy of
/// an ALTER. That start needs room, and so does the agent's own state.
/// </summary>
internal sealed class DiskReserve(string data, ILogger logger)
{
    /// <summary>Even a disk without a free byte no longer counts as full without it.</summary>
    private const long Size = Enough + MinFree;

    private readonly string _path = Path.Combine(data, "reserve");

    /// <summary>Creates the file if it is missing, and as much room again is left. Returns whether it did.</summary>
    public bool Keep(long free)
    {
        if (free < Size * 2 || new FileInfo(_path) is { Exists: true, Length: Size })
        {
            return false;
        }

        using var file = File.OpenHandle(_path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite, preallocationSize: Size);
        RandomAccess.SetLength(file, Size);
        return true;
    }

    public void UseIfFull()
    {
        if (DataDisk.Measure(data).Free < Enough && File.Exists(_path))
        {
            File.Delete(_path);
            NodeLog.ReserveUsed(logger, data);
        }
    }
}
