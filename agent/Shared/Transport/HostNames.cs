using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace MySqlHa.Transport;

/// <summary>
/// Finds the addresses of peers that are configured by name. The system's resolver is called in the background, so that no caller waits. It
/// is called again after a while, so that changed addresses are found. Senders try again anyway.
/// </summary>
internal sealed class HostNames(AddressFamily family, ILogger logger)
{
    /// <summary>The maximum number of names. They only come from this node's own configuration, so more of them are a mistake.</summary>
    private const int Most = 1024;

    private static readonly TimeSpan CacheTime = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, Entry> _entries = [];

    /// <summary>Returns null if the address is not known yet, or is not of the ring's address family.</summary>
    public IPAddress? Find(string host)
    {
        var entry = _entries.TryGetValue(host, out var known) ? known
            : _entries.Count < Most ? _entries.GetOrAdd(host, _ => new Entry())
            : null;
        if (entry is not null && Environment.TickCount64 >= Interlocked.Read(ref entry.AskAt))
        {
            Interlocked.Exchange(ref entry.AskAt, Environment.TickCount64 + (long)CacheTime.TotalMilliseconds);
            _ = Task.Run(() => ResolveAsync(host, entry));
        }

        return entry?.Address;
    }

    private async Task ResolveAsync(string host, Entry entry)
    {
        try
        {
            var found = await Dns.GetHostAddressesAsync(host, family);
            entry.Address = found.FirstOrDefault() ?? entry.Address;
            entry.FailureLogged &= found.Length == 0;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            if (!entry.FailureLogged)
            {
                entry.FailureLogged = true;
                RingLog.NameUnknown(logger, host, e.Message);
            }

            // Retry soon, because the resolver may not be ready when a machine starts.
            Interlocked.Exchange(ref entry.AskAt, Environment.TickCount64 + 1000);
        }
    }

    private sealed class Entry
    {
        public long AskAt;

        public volatile IPAddress? Address;

        public volatile bool FailureLogged;
    }
}
