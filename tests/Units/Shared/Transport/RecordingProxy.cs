using System.Net;
using System.Net.Sockets;
using MySqlHa.Tests.Fixtures.Transport;

namespace MySqlHa.Tests.Units.Transport;

/// <summary>Forwards TCP to a node and records every byte in both directions.</summary>
internal sealed class RecordingProxy : IAsyncDisposable
{
    private readonly TcpListener _listener;
    private readonly RingPeer _to;
    private readonly CancellationTokenSource _stop = new();
    private readonly MemoryStream _bytes = new();
    private readonly Task _work;

    internal RecordingProxy(string host, RingPeer to)
    {
        _to = to;
        _listener = new TcpListener(IPAddress.Parse(host), 0);
        _listener.Start();
        _work = Task.Run(RunAsync);
    }

    internal int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    internal byte[] Recorded()
    {
        lock (_bytes)
        {
            return _bytes.ToArray();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _work;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            using var client = await _listener.AcceptTcpClientAsync(_stop.Token);
            using var server = new TcpClient(_to.Host, _to.Port);
            await Task.WhenAll(CopyAsync(client.GetStream(), server.GetStream()), CopyAsync(server.GetStream(), client.GetStream()));
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }

    private async Task CopyAsync(NetworkStream from, NetworkStream to)
    {
        var buffer = new byte[64 * 1024];
        int count;
        while ((count = await from.ReadAsync(buffer, _stop.Token)) > 0)
        {
            lock (_bytes)
            {
                _bytes.Write(buffer, 0, count);
            }

            await to.WriteAsync(buffer.AsMemory(0, count), _stop.Token);
        }
    }
}
