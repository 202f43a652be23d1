using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>Counts failures of mysqld that follow each other closely, and delays its next start more with each.</summary>
internal sealed class StartBackoff
{
    /// <summary>A mysqld that ends later after its start is started again at once, and its earlier failures are forgotten.</summary>
    private static readonly TimeSpan CrashLoopWindow = TimeSpan.FromSeconds(30);

    /// <summary>The longest delay. It trades futile starts for the time that mysqld stays down after the cause is gone.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);

    public int Failures { get; private set; }

    public Instant StartedAt { get; set; } = Instant.Zero;

    /// <summary>The last start with this data failed.</summary>
    public bool CannotStart { get; set; }

    public Instant Until { get; private set; } = Instant.Zero;

    public void Exited(Instant now) => Failed(now, atMost: now - StartedAt < CrashLoopWindow ? int.MaxValue : 0);

    public void Failed(Instant now, int atMost = int.MaxValue)
    {
        Failures = Math.Min(Failures + 1, atMost);
        var wait = Failures <= 1 ? TimeSpan.Zero : TimeSpan.FromSeconds(0.25 * Math.Pow(2, Math.Min(Failures, 10)));
        Until = now + (wait < Longest ? wait : Longest);
    }

    /// <summary>mysqld is restarted on purpose, or gets new data, so earlier failures no longer count.</summary>
    public void Reset()
    {
        Failures = 0;
        StartedAt = Instant.Zero;
        CannotStart = false;
        Until = Instant.Zero;
    }
}
