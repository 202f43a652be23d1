using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>Keeps a transfer to a <see cref="CopyRate"/>. Time that it has lost is not made up for by a burst. Thread-safe.</summary>
internal sealed class Pace(CopyRate rate, Func<bool> clientsSuffer, TimeProvider clock)
{
    private const double MiB = 1 << 20;

    /// <summary>The signs of <see cref="ClientStrain"/> are measured this often.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly long _begun = clock.GetTimestamp();
    private readonly Lock _gate = new();
    private int _limit = rate.Most;
    private TimeSpan _adjustedAt;
    private long _sinceAdjusted;
    private TimeSpan _freeAt;

    /// <summary>The limit in MiB per second for data that is read twice.</summary>
    /// <param name="rate">The usual limit; 0: none.</param>
    /// <param name="longest">The limit is raised if the work would take longer than this; null: never.</param>
    /// <param name="bytes">The size of the data.</param>
    public static int RateFor(int rate, TimeSpan? longest, long bytes)
    {
        if (rate <= 0 || longest is not { } time)
        {
            return rate;
        }

        var needed = (int)Math.Ceiling(2 * (bytes >> 20) / time.TotalSeconds);
        return Math.Max(rate, needed);
    }

    /// <param name="mebibytesPerSecond">0: no limit.</param>
    /// <param name="strain">Null: there are no clients.</param>
    public static Pace Of(int mebibytesPerSecond, ClientStrain? strain = null) =>
        new(new CopyRate(mebibytesPerSecond), () => strain?.IsSeen() == true, TimeProvider.System);

    /// <summary>For a transfer that MySQL limits: see <see cref="CopyRate.Next"/>.</summary>
    public int NextLimit(int limit, int speed) => rate.Next(clientsSuffer(), limit, speed);

    /// <summary>Waits until the limit allows these bytes, after those of earlier calls.</summary>
    public Task PassAsync(long bytes, CancellationToken cancellation) =>
        Task.Delay(Reserve(bytes), clock, cancellation);

    /// <summary>Returns how long these bytes have to wait.</summary>
    internal TimeSpan Reserve(long bytes)
    {
        lock (_gate)
        {
            var now = clock.GetElapsedTime(_begun);
            if (now - _adjustedAt >= Interval)
            {
                var speed = _sinceAdjusted / MiB / (now - _adjustedAt).TotalSeconds;
                _limit = NextLimit(_limit, (int)Math.Ceiling(speed));
                _adjustedAt = now;
                _sinceAdjusted = 0;
            }

            _sinceAdjusted += bytes;
            var start = _freeAt > now ? _freeAt : now;
            var isLimited = _limit != CopyRate.Unlimited;
            _freeAt = isLimited ? start + TimeSpan.FromSeconds(bytes / MiB / _limit) : start;
            return start - now;
        }
    }
}
