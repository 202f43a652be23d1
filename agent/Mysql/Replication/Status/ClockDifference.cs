namespace MySqlHa.Replication;

/// <summary>
/// By how much the clock of this follower's host is ahead of its leader's. The age of a transaction is measured with both clocks, and would
/// contain their difference.
/// </summary>
/// <remarks>
/// The apparent delay of a transaction is this difference plus the real transfer time, so any smaller delay lowers the estimate at once.
/// After a reconnect or a clone, transactions arrive late, each a little less than the one before. So the estimate rises only if the
/// fastest transactions of two successive seconds had the same delay.
/// </remarks>
internal sealed class ClockDifference
{
    private const long SameTime = 50_000;
    private readonly Lock _gate = new();
    private string _source = "";
    private long _second;
    private long _least;
    private long? _before;
    private long _difference;

    /// <summary>
    /// Returns the difference in microseconds, after a transaction was received. The same one may be passed several times.
    /// </summary>
    /// <param name="source">The leader's server_uuid.</param>
    /// <param name="second">When it arrived, by this host's clock.</param>
    /// <param name="delay">Microseconds from its commit, by the leader's clock, to its arrival, by this host's.</param>
    public long Observe(string source, long second, long delay)
    {
        lock (_gate)
        {
            if (source != _source)
            {
                _source = source;
                _difference = 0;
                BeginSecond(second, delay, before: null);
            }
            else if (second != _second)
            {
                if (_before is { } before && Math.Abs(before - _least) <= SameTime)
                {
                    _difference = Math.Min(before, _least);
                }

                BeginSecond(second, delay, before: _least);
            }

            _least = Math.Min(_least, delay);
            _difference = Math.Min(_difference, delay);
            return _difference;
        }
    }

    /// <param name="before">The least delay of the second before.</param>
    private void BeginSecond(long second, long delay, long? before)
    {
        _before = before;
        _second = second;
        _least = delay;
    }
}
