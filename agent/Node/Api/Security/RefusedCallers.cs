using Microsoft.Extensions.Logging;

namespace MySqlHa.Api;

/// <summary>
/// Counts refused requests, and logs each pair of remote address and reason once in ten minutes. It remembers at most 256 pairs, and only
/// counts any others, so that somebody who guesses tokens fills neither the memory nor the log. Thread-safe.
/// </summary>
internal sealed class RefusedCallers(ILogger logger, TimeProvider time)
{
    internal const int Most = 256;
    private static readonly TimeSpan Quiet = TimeSpan.FromMinutes(10);
    private readonly Lock _gate = new();
    private readonly Dictionary<(string From, string Code), long> _loggedAt = [];
    private long _count;

    public long Count => Interlocked.Read(ref _count);

    private bool IsFull => _loggedAt.Count >= Most;

    public void Note(string from, string code, string why)
    {
        var count = Interlocked.Increment(ref _count);
        if (ShouldLog(from, code))
        {
            ApiLog.Refused(logger, from, why, count);
        }
    }

    private bool ShouldLog(string from, string code)
    {
        lock (_gate)
        {
            var now = time.GetTimestamp();
            var isKnown = _loggedAt.TryGetValue((from, code), out var loggedAt);
            if (isKnown && IsRecent(loggedAt, now))
            {
                return false;
            }

            if (!isKnown && IsFull)
            {
                ForgetOld(now);
                if (IsFull)
                {
                    return false;
                }
            }

            _loggedAt[(from, code)] = now;
            return true;
        }
    }

    private bool IsRecent(long loggedAt, long now) => time.GetElapsedTime(loggedAt, now) < Quiet;

    private void ForgetOld(long now)
    {
        var old = _loggedAt.Where(pair => !IsRecent(pair.Value, now)).ToList();
        foreach (var pair in old)
        {
            _ = _loggedAt.Remove(pair.Key);
        }
    }
}
