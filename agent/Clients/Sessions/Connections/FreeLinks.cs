using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// Server connections whose clients have just left. While equal clients log in often, as in PHP, the next one takes such a connection and
/// authenticates on it. That saves a TLS handshake, which is most of a login's cost. Thread-safe.
/// </summary>
internal sealed class FreeLinks
{
    /// <summary>From this many equal logins in this heartbeat and the last.</summary>
    public const int Often = 10;

    /// <summary>With <see cref="KeepTime"/>, it limits how many of the server's connections are taken without a client.</summary>
    private const int Most = 8;

    /// <summary>At <see cref="Often"/> logins in two heartbeats, the next one comes after this time on average.</summary>
    private static readonly TimeSpan KeepTime = TimeSpan.FromSeconds(0.2);

    private readonly Lock _lock = new();
    private readonly List<Free> _free = [];
    private Dictionary<string, int> _logins = [];
    private Dictionary<string, int> _loginsBefore = [];

    public void Beat()
    {
        lock (_lock)
        {
            _loginsBefore = _logins;
            _logins = [];
        }
    }

    /// <summary>Counts a login. Null: it needs a new connection.</summary>
    /// <param name="kind">Equal for logins with the same leader, name, password and capabilities.</param>
    public BackendConnection? Take(string kind)
    {
        lock (_lock)
        {
            _logins[kind] = _logins.GetValueOrDefault(kind) + 1;
            var found = _free.FindLast(free => free.Kind == kind);
            if (found is null)
            {
                return null;
            }

            _ = _free.Remove(found);
            return found.Link;
        }
    }

    public bool Wants(string kind)
    {
        lock (_lock)
        {
            var logins = _loginsBefore.GetValueOrDefault(kind) + _logins.GetValueOrDefault(kind);
            return _free.Count < Most && logins >= Often;
        }
    }

    /// <summary>Closes the connection unless a login takes it soon.</summary>
    public async Task KeepAsync(string kind, BackendConnection link)
    {
        link.Wire.Wakeup = new Wakeup();
        var free = new Free(kind, link);
        lock (_lock)
        {
            _free.Add(free);
        }

        await Task.Delay(KeepTime);
        lock (_lock)
        {
            var wasStillFree = _free.Remove(free);
            if (!wasStillFree)
            {
                return;
            }
        }

        await link.QuitAsync().WaitAsync(SessionProxy.Heartbeat).WithoutThrowing();
        link.Dispose();
    }

    /// <summary>Not a record, because each time that a connection is free has its own end.</summary>
    private sealed class Free(string kind, BackendConnection link)
    {
        public string Kind => kind;

        public BackendConnection Link => link;
    }
}
