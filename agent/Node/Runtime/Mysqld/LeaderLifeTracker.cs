using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Keeps the <see cref="LeaderLife"/> of this node's mysqld for session proxies. Thread-safe, and it never blocks.</summary>
internal sealed class LeaderLifeTracker
{
    private readonly Lock _lock = new();
    private long _epoch;
    private Instant _worksUntil;
    private bool _isDiskFull;

    public LeaderEnd End { get; private set; }

    /// <summary>Null: no mysqld has led since this agent started.</summary>
    public LeaderLife? At(Instant now)
    {
        lock (_lock)
        {
            var workedAgo = now - Instant.Earlier(now, _worksUntil);
            return _epoch == 0 ? null : new LeaderLife(_epoch, workedAgo, End);
        }
    }

    /// <summary>Call it after each step of the core.</summary>
    public void Follow(MysqldWork work)
    {
        lock (_lock)
        {
            // The core learns of a death later. A server that has stepped down leads again if the switchover is dropped.
            var hasDied = work.Epoch == _epoch && End is not (LeaderEnd.Unknown or LeaderEnd.SteppedDown);
            if (hasDied || work.Role is not (MysqldRole.Leading or MysqldRole.Demoted))
            {
                return;
            }

            _epoch = work.Epoch;
            _worksUntil = work.WorksUntil;
            _isDiskFull = work.IsDiskFull;
            End = work.Role == MysqldRole.Demoted ? LeaderEnd.SteppedDown : LeaderEnd.Unknown;
        }
    }

    /// <summary>Only the first end of a leader counts.</summary>
    public void Ends(LeaderEnd end, Instant now)
    {
        lock (_lock)
        {
            if (End == LeaderEnd.Unknown)
            {
                End = _isDiskFull ? LeaderEnd.DiskFull : end;
                _worksUntil = Instant.Earlier(now, _worksUntil);
            }
        }
    }
}
