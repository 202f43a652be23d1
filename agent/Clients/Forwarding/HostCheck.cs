using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Forwarding;

/// <summary>
/// A server sees the proxy's address, and TLS hides the account's name from the proxy. So while a client is being connected, its server is
/// asked whether the address can matter. If not, the bytes pass unread. Otherwise <see cref="IHostLimits.Relay"/> takes the client's
/// socket, and the session continues with a local socket to that relay.
/// </summary>
internal sealed class HostCheck(ProxyOptions options, Poller poller, SessionTable sessions, SocketInterest interest)
{
    /// <summary>In milliseconds; MySQL's connect_timeout. The question has a timeout of its own, and a busy server is not dead.</summary>
    private const int LongestQuestion = 10_000;

    /// <summary>The agent's own account is for 127.0.0.1, so only clients of that address may reach a local server from it.</summary>
    private static readonly IPAddress ForOthers = IPAddress.Parse("127.0.0.2");

    private readonly ConcurrentQueue<(Session Session, Passage Passage, bool? TellsApart)> _answers = new();
    private readonly ConcurrentQueue<(Session Session, Passage Passage)> _refused = new();

    /// <summary>Begins the session's connection to a server, like <see cref="SocketCalls.Connect"/>.</summary>
    public int Connect(Session session, RouteTarget target)
    {
        var server = new IPEndPoint(IPAddress.Parse(target.Host), target.Port);
        if (options.HostLimits is null)
        {
            return SocketCalls.Connect(server);
        }

        // A client that has gone already has no address, and gets no account that is limited.
        session.Peer ??= SocketCalls.PeerOf(session.Client.Socket) ?? new IPEndPoint(IPAddress.None, 0);
        var client = session.Peer.Address;
        var isLocal = server.AddressFamily == AddressFamily.InterNetwork && IPAddress.IsLoopback(server.Address);
        var socket = SocketCalls.Connect(server, from: isLocal && !client.Equals(IPAddress.Loopback) ? ForOthers : null);
        if (socket >= 0)
        {
            var proxy = SocketCalls.OwnEnd(socket)?.Address ?? IPAddress.Any;
            Begin(session, target, ClientAddress.Direct(client, server.Address, proxy), proxy);
        }

        return socket;
    }

    /// <summary>Whether a session whose server has accepted it has to wait for the answer. It is woken like a new connection.</summary>
    public bool Delays(Session session)
    {
        if (session.Checking == HostChecking.Asked)
        {
            sessions.Time(session, Environment.TickCount64 + LongestQuestion);
        }

        var waits = session.Checking != HostChecking.Done;
        if (waits)
        {
            interest.Set(session, Readiness.PeerEnded, Readiness.None);
        }

        return waits;
    }

    /// <summary>Takes the first bytes of the session's server, and tells the audit whose connection that is.</summary>
    public void Greeted(Session session, ReadOnlySpan<byte> greeting)
    {
        session.Passage?.Greeted(greeting);
        if (options.Greeted is not { } greeted || greeting.IsEmpty || session.Peer is not { } peer)
        {
            return;
        }

        // A second proxy hides the id in the greeting, so the two name the connection between them.
        var id = Greeting.IdIn(greeting);
        var own = SocketCalls.OwnEnd(session.Server.Socket);
        var server = IPAddress.Parse(session.Target!.Host);
        var client = new ProxiedClient(id, $"{ClientAddress.Direct(peer.Address, server, own?.Address ?? peer.Address)}")
        {
            From = session.Port == ClientPort.Binlog && id != 0 ? $"{peer}" : null,
            Through = session.Port == ClientPort.Binlog && id == 0 ? $"{own}" : null,
        };

        // A session that has passed bytes gets no other server.
        greeted(session.Target.Node, client, () => session.Server.Socket >= 0);
    }

    /// <summary>Lets the sessions go on whose servers have answered. Returns the sessions to close.</summary>
    public IEnumerable<Session> Advance(long now)
    {
        while (_answers.TryDequeue(out var answer))
        {
            if (!answer.Passage.IsOver)
            {
                Continue(answer.Session, answer.Passage, answer.TellsApart, now);
            }
        }

        return _refused.IsEmpty ? [] : Refused();
    }

    private IEnumerable<Session> Refused()
    {
        while (_refused.TryDequeue(out var refused))
        {
            if (!refused.Passage.IsOver)
            {
                yield return refused.Session;
            }
        }
    }

    private void Begin(Session session, RouteTarget target, IPAddress client, IPAddress proxy)
    {
        session.Checking = HostChecking.Done;
        if (client.Equals(proxy) && !session.IsRelayed)
        {
            return;
        }

        Passage passage = null!;
        session.Passage = passage = new Passage(target, client, proxy, () => Post(passage, _refused, (session, passage)));
        if (!session.IsRelayed)
        {
            session.Checking = HostChecking.Asked;
            _ = options.HostLimits!.TellApartAsync(passage).ContinueWith(
                asked => Post(passage, _answers, (session, passage, asked.IsCompletedSuccessfully ? asked.Result : null)),
                CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        }
    }

    private void Continue(Session session, Passage passage, bool? tellsApart, long now)
    {
        if (tellsApart == false)
        {
            options.HostLimits!.Watch(passage);
        }
        else if (tellsApart is null || !Relay(session))
        {
            session.Checking = HostChecking.Failed;
            sessions.Time(session, now);
            return;
        }

        session.Checking = HostChecking.Done;
        interest.Set(session, Readiness.PeerEnded, Readiness.Output);
    }

    /// <summary>False: no socket can be opened now.</summary>
    private bool Relay(Session session)
    {
        if (SocketCalls.Pair() is not var (own, relays))
        {
            return false;
        }

        interest.Set(session, Readiness.None, Readiness.None);
        var client = session.Client.Socket;
        session.Client.Socket = own;
        session.IsRelayed = true;
        options.HostLimits!.Relay(SocketOf(client), SocketOf(relays), () => session.Passage!);
        return true;
    }

    private static Socket SocketOf(int descriptor) => new(new SafeSocketHandle(descriptor, ownsHandle: true)) { Blocking = true };

    private void Post<T>(Passage passage, ConcurrentQueue<T> queue, T item) => passage.UnlessOver(() =>
    {
        queue.Enqueue(item);
        poller.Wake();
    });
}

/// <summary>How far the question to a session's present server is.</summary>
internal enum HostChecking
{
    /// <summary>It is answered, or not needed.</summary>
    Done,
    Asked,

    /// <summary>The session's deadline has passed, so the server counts as unreachable.</summary>
    Failed,
}
