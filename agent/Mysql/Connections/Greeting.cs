using System.Net;
using System.Net.Sockets;

namespace MySqlHa.Connections;

/// <summary>
/// Waits for the first packet of a MySQL server, which it sends without a request. It shows that packets pass in both directions and that
/// mysqld accepts connections. A refusal ("too many connections") shows that too.
/// </summary>
public static class Greeting
{
    private const byte Protocol = 10;
    private const byte Refusal = 255;
    private const int Head = 5; // length, number, and the first byte of the packet

    /// <param name="from">This node's IP address from which its receiver connects.</param>
    /// <param name="host">An IP address.</param>
    /// <param name="deadline">After this time the greeting counts as missing.</param>
    public static async Task<bool> WaitAsync(string from, string host, int port, TimeSpan deadline, CancellationToken cancellation)
    {
        if (!IPAddress.TryParse(host, out var to) || !IPAddress.TryParse(from, out var own))
        {
            return false;
        }

        using var socket = new Socket(to.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        var server = new IPEndPoint(to, port);
        return await WaitAsync(socket, new IPEndPoint(own, 0), server, deadline, cancellation);
    }

    /// <summary>The same from the address that the system chooses, as <c>CLONE</c> connects. The host may be a name.</summary>
    public static async Task<bool> WaitAsync(string host, int port, TimeSpan deadline, CancellationToken cancellation)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        return await WaitAsync(socket, null, new DnsEndPoint(host, port), deadline, cancellation);
    }

    /// <summary>
    /// The same for a server behind a Unix socket. It greets before it checks any account, so no lock of a client or a commit can delay it.
    /// </summary>
    public static async Task<bool> WaitAsync(string path, TimeSpan deadline, CancellationToken cancellation)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        var server = new UnixDomainSocketEndPoint(path);
        return await WaitAsync(socket, null, server, deadline, cancellation);
    }

    private static async Task<bool> WaitAsync(
        Socket socket, EndPoint? from, EndPoint to, TimeSpan deadline, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(deadline);
        try
        {
            if (from is not null)
            {
                socket.Bind(from);
            }

            await socket.ConnectAsync(to, limit.Token);
            await using var stream = new NetworkStream(socket);
            var head = new byte[Head];
            await stream.ReadExactlyAsync(head, limit.Token);
            return head[^1] is Protocol or Refusal;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return false;
        }
    }
}
