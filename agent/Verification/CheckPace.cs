namespace MySqlHa.Verification;

/// <summary>Keeps work to a share of the time. A second of work can be saved up, so small data is checked without a pause.</summary>
internal sealed class CheckPace(double share, TimeProvider clock)
{
    /// <summary>The share of a check that somebody waits for.</summary>
    public const double Urgent = 0.5;

    private static readonly TimeSpan MostSaved = TimeSpan.FromSeconds(1);

    private TimeSpan _saved = MostSaved;
    private long _counted = clock.GetTimestamp();

    /// <summary>How long to rest after this work.</summary>
    public TimeSpan After(TimeSpan work)
    {
        var earned = _saved + (clock.GetElapsedTime(_counted) * share);
        _saved = (earned < MostSaved ? earned : MostSaved) - work;
        _counted = clock.GetTimestamp();
        return _saved < TimeSpan.Zero ? -_saved / share : TimeSpan.Zero;
    }
}
