using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>Tracks commits that a leader has written and not completed, and for how long the same ones have been among them.</summary>
internal sealed class StalledCommits(TimeSpan timeout)
{
    private GtidSet _now = GtidSet.Empty;
    private GtidSet _same = GtidSet.Empty;
    private Instant _since;

    /// <summary>All unfinished commits, if some of them have been unfinished for too long; otherwise nothing.</summary>
    public GtidSet TooLong(Instant now) => !_same.IsEmpty && now - _since >= timeout ? _now : GtidSet.Empty;

    public void Observe(Instant now, GtidSet underWay)
    {
        _now = underWay;
        _same = _same.Minus(_same.Minus(underWay));
        if (_same.IsEmpty)
        {
            _same = underWay;
            _since = now;
        }
    }
}
