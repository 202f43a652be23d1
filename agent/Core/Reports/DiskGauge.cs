using MySqlHa.Failover;
using static MySqlHa.Failover.DiskSpace;

namespace MySqlHa.Core;

/// <summary>Turns readings of the disk's free space into inputs of the core.</summary>
/// <param name="directory">The node's data, for messages.</param>
public sealed class DiskGauge(string directory)
{
    private bool _isFull;
    private long _leastFree = long.MaxValue;
    private RoomNoted _reported = new(DiskRoom.Enough, "");

    /// <summary>The time until the next reading.</summary>
    public TimeSpan Interval { get; } = TimeSpan.FromSeconds(1);

    public static string FullSentence(string directory, long free) => $"the disk of {directory} is full ({free / MiB} MiB free)";

    /// <summary>Returns each change of a state, and each change by a hundredth of the disk.</summary>
    public IReadOnlyList<CoreInput> Read(DiskSpace disk)
    {
        CoreInput?[] changes = [FullChanged(disk.Free), RoomChanged(disk)];
        return [.. changes.OfType<CoreInput>()];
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
