using System.Net;
using System.Net.Sockets;
using MySqlHa.Model;

namespace MySqlHa.Forwarding;

/// <summary>Keeps clients out of accounts that their own address would not get. The proxy's threads call it, so nothing blocks.</summary>
public interface IHostLimits
{
    /// <summary>
    /// Whether the server has an account, at this moment, whose host tells the client from the proxy. Null: the server does not say.
    /// </summary>
    Task<bool?> TellApartAsync(Passage passage);

    /// <summary>The client's bytes pass unread. The passage is refused if its session turns up in an account that is made later.</summary>
    void Watch(Passage passage);

    /// <summary>Passes a client's packets on, and refuses the logins that its address may not make. It closes both sockets.</summary>
    /// <param name="server">Leads through the proxy to the server.</param>
    /// <param name="passage">The present one. It changes only until the server's first packet.</param>
    void Relay(Socket client, Socket server, Func<Passage> passage);
}

/// <summary>A client's connection to one server, which sees another address than the client's.</summary>
/// <param name="proxy">The proxy's end of its connection to the server.</param>
/// <param name="refuse">Closes the connection.</param>
public sealed class Passage(RouteTarget target, IPAddress client, IPAddress proxy, Action refuse)
{
    private readonly Lock _ending = new();
    private volatile uint _id;
    private volatile bool _hasBegun;
    private volatile bool _isOver;

    public RouteTarget Target => target;

    public IPAddress Client => client;

    public IPAddress Proxy => proxy;

    /// <summary>The server's id of the connection; 0: its greeting had none. Null: it has not greeted yet.</summary>
    public uint? Id => _hasBegun ? _id : null;

    public bool IsOver => _isOver;

    public void Refuse() => refuse();

    internal void Greeted(ReadOnlySpan<byte> greeting)
    {
        if (!_hasBegun && !greeting.IsEmpty)
        {
            _id = Greeting.IdIn(greeting);
            _hasBegun = true;
        }
    }

    /// <summary>Does nothing after the end, when the session's thread may be gone.</summary>
    internal void UnlessOver(Action action)
    {
        lock (_ending)
        {
            if (!_isOver)
            {
                action();
            }
        }
    }

    internal void End()
    {
        lock (_ending)
        {
            _isOver = true;
        }
    }
}
