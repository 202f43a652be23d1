using Microsoft.Extensions.Logging;
using MySqlHa.Core;
using MySqlHa.Failover;

namespace MySqlHa.Runtime;

/// <summary>
/// Watches the free space of the disk with the node's data. On a full disk mysqld blocks in the middle of a commit, and its clients wait.
/// So the agent has to notice it early, and not only when a write of its own fails, which may be hours later.
/// Low room is reported long before that, so that old logs can be purged in time.
/// </summary>
internal sealed class DiskWatch(string directory, Func<string, DiskSpace> measure, Action<CoreInput> report)
{
    private const long MiB = 1 << 20;

    /// <summary>With less than this, the disk counts as full.</summary>
    private const long MinFree = 32 * MiB;

    /// <summary>
    /// Once full, the disk counts as full until it has this much free space, so that the leader does not change again with each purged log.
    /// </summary>
    private const long Enough = 64 * MiB;

    // Room is low below a tenth of the disk, within these bounds, and scarce below half of that.
    private const long MinLow = 128 * MiB;
    private const long MaxLow = 16 * 1024 * MiB;
    private const int ReadingsPerRoomCheck = 5;

    private const int NoSpace = 28;
    private const int QuotaExceeded = 122;
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    private long _readings;
    private bool _isFull;
    private long _leastFree = long.MaxValue;
    private RoomNoted _reported = new(DiskRoom.Enough, "");

    /// <summary>Throws <see cref="IOException"/> if there is too little space to start a mysqld.</summary>
    public static void RequireRoom(string data)
    {
        var free = Measure(data).Free;
        if (free < MinFree)
        {
            throw new IOException($"{Sentence(data, free)}; a start needs {MinFree / MiB} MiB");
        }
    }

    /// <summary>Whether a write failed because the disk is full.</summary>
    public static bool IsFull(Exception failure)
    {
        for (var e = failure; e is not null; e = e.InnerException)
        {
            if (e is IOException && (e.HResult & 0xffff) is NoSpace or QuotaExceeded)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns when there is room again.</summary>
    public static async Task WaitForSpaceAsync(string data, CancellationToken cancellation)
    {
        do
        {
            await Task.Delay(Every, cancellation);
        }
        while (Measure(data).Free < Enough);
    }

    /// <summary>Measures the disk with this folder.</summary>
    public static DiskSpace Measure(string data)
    {
        var disk = new DriveInfo(data);
        return new DiskSpace(disk.AvailableFreeSpace, disk.TotalSize);
    }

    /// <summary>After a shortage the disk needs a quarter more than the limit, so that the state does not change with each log.</summary>
    public static DiskRoom RoomOf(long free, long size, DiskRoom before)
    {
        var low = Math.Clamp(size / 10, MinLow, MaxLow);
        long Needed(DiskRoom room, long least) => before >= room ? least / 4 * 5 : least;
        return free < Needed(DiskRoom.Scarce, low / 2) ? DiskRoom.Scarce
            : free < Needed(DiskRoom.Low, low) ? DiskRoom.Low
            : DiskRoom.Enough;
    }

    /// <summary>Reports each change of a state, and each change by a hundredth of the disk, until cancelled.</summary>
    public Task RunAsync(ILogger logger, CancellationToken cancellation) =>
        Watching.UntilCancelledAsync($"the free space on the disk of {directory}", Every, Check, logger, cancellation);

    private void Check()
    {
        var disk = measure(directory);
        CheckFull(disk.Free);
        if (_readings % ReadingsPerRoomCheck == 0)
        {
            CheckRoom(disk);
        }

        _readings++;
    }

    private void CheckFull(long free)
    {
        _leastFree = Math.Min(_leastFree, free);
        var isFull = free < (_isFull ? Enough : MinFree);
        if (isFull == _isFull)
        {
            return;
        }

        _isFull = isFull;
        report(new DiskNoted(isFull ? Sentence(directory, free) : "", RanOut: _leastFree < MiB));
        if (!isFull)
        {
            _leastFree = long.MaxValue;
        }
    }

    private void CheckRoom(DiskSpace disk)
    {
        var room = RoomOf(disk.Free, disk.Size, _reported.Room);
        var spaceChanged = _reported.Disk is not { } before
            || before.Size != disk.Size
            || Math.Abs(before.Free - disk.Free) >= disk.Size / 100;
        if (room != _reported.Room)
        {
            var shortage = $"the disk of {directory} has {disk.Free / MiB} of {disk.Size / MiB} MiB free";
            _reported = new RoomNoted(room, room == DiskRoom.Enough ? "" : shortage, disk);
            report(_reported);
        }
        else if (spaceChanged)
        {
            _reported = _reported with { Disk = disk };
            report(_reported);
        }
    }

    private static string Sentence(string data, long free) => $"the disk of {data} is full ({free / MiB} MiB free)";
}
