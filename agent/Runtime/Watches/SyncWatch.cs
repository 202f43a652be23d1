using System.Diagnostics;
using Microsoft.Extensions.Logging;
using MySqlHa.Core;

namespace MySqlHa.Runtime;

/// <summary>
/// Measures how long a sync of the data's disk takes, with a small file of its own, so that idle nodes can be compared too.
/// </summary>
internal static class SyncWatch
{
    /// <summary>The median of so many syncs is reported, so a short stall does not count.</summary>
    private const int Samples = 11;

    private static readonly TimeSpan Every = TimeSpan.FromSeconds(2);

    /// <summary>Reports each change, until cancelled.</summary>
    public static Task WatchAsync(string path, Action<SyncMeasured> report, ILogger logger, CancellationToken cancellation)
    {
        var (times, reported) = (new Queue<int>(), 0);
        return Task.Run(
            () => Watching.UntilCancelledAsync("the speed of the disk", Every, Measure, logger, cancellation), CancellationToken.None);

        void Measure()
        {
            using var file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write);
            var begun = Stopwatch.GetTimestamp();
            RandomAccess.Write(file, BitConverter.GetBytes(begun), 0);
            RandomAccess.FlushToDisk(file);
            times.Enqueue((int)Math.Ceiling(Stopwatch.GetElapsedTime(begun).TotalMilliseconds));
            if (times.Count == Samples)
            {
                if (times.Order().ElementAt(Samples / 2) is var median && median != reported)
                {
                    report(new SyncMeasured(reported = median));
                }

                _ = times.Dequeue();
            }
        }
    }
}
