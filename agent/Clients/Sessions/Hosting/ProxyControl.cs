using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace MySqlHa.Sessions;

/// <summary>
/// The local socket of a running proxy, for processes of the same user. Its successor takes the listening sockets there, and a restarting
/// agent leaves its own.
/// </summary>
/// <param name="name">Tells the proxies of one machine apart.</param>
public sealed class ProxyControl(string name)
{
    /// <summary>A starting agent waits this long for a port that no process shows as its own.</summary>
    private static readonly TimeSpan KeepTime = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Longer than <see cref="Timeout"/>: a successor that gives up cannot open the ports that its predecessor still has.
    /// </summary>
    private static readonly TimeSpan SuccessionTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Keeps an error that lasts from taking a whole core.</summary>
    private static readonly TimeSpan AfterFailure = TimeSpan.FromMilliseconds(10);

    /// <summary>For each send and receive, so that a frozen process on the other side blocks nobody for long.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    public UnixDomainSocketEndPoint Address { get; } = AddressOf(name);

    // The agent's sockets stay unread in its connection, so they belong to no process meanwhile.
    private Socket? _deposit;

    private enum Request : byte
    {
        Identify = 1,
        Succeed,
        Deposit,
        Withdraw,
    }

    /// <summary>What the running proxy was started with; null: none answers.</summary>
    public string? Identify() => Ask(Request.Identify, peer =>
    {
        using var reader = new StreamReader(new NetworkStream(peer));
        return reader.ReadToEnd();
    });

    /// <summary>Takes the listening sockets of the running proxy, which accepts no more clients.</summary>
    public List<Socket> Succeed() =>
        Ask(Request.Succeed, peer => SocketPassing.Receive(peer, SuccessionTimeout)) ?? [];

    /// <summary>Keeps listening sockets open for a few seconds after this process has closed them.</summary>
    public void Deposit(IReadOnlyList<Socket> listeners) => Ask(Request.Deposit, peer =>
    {
        // A frozen proxy would keep the ports for ever.
        var hasAnswered = peer.Receive(new byte[1]) == 1;
        SocketPassing.Send(peer, hasAnswered ? listeners : []);
        return listeners;
    });

    public List<Socket> Withdraw() =>
        Ask(Request.Withdraw, peer => SocketPassing.Receive(peer, Timeout)) ?? [];

    /// <summary>Returns when a successor has the sockets, or when cancelled.</summary>
    /// <param name="listeners">The first is that of <see cref="Address"/>.</param>
    public async Task ServeAsync(
        IReadOnlyList<Socket> listeners, string identity, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                var peer = await listeners[0].AcceptAsync(stopping);
                var request =
                    await Task.Run(() => Answer(peer, listeners, identity), CancellationToken.None);
                if (request == Request.Succeed)
                {
                    return;
                }
            }
            catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
            {
                await Task.Delay(AfterFailure, CancellationToken.None);
            }
        }
    }

    private static UnixDomainSocketEndPoint AddressOf(string name)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(name));
        return new($"\0mysqlha-proxy-{Convert.ToHexStringLower(hash)[..32]}");
    }

    private Request Answer(Socket peer, IReadOnlyList<Socket> listeners, string identity)
    {
        var request = new byte[1];
        try
        {
            peer.ReceiveTimeout = (int)Timeout.TotalMilliseconds;
            if (!SocketPassing.IsOfThisUser(peer))
            {
                return default;
            }

            var received = peer.Receive(request);
            if (received != 1)
            {
                return default;
            }

            switch ((Request)request[0])
            {
                case Request.Identify:
                    _ = peer.Send(Encoding.UTF8.GetBytes(identity));
                    break;
                case Request.Succeed:
                    SocketPassing.Send(peer, listeners);
                    break;
                case Request.Deposit:
                    _ = peer.Send(request);
                    Interlocked.Exchange(ref _deposit, peer)?.Dispose();
                    _ = Task.Delay(KeepTime).ContinueWith(_ => Expire(peer), TaskScheduler.Default);
                    break;
                case Request.Withdraw:
                    HandBack(peer);
                    break;
            }

            return (Request)request[0];
        }
        finally
        {
            if (peer != _deposit)
            {
                peer.Dispose();
            }
        }
    }

    private void Expire(Socket deposit)
    {
        var kept = Interlocked.CompareExchange(ref _deposit, null, deposit);
        if (kept == deposit)
        {
            deposit.Dispose();
        }
    }

    private void HandBack(Socket agent)
    {
        using var deposit = Interlocked.Exchange(ref _deposit, null);
        var kept = deposit is null ? [] : SocketPassing.Receive(deposit, Timeout);
        try
        {
            SocketPassing.Send(agent, kept);
        }
        finally
        {
            kept.ForEach(socket => socket.Dispose());
        }
    }

    private T? Ask<T>(Request request, Func<Socket, T> talk)
        where T : class
    {
        using var peer = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            peer.SendTimeout = (int)Timeout.TotalMilliseconds;
            peer.ReceiveTimeout = (int)Timeout.TotalMilliseconds;
            peer.Connect(Address);
            if (!SocketPassing.IsOfThisUser(peer))
            {
                return null;
            }

            var sent = peer.Send([(byte)request]);
            return sent == 1 ? talk(peer) : null;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return null;
        }
    }
}
