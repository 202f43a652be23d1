using System.Collections.Concurrent;
using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>Values that logins in quick succession share. Thread-safe.</summary>
internal sealed class ShortCache<TKey, TValue>(TimeSpan lifetime)
    where TKey : notnull
    where TValue : class
{
    private readonly ConcurrentDictionary<TKey, (TValue Value, Instant At)> _values = new();

    public TValue? Find(TKey key)
    {
        var isRecent = _values.TryGetValue(key, out var kept) && Clock.Now - kept.At < lifetime;
        return isRecent ? kept.Value : null;
    }

    public void Keep(TKey key, TValue value) => _values[key] = (value, Clock.Now);

    public void RemoveExpired()
    {
        foreach (var expired in _values.Where(kept => Clock.Now - kept.Value.At >= lifetime))
        {
            _ = _values.TryRemove(expired);
        }
    }
}
