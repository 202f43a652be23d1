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
    public TimeSpan After(TimeSpan work)
    {
        var earned = _saved + (clock.GetElapsedTime(_counted) * share);
        _saved = (earned < MostSaved ? earned : MostSaved) - work;
        _counted = clock.GetTimestamp();
        var owed = -_saved / share;
        var least = share < Urgent ? (work / Math.Max(share, Peak)) - work : TimeSpan.Zero;
        return owed > least ? owed : least;
    }
}
