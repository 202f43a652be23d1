using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace MySqlHa.Client;

/// <summary>The retry deadline and backoff of one operation.</summary>
internal sealed class Retries(TimeSpan limit, ILogger logger)
{
    private const double FirstPause = 20;
    private const double LongestPause = 1000;

    private readonly long _since = Stopwatch.GetTimestamp();
    private int _failed;

    /// <summary>Whether to retry after this error. Logs the error if so.</summary>
    public bool Allow(Exception error) => Failures.IsTransient(error) && Again(error);

    /// <summary>The same for an error that is known to be transient.</summary>
    public bool Again(Exception error)
    {
        if (Stopwatch.GetElapsedTime(_since) >= limit)
        {
            return false;
        }

        ClientLog.Repeated(logger, ++_failed, error.Message);
        return true;
    }

    /// <summary>Doubles with each attempt. Jitter keeps the clients of a lost leader from reconnecting all at once.</summary>
    public TimeSpan NextPause()
    {
        var longest = Math.Min(FirstPause * Math.Pow(2, Math.Min(_failed - 1, 10)), LongestPause);
#pragma warning disable CA5394 // nobody gains from guessing it
        return TimeSpan.FromMilliseconds(longest * (0.5 + (Random.Shared.NextDouble() / 2)));
#pragma warning restore CA5394
    }
}
