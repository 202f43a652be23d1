using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>Tracks commits that a leader has written and not completed, and for how long the same ones have been among them.</summary>
internal sealed class StalledCommits(TimeSpan timeout)
{
    private GtidSet _now = GtidSet.Empty;
    private GtidSet _same = GtidSet.Empty;
    private Instant _since;
    private GtidSet? _waitedAfter;

    /// <inheritdoc cref="MysqldView.CommitsStandStill"/>
    public bool StandStill { get; private set; }

    /// <summary>All unfinished commits, if some of them have been unfinished for too long; otherwise nothing.</summary>
    public GtidSet TooLong(Instant now) => !_same.IsEmpty && now - _since >= timeout ? _now : GtidSet.Empty;

    /// <param name="status">Null: mysqld has ended.</param>
    public void Observe(Instant now, MysqldStatus? status)
    {
        var waiting = status is { WaitingSessions: > 0 } ? status : null;
        StandStill = waiting is not null && waiting.Executed.Equals(_waitedAfter);
        _waitedAfter = waiting?.Executed;
        var underWay = waiting?.UnderWay ?? GtidSet.Empty;
        _now = underWay;
        _same = _same.Minus(_same.Minus(underWay));
        if (_same.IsEmpty)
        {
            _same = underWay;
            _since = now;
        }
    }
}
