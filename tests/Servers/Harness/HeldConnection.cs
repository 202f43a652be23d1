using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Xunit;

namespace MySqlHa.Tests.Servers.Harness;

/// <summary>
/// A TCP proxy between a follower and its source. The follower's packets can be held back, released one by one, or dropped with the
/// connection.
/// </summary>
internal sealed class HeldConnection : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<byte[]> _held = [];
    private readonly IPEndPoint _source;
    private volatile bool _holds;
    private (TcpClient Follower, TcpClient Source)? _last;

    public HeldConnection(string host, int port)
    {
        _source = new IPEndPoint(IPAddress.Parse(host), port);
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The number of held packets, each one reply of the follower.</summary>
    public int Held => _held.Count;

    public void Hold() => _holds = true;

    public async Task PassOneAsync()
    {
        Assert.True(_held.TryDequeue(out var piece));
        await _last!.Value.Source.GetStream().WriteAsync(piece);
    }

    /// <summary>Closes the connection and drops all held packets. The next connection is forwarded normally.</summary>
    public void Drop()
    {
        _holds = false;
        _held.Clear();
        Dispose(_last!.Value);
    }

    public void Dispose()
    {
        _listener.Dispose();
        if (_last is { } last)
        {
            Dispose(last);
        }
    }

    private static void Dispose((TcpClient Follower, TcpClient Source) pair)
    {
        pair.Follower.Dispose();
        pair.Source.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var follower = await _listener.AcceptTcpClientAsync();
                var source = new TcpClient { NoDelay = true };
                await source.ConnectAsync(_source);
                follower.NoDelay = true;
                _last = (follower, source);
                _ = ForwardAsync(source, follower, mayHold: false);
                _ = ForwardAsync(follower, source, mayHold: true);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }

    private async Task ForwardAsync(TcpClient from, TcpClient to, bool mayHold)
    {
        var buffer = new byte[65536];
        try
        {
            while (await from.GetStream().ReadAsync(buffer) is > 0 and var count)
            {
                if (mayHold && _holds)
                {
                    _held.Enqueue(buffer[..count]);
                }
                else
                {
                    await to.GetStream().WriteAsync(buffer.AsMemory(0, count));
                }
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // One side has disconnected, so close both.
        }

        Dispose((from, to));
    }
}
