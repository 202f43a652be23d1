using System.Diagnostics;

namespace MySqlHa.Backups;

/// <summary>Limits the rate of a transfer.</summary>
/// <param name="bytesPerSecond">Null: no limit.</param>
internal sealed class Pace(long? bytesPerSecond)
{
    private readonly long _begun = Stopwatch.GetTimestamp();
    private long _passed;

    /// <summary>The limit in MiB per second for data that is read twice.</summary>
    /// <param name="rate">The usual limit; 0: none.</param>
    /// <param name="longest">The limit is raised if the work would take longer than this; null: never.</param>
    /// <param name="bytes">The size of the data.</param>
    public static int RateFor(int rate, TimeSpan? longest, long bytes) =>
        rate > 0 && longest is { } time ? Math.Max(rate, (int)Math.Ceiling(2 * (bytes >> 20) / time.TotalSeconds)) : rate;

    /// <param name="mebibytesPerSecond">0: no limit.</param>
    public static Pace Of(int mebibytesPerSecond) => new(mebibytesPerSecond > 0 ? (long)mebibytesPerSecond << 20 : null);

    /// <summary>Waits until the limit allows these bytes, after those of earlier calls.</summary>
    public async Task PassAsync(long bytes, CancellationToken cancellation)
    {
        var before = Interlocked.Add(ref _passed, bytes) - bytes;
        if (bytesPerSecond is { } rate
            && TimeSpan.FromSeconds((double)before / rate) - Stopwatch.GetElapsedTime(_begun) is { Ticks: > 0 } pause)
        {
            await Task.Delay(pause, cancellation);
        }
    }
}
