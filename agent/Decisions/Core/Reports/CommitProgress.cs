using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>Tells from a leader's reports for how long commits have waited while none has completed, whatever the cause.</summary>
internal sealed class CommitProgress
{
    private (long Epoch, long Committed)? _waitsAt;
    private Instant _since;
    private Instant _last;

    public TimeSpan StalledFor(long epoch) => _waitsAt?.Epoch == epoch ? _last - _since : TimeSpan.Zero;

    public void Observe(Instant now, MemberReport leader)
    {
        var before = _waitsAt;
        _waitsAt = leader.Status is { WaitingSessions: > 0 } status ? (leader.RoleEpoch, status.Executed.Count) : null;
        _last = now;
        if (_waitsAt != before)
        {
            _since = now;
        }
    }
}
