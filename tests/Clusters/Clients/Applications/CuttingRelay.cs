using System.Net;
using System.Net.Sockets;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>Forwards connections to a server, and ends them at chosen messages, as a node does that dies.</summary>
internal sealed class CuttingRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly string _server;
    private int[] _cuts = [];
    private int _messages;

    public CuttingRelay(string server)
    {
        _server = server;
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The messages in both directions since <see cref="CutAt"/>.</summary>
    public int Messages => _messages;

    /// <summary>A cut passes its message on, and then resets the connection. Otherwise it drops the message, and closes.</summary>
    public bool Resets { get; set; }

    public void CutAt(params int[] messages)
    {
        _messages = 0;
        _cuts = messages;
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ServeAsync(await _listener.AcceptSocketAsync());
        }
    }

    private async Task ServeAsync(Socket accepted)
    {
        using var client = accepted;
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(_server, 3306);
        _ = await Task.WhenAny(ForwardAsync(client, server), ForwardAsync(server, client));
        if (Resets)
        {
            client.Close(timeout: 0);
        }
        else
        {
            client.Shutdown(SocketShutdown.Both);
        }
    }

    private async Task ForwardAsync(Socket from, Socket to)
    {
        var buffer = new byte[1 << 16];
        var isCut = false;
        while (!isCut && await from.ReceiveAsync(buffer) is > 0 and var length)
        {
            isCut = _cuts.Contains(Interlocked.Increment(ref _messages));
            if (!isCut || Resets)
            {
                _ = await to.SendAsync(buffer.AsMemory(0, length));
            }
        }
    }
}
