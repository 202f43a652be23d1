using System.Net;
using System.Net.Sockets;

namespace MySqlHa.Runtime;

/// <summary>Forwards connections from a loopback port to a server, because CLONE takes no IPv6 address. TLS passes through it.</summary>
internal sealed class LoopbackTunnel : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _closed = new();

    public LoopbackTunnel(string host, int port)
    {
        _listener.Start();
        _ = AcceptAsync(new IPEndPoint(IPAddress.Parse(host), port), _closed.Token);
    }

    public (string Host, int Port) Entrance => (IPAddress.Loopback.ToString(), ((IPEndPoint)_listener.LocalEndpoint).Port);

    public void Dispose()
    {
        _closed.Cancel();
        _closed.Dispose();
        _listener.Dispose();
    }

    /// <summary>Any failure closes both connections, and the clone reports that.</summary>
    private static async Task ForwardAsync(TcpClient accepted, IPEndPoint target, CancellationToken closed)
    {
        using var client = accepted;
        using var server = new TcpClient(target.AddressFamily) { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(target, closed);
        var near = client.GetStream();
        var far = server.GetStream();
        _ = await Task.WhenAny(near.CopyToAsync(far, closed), far.CopyToAsync(near, closed));
    }

    private async Task AcceptAsync(IPEndPoint target, CancellationToken closed)
    {
        while (!closed.IsCancellationRequested)
        {
            _ = ForwardAsync(await _listener.AcceptTcpClientAsync(closed), target, closed);
        }
    }
}
