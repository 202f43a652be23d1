using MySqlHa.Model;

namespace MySqlHa.Forwarding;

/// <summary>The shared state of a proxy's threads. Each thread has its own clients; the limits are for all together.</summary>
internal sealed class ProxyCrew(ProxyOptions options, ProxyCounters counters)
{
    private readonly Lock _gate = new();
    private readonly ProxyLoop?[] _loops = new ProxyLoop?[options.Threads];
    private ClientRoutes _routes = ClientRoutes.None;
    private int _waiting;
    private int _asked;
    private bool _stopping;

    public ProxyOptions Options => options;

    public ProxyCounters Counters => counters;

    public ServerLoads Loads { get; } = new();

    /// <summary>The number of clients of each thread.</summary>
    public IReadOnlyList<int> Clients
    {
        get
        {
            lock (_gate)
            {
                return [.. _loops.Select(loop => loop?.Clients ?? 0)];
            }
        }
    }

    /// <summary>Sets the routes for all threads. Returns at once; the threads apply them.</summary>
    public void Follow(ClientRoutes routes)
    {
        lock (_gate)
        {
            if (routes.Successor != _routes.Successor)
            {
                Volatile.Write(ref _asked, 0);
            }

            _routes = routes;
            foreach (var loop in _loops)
            {
                loop?.Follow(routes);
            }
        }
    }

    /// <summary>Registers a thread's loop, which gets the present routes. False: the proxy is stopping.</summary>
    public bool Begin(int number, ProxyLoop loop)
    {
        lock (_gate)
        {
            if (_stopping)
            {
                return false;
            }

            _loops[number] = loop;
            loop.Follow(_routes);
            return true;
        }
    }

    /// <summary>A thread's loop has ended.</summary>
    public void End(int number)
    {
        lock (_gate)
        {
            _loops[number] = null;
        }
    }

    public void Stop()
    {
        lock (_gate)
        {
            _stopping = true;
            foreach (var loop in _loops)
            {
                loop?.Stop();
            }
        }
    }

    /// <summary>Gives the client to a thread with fewer clients. False: this thread keeps it.</summary>
    public bool TakenByAnother(ProxyLoop accepting, ClientPort port, int client)
    {
        if (_loops.Length == 1)
        {
            return false;
        }

        lock (_gate)
        {
            var fewest = accepting;
            foreach (var loop in _loops)
            {
                fewest = loop is not null && loop.Clients < fewest.Clients ? loop : fewest;
            }

            return fewest != accepting && fewest.Give(port, client);
        }
    }

    /// <summary>Whether this client belongs to the half that is disconnected before a switchover. The first one does not.</summary>
    public bool DisconnectsEarly() => Interlocked.Increment(ref _asked) % 2 == 0;

    /// <summary>Counts one more waiting client. False: the limit is reached.</summary>
    public bool MayWait()
    {
        var waiting = Interlocked.Increment(ref _waiting);
        if (waiting <= options.MostWaiting)
        {
            return true;
        }

        EndWait();
        return false;
    }

    public void EndWait() => Interlocked.Decrement(ref _waiting);
}
