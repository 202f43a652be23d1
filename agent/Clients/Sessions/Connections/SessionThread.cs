using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using MySqlHa.Linux;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// A thread that waits for the sockets of some sessions, and runs each session until it waits again. A client and its server share one, so
/// a query and its answer wake no other thread. .NET would spread the two sockets over its own threads. Thread-safe.
/// </summary>
#pragma warning disable CA1001 // it lives as long as the process
internal sealed class SessionThread
#pragma warning restore CA1001
{
    private const Readiness Events = Readiness.Input | Readiness.Output | Readiness.PeerEnded | Readiness.Edge;

    private static readonly SessionThread[] All = [.. Enumerable.Range(0, Environment.ProcessorCount).Select(n => new SessionThread(n))];

    private readonly ConcurrentDictionary<ulong, PolledStream> _streams = new();
    private readonly Poller _poller = new();
    private ulong _lastToken;
    private int _count;

    private SessionThread(int number) => new Thread(Run) { Name = $"sessions-{number}", IsBackground = true }.Start();

    public static SessionThread LeastUsed => All.MinBy(thread => Volatile.Read(ref thread._count))!;

    /// <summary>Takes a socket that has had no asynchronous call, because after one .NET's own thread would be woken too.</summary>
    public Wire Adopt(Socket socket)
    {
        socket.Blocking = false;
        return WireOf(socket, Watch(socket));
    }

    /// <summary>Tries each address of the host. Throws the <see cref="SocketException"/> of the last one.</summary>
    public async Task<Wire> ConnectAsync(string host, int port, CancellationToken cancellation)
    {
        var failure = new SocketException((int)SocketError.HostNotFound);
        foreach (var address in await Dns.GetHostAddressesAsync(host, cancellation))
        {
            try
            {
                return await ConnectAsync(new IPEndPoint(address, port), cancellation);
            }
            catch (SocketException e)
            {
                failure = e;
            }
        }

        throw failure;
    }

    private static Wire WireOf(Socket socket, PolledStream stream)
    {
        try
        {
            return new Wire(socket, stream);
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    private async Task<Wire> ConnectAsync(IPEndPoint server, CancellationToken cancellation)
    {
        var socket = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
        PolledStream? stream = null;
        try
        {
            BeginConnecting(socket, server);
            stream = Watch(socket);
            await stream.ConnectedAsync(cancellation);
            return new Wire(socket, stream);
        }
        catch
        {
            stream?.Dispose();
            socket.Dispose();
            throw;
        }
    }

    private static void BeginConnecting(Socket socket, IPEndPoint server)
    {
        try
        {
            socket.Connect(server);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // The socket becomes writable when the attempt ends.
        }
    }

    private PolledStream Watch(Socket socket)
    {
        var token = Interlocked.Increment(ref _lastToken);
        var stream = new PolledStream(socket, ended: () => Forget(token));
        _streams[token] = stream;
        _ = Interlocked.Increment(ref _count);
        try
        {
            _poller.Add((int)socket.Handle, Events, token);
            return stream;
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            stream.Dispose();
            throw new IOException($"a socket cannot be watched: {e.Message}", e);
        }
    }

    /// <summary>Closing the socket removes it from the poller.</summary>
    private void Forget(ulong token)
    {
        if (_streams.TryRemove(token, out _))
        {
            _ = Interlocked.Decrement(ref _count);
        }
    }

    private void Run()
    {
        while (true)
        {
            var count = _poller.Wait(Timeout.Infinite);
            for (var i = 0; i < count; i++)
            {
                if (_poller.Event(i, out var events, out var token) && _streams.TryGetValue(token, out var stream))
                {
                    stream.Wake(events);
                }
            }
        }
    }
}
