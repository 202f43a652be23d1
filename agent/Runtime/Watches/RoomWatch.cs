using Microsoft.Extensions.Logging;
using MySqlHa.Core;
using MySqlHa.Failover;

namespace MySqlHa.Runtime;

/// <summary>Watches the disk with the data long before it is full, so that old logs can be purged in time.</summary>
internal static class RoomWatch
{
    private const long MiB = 1 << 20;

    /// <summary>
    /// With less free space than a tenth of the disk, within these bounds, room is low; with less than half of that it is scarce.
    /// </summary>
    private const long MinLow = 128 * MiB;
    private const long MaxLow = 16 * 1024 * MiB;
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(5);

    /// <summary>Reports each change of the state, and each change by a hundredth of the disk, until cancelled.</summary>
    public static Task WatchAsync(
        string data, Func<string, (long Free, long Size)> read, Action<RoomNoted> report, ILogger logger, CancellationToken cancellation)
    {
        var (room, sentence, reported) = (DiskRoom.Enough, "", default(DiskSpace));
        return Watching.UntilCancelledAsync($"the free space on the disk of {data}", Every, Measure, logger, cancellation);

        void Measure()
        {
            var (free, size) = read(data);
            var now = RoomOf(free, size, room);
            if (now != room)
            {
                sentence = now == DiskRoom.Enough ? "" : $"the disk of {data} has {free / MiB} of {size / MiB} MiB free";
            }

            if (now != room || reported is null || reported.Size != size || Math.Abs(reported.Free - free) >= size / 100)
            {
                (room, reported) = (now, new DiskSpace(free, size));
                report(new RoomNoted(now, sentence, reported));
            }
        }
    }

    public static (long Free, long Size) Measure(string data)
    {
        var disk = new DriveInfo(data);
        return (disk.AvailableFreeSpace, disk.TotalSize);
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
}
