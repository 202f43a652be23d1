using MySqlHa.Failover;
using static MySqlHa.Failover.DiskSpace;

namespace MySqlHa.Core;

/// <summary>PrimaryTerms readings of the disk's free space into inputs of the core.</summary>
/// <param name="directory">The node's data, for messages.</param>
public sealed class DiskGauge(string directory)
{
    /// <summary>InnoDB extends a file by this much at a time. A disk that is nearly full and stays so costs no statement.</summary>
    private const long LeastFall = 4 * MiB;

    /// <summary>One large file of another program must not look like a disk that is about to be full.</summary>
    private const long LargestStep = 64 * MiB;

    /// <summary>Even a disk that takes so many bytes a second is read several times before it is full.</summary>
    private const double FastestFill = 4096.0 * MiB;

    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(1);

    private long? _lastFree;
    private long _mostFree; // since the last DiskFills
    private bool _isFull;
    private long _leastFree = long.MaxValue;
    private RoomNoted _reported = new(DiskRoom.Enough, "");

    /// <summary>The time until the next reading.</summary>
    public TimeSpan Interval => _lastFree is { } free
        ? TimeSpan.FromSeconds(Math.Clamp(free / FastestFill, Shortest.TotalSeconds, Longest.TotalSeconds))
        : Shortest;

    public static string FullSentence(string directory, long free) => $"the disk of {directory} is full ({free / MiB} MiB free)";

    /// <summary>Returns each change of a state, and each change by a hundredth of the disk.</summary>
    public IReadOnlyList<CoreInput> Read(DiskSpace disk)
    {
        CoreInput?[] changes = [Fills(disk.Free), FullChanged(disk.Free), RoomChanged(disk)];
        return [.. changes.OfType<CoreInput>()];
    }

    /// <summary>The agent itself has taken room, which says nothing about clients.</summary>
    public void ForgetLastReading()
    {
        _lastFree = null;
        _mostFree = 0;
    }

    private DiskFills? Fills(long free)
    {
        var step = Math.Clamp((_lastFree ?? free) - free, 0, LargestStep);
        _lastFree = free;
        _mostFree = Math.Max(_mostFree, free);
        var isSoonFull = free - (step * 2) < Enough;
        var falls = _mostFree - free >= LeastFall;
        var becomesFull = !_isFull && free < MinFree;
        if (!becomesFull && !(isSoonFull && falls))
        {
            return null;
        }

        _mostFree = free;
        return DiskFills.Instance;
    }

    private DiskNoted? FullChanged(long free)
    {
        _leastFree = Math.Min(_leastFree, free);
        var isFull = free < (_isFull ? Enough : MinFree);
        if (isFull == _isFull)
        {
            return null;
        }

        var noted = new DiskNoted(isFull ? FullSentence(directory, free) : "", RanOut: _leastFree < MiB);
        _isFull = isFull;
        _leastFree = isFull ? _leastFree : long.MaxValue;
        return noted;
    }

    private RoomNoted? RoomChanged(DiskSpace disk)
    {
        var room = disk.Room(_reported.Room);
        if (room != _reported.Room)
        {
            var shortage = $"the disk of {directory} has {disk.Free / MiB} of {disk.Size / MiB} MiB free";
            _reported = new RoomNoted(room, room == DiskRoom.Enough ? "" : shortage, disk);
            return _reported;
        }

        var isSimilar = _reported.Disk is { } before && before.Size == disk.Size && Math.Abs(before.Free - disk.Free) < disk.Size / 100;
        if (isSimilar)
        {
            return null;
        }

        _reported = _reported with { Disk = disk };
        return _reported;
    }
}
