namespace MySqlHa.Api;

/// <summary>
/// Limits the number of event streams. When the limit is reached, a new stream replaces the oldest one, if that is old enough. The server
/// cannot see whether a client really reads the data that its machine accepts, but a client that does reconnects by itself and continues
/// where it was.
/// </summary>
/// <param name="most">Above zero.</param>
/// <param name="atLeast">The age that a stream must have before another one may replace it.</param>
internal sealed class StreamSlots(int most, TimeSpan atLeast, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<(CancellationTokenSource End, long Since)> _longestFirst = new();

    /// <summary>False: all slots are taken, and no stream is old enough to be replaced.</summary>
    /// <param name="end">Cancelled when another stream takes the slot; must not be disposed of before <see cref="Leave"/>.</param>
    public bool Take(CancellationTokenSource end)
    {
        lock (_lock)
        {
            if (_longestFirst.Count >= most)
            {
                var (longest, since) = _longestFirst.First!.Value;
                if (time.GetElapsedTime(since) < atLeast)
                {
                    return false;
                }

                _longestFirst.RemoveFirst();
                // Async, so that the callbacks do not run inside of the lock.
                _ = longest.CancelAsync();
            }

            _ = _longestFirst.AddLast((end, time.GetTimestamp()));
            return true;
        }
    }

    public void Leave(CancellationTokenSource end)
    {
        lock (_lock)
        {
            for (var place = _longestFirst.First; place is not null; place = place.Next)
            {
                if (place.Value.End == end)
                {
                    _longestFirst.Remove(place);
                    return;
                }
            }
        }
    }
}
