using System.Collections.Concurrent;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Forwarding;

/// <summary>
/// One thread that passes on its clients' bytes. It decides nothing about the cluster, and only follows <see cref="ClientRoutes"/>. An idle
/// session needs two sockets and one small object. The thread that has the listeners accepts clients for all threads.
/// </summary>
internal sealed partial class ProxyLoop(ProxyCrew crew, Poller poller, ProxyListeners? listeners)
{
    // The interval for checking sessions with a deadline, in milliseconds; far shorter than any of these deadlines.
    private const int Beat = 10;

    // How soon waiting clients retry a server that refused, in milliseconds.
    private const int AskAgainAfter = 50;

    // An announced switchover that does not take place within this time, in milliseconds, may have been dropped. The present leader accepts
    // writes meanwhile, so new clients go there again.
    private const int AnnouncementTimeout = 500;

    private readonly SessionTable _sessions = new();
    private readonly LostPeers _lostPeers = new();
    private readonly StaleReaders _stale = new();
    private readonly RouteSelector _selector = new(crew.Loads, crew.Options.Self);
    private readonly OwnServerGate _gate = new(crew.Options);
    private readonly SocketInterest _interest = new(poller);
    private readonly ClientListener _listener = new(crew, poller, listeners);
    private readonly Relay _relay = new(crew.Options.MostHeld / crew.Options.Threads);
    private readonly ProxyOptions _options = crew.Options;
    private readonly ProxyCounters _counters = crew.Counters;
    private readonly ConcurrentQueue<(ClientPort Port, int Client)> _given = new();
    private ClientRoutes? _routes;
    private int _clients;
    private long _now;
    private long _nextCheckAt;
    private long _askAgainAt;
    private long _announcedAt;
    private volatile bool _stopping;

    /// <summary>Thread-safe: the number of its clients, including those that are being handed to it.</summary>
    public int Clients => Volatile.Read(ref _clients);

    private HostCheck Hosts => field ??= new(_options, poller, _sessions, _interest);

    /// <summary>Thread-safe: hands it a client. False: it is stopping.</summary>
    public bool Give(ClientPort port, int client)
    {
        if (_stopping)
        {
            return false;
        }

        _ = Interlocked.Increment(ref _clients);
        _given.Enqueue((port, client));
        poller.Wake();
        return true;
    }

    /// <summary>Thread-safe: sets the newest routes. Earlier ones that were not applied yet are ignored.</summary>
    public void Follow(ClientRoutes routes)
    {
        _ = Interlocked.Exchange(ref _routes, routes);
        poller.Wake();
    }

    /// <summary>Thread-safe.</summary>
    public void Stop()
    {
        _stopping = true;
        poller.Wake();
    }

    /// <summary>Runs until it is told to stop.</summary>
    public void Run()
    {
        _listener.Listen();
        while (!_stopping)
        {
            var idleWait = _stale.AreAny ? StaleReaders.Interval : LostPeers.Interval;
            var count = poller.Wait(_sessions.Timed.Count > 0 || _listener.IsPaused ? Beat : idleWait);
            _now = Environment.TickCount64;
            TakeNewest();
            while (_given.TryDequeue(out var given))
            {
                Begin(given.Port, given.Client);
            }

            for (var i = 0; i < count; i++)
            {
                if (poller.Event(i, out var ready, out var token))
                {
                    Handle(ready, token);
                }
            }

            Expire();
            CloseEach(Hosts.Advance(_now));
            CloseEach(_lostPeers.In(_sessions, _now));

            foreach (var idle in _stale.IdleIn(_sessions, _now))
            {
                _counters.Add(ProxyCount.ClosedByServing);
                Close(idle);
            }

            _relay.CountIn(_counters);
        }
    }

    private void TakeNewest()
    {
        if (Volatile.Read(ref _routes) is null)
        {
            return;
        }

        var routes = Interlocked.Exchange(ref _routes, null);
        if (routes is not null)
        {
            Take(routes);
        }
    }

    /// <summary>Closes every session. Nothing may be handed to it afterwards.</summary>
    public void CloseAll()
    {
        while (_given.TryDequeue(out var given))
        {
            _ = _sessions.Add(given.Port, given.Client, _now);
        }

        CloseEach(_sessions.All());
        _relay.CountIn(_counters);
    }

    private void CloseEach(IEnumerable<Session> sessions)
    {
        foreach (var session in sessions)
        {
            Close(session);
        }
    }

    private void Handle(Readiness ready, ulong token)
    {
        if (ClientListener.Owns(token))
        {
            _listener.Accept(this, token, _now, (port, client) =>
            {
                _ = Interlocked.Increment(ref _clients);
                Begin(port, client);
            });
        }
        else if (_sessions.Find(token, out var server) is { } session)
        {
            switch (session.Stage)
            {
                case SessionStage.Connecting when server:
                    Connected(session);
                    break;
                case SessionStage.Waiting when server:
                    break; // a stale event from the previous server, polled together with the routes that removed it
                case SessionStage.Waiting or SessionStage.Connecting:
                    Close(session); // only the client's disconnect is polled in these stages
                    break;
                default:
                    Exchange(session, server ? session.Server : session.Client, ready);
                    break;
            }
        }
    }

    /// <summary>Uses the routes that were set before the client came.</summary>
    private void Begin(ClientPort port, int client)
    {
        TakeNewest();
        Place(_sessions.Add(port, client, _now));
    }

    private void Exchange(Session session, SocketEnd end, Readiness ready)
    {
        var client = session.Client;
        var server = session.Server;
        session.ActiveAt = _now;
        if (session is { ReadWrite: true, Early: null } && _gate.WouldBeLate(session))
        {
            _counters.Add(ProxyCount.ClosedByEpoch);
            Close(session);
            return;
        }

        var other = end == client ? server : client;
        var holds = end == client && session.Early is { HoldsClient: true };
        var leaves = holds && (ready & (Readiness.PeerEnded | Readiness.Over)) != 0;
        var good = !leaves && (ready & Readiness.Error) == 0;
        if (good && (ready & Readiness.Output) != 0)
        {
            good = _relay.Flush(end);
        }

        if (good && !holds && (ready & (Readiness.Input | Readiness.Over)) != 0)
        {
            good = end == server && session.Early is { MayCompleteLogin: true } early
                ? LoginRelay.PassAnswer(_relay, session, early, _now)
                : Carry(session, end, other);
        }

        var answered = session is { Stage: SessionStage.Ending or SessionStage.Leaving, IsQuiet: true };
        if (answered)
        {
            _counters.Add(ProxyCount.ClosedByEpoch);
        }

        // A server that has finished sending has no further answer, but the client may still read the last one.
        if (!good || answered || (server.Ended && client.Held.IsEmpty))
        {
            Close(session);
            return;
        }

        if (client.Ended && server.Held.IsEmpty && !server.ShutdownSent)
        {
            server.ShutdownSent = true;
            SocketCalls.EndSending(server.Socket);
        }

        _interest.Update(session);
    }

    private bool Carry(Session session, SocketEnd end, SocketEnd other)
    {
        var good = _relay.Take(end, other, out var moved);
        var asksStaleServer = end == session.Client && !moved.IsEmpty && _stale.RefusesRequest(session);

        // This is checked after the reading, so the bytes are older than any promotion, however long the thread was held up.
        if (asksStaleServer || _gate.MayReadLeader(session, Volatile.Read(ref _routes) ?? _selector.Routes))
        {
            _counters.Add(ProxyCount.ClosedByServing);
            return false;
        }

        if (!session.Used && end == session.Server)
        {
            Hosts.Greeted(session, moved);
            moved = _selector.MayChooseOther(session.Port) ? Greeting.WithoutId(moved) : moved;
        }

        if (good)
        {
            good = _relay.Give(other, moved);
        }

        session.NoteTraffic(byClient: end == session.Client, moved);
        return good;
    }

    /// <summary>Checks deadlines at most once per interval, however often this thread is woken.</summary>
    private void Expire()
    {
        if (_now < _nextCheckAt)
        {
            return;
        }

        var ask = _now >= _askAgainAt;
        _nextCheckAt = _now + Beat;
        if (ask)
        {
            _askAgainAt = _now + AskAgainAfter;
        }

        _listener.ListenAgain(_now);

        for (var i = _sessions.Timed.Count - 1; i >= 0; i--)
        {
            // Each removal moves the last entry, which was checked already, to the free place.
            if (i < _sessions.Timed.Count && _sessions.Timed[i] is var session && _now >= session.Until)
            {
                Expire(session);
            }
            else if (ask && i < _sessions.Timed.Count && _sessions.Timed[i] is { Stage: SessionStage.Waiting, Refused.Count: > 0 } refused)
            {
                refused.Refused.Clear();
                Place(refused);
            }
        }
    }

    private void Expire(Session session)
    {
        switch (session.Stage)
        {
            case SessionStage.Connecting:
                ConnectFailed(session);
                break;
            case SessionStage.Early when session.Used:
                _counters.Add(ProxyCount.WaitedInVain);
                Close(session); // no error packet can be sent in the middle of a login
                break;
            case SessionStage.Waiting or SessionStage.Early:
                _counters.Add(ProxyCount.WaitedInVain);
                CloseWithError(session, ErrorPacket.WhyNoServer(session.Port, _options.Timeout));
                break;
            default:
                _counters.Add(ProxyCount.ClosedByEpoch);
                Close(session);
                break;
        }
    }
}
