namespace MySqlHa.Verification;

/// <summary>
/// Keeps work to a share of the time. A second of work can be saved up, so small data is checked sooner. Background checks rest after each
/// step even then, because a burst of them delays clients' commits.
/// </summary>
internal sealed class CheckPace(double share, TimeProvider clock)
{
    /// <summary>The share of a check that somebody waits for.</summary>
    public const double Urgent = 0.5;

    /// <summary>The share with which a background check spends what it has saved.</summary>
    private const double Peak = 0.05;

    private static readonly TimeSpan MostSaved = TimeSpan.FromSeconds(1);

    private TimeSpan _saved = MostSaved;
    private long _counted = clock.GetTimestamp();

    /// <summary>How long to rest after this work.</summary>
    /// <param name="needed">A higher share that applies for now.</param>
    public TimeSpan After(TimeSpan work, double needed = 0)
    {
        var present = Math.Max(share, needed);
        var earned = _saved + (clock.GetElapsedTime(_counted) * present);
        _saved = (earned < MostSaved ? earned : MostSaved) - work;
        _counted = clock.GetTimestamp();
        var owed = -_saved / present;
        var least = present < Urgent ? (work / Math.Max(present, Peak)) - work : TimeSpan.Zero;
        return owed > least ? owed : least;
    }
}
