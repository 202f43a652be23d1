using System.Collections.Concurrent;
using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>See <see cref="SessionProxyView"/>. Thread-safe.</summary>
internal sealed class SessionCounters
{
    private readonly ConcurrentDictionary<string, long> _closed = new();
    private readonly ConcurrentDictionary<string, long> _interrupted = new();
    private long _moved;

    public void Moved(int count) => Interlocked.Add(ref _moved, count);

    public void Closed(string reason) => _closed.AddOrUpdate(reason, 1, (_, known) => known + 1);

    public void Interrupted(string outcome, int count = 1) =>
        _interrupted.AddOrUpdate(outcome, count, (_, known) => known + count);

    public SessionProxyView View(string name, int port, long clients, long pinned) => new(
        name,
        port,
        clients,
        pinned,
        Interlocked.Read(ref _moved),
        _closed.ToArray().ToImmutableSortedDictionary(),
        _interrupted.ToArray().ToImmutableSortedDictionary());
}
