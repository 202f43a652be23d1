using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MySqlHa.Model;

namespace MySqlHa.Transport;

/// <summary>
/// Sends and receives all messages between nodes, on one port number of udp and tcp, authenticated and encrypted with the ring's key.
/// Delivery is best effort: datagrams and frames may be lost. Frames of one peer never change their order, and never arrive twice. Anything
/// from outside the ring is refused, counted and logged once, and has no other effect. The keys may be replaced at any time. Thread-safe;
/// no call waits for the network.
/// </summary>
public sealed class RingTransport : IAsyncDisposable
{
    private readonly ConcurrentDictionary<NodeId, Lazy<PeerConnection>> _links = [];
    private readonly ConcurrentDictionary<string, IPAddress?> _addresses = [];
    private readonly HostNames _names;
    private readonly CancellationTokenSource _stop = new();
    private readonly NodeId _self;
    private readonly Lock _using = new();
    private readonly Socket _listener;
    private readonly DatagramPort _datagrams;
    private readonly LinkContext _context;
    private readonly PeerListener _incoming;
    private readonly Task _work;
    private Task _renewing = Task.CompletedTask;
    private int _disposed;

    private RingTransport(RingOptions options, IRingReceiver receiver, ILogger logger)
    {
        _self = options.Self;
        var (datagrams, listener) = RingSocket.BindBoth(options.BindHost, options.Port);
        var bound = (IPEndPoint)listener.LocalEndPoint!;
        Port = bound.Port;
        var refusals = new RejectionLog(Counters, logger, TimeProvider.System);
        var handshake = new RingHandshake(new RingIdentity(options.Keys, _self));
        _context = new LinkContext(
            bound.Address, options.Quiet, options.Stall, handshake, receiver, Counters, refusals, logger, options.NameOf);
        _names = new HostNames(bound.AddressFamily, logger);
        _listener = listener;
        _datagrams = new DatagramPort(datagrams, options, receiver, Counters, refusals, logger);
        _incoming = new PeerListener(listener, _context);
        // These do not run on the caller's thread or in its synchronization context, because a busy socket would never release it.
        _work = Task.WhenAll(
            OwnThread.RunAsync("ring-datagrams", () => _datagrams.Receive(_stop.Token)),
            Task.Run(() => _incoming.RunAsync(_stop.Token)));
        RingLog.Listening(logger, bound, options.Keys.ToString());
    }

    /// <summary>The longest payload of a datagram: 1,400 bytes.</summary>
    public static int MaxDatagram => DatagramFormat.MaxPayload;

    /// <summary>The port in use, udp and tcp.</summary>
    public int Port { get; }

    public RingCounters Counters { get; } = new();

    /// <summary>Completes when all connections use the keys of the last <see cref="Use"/>.</summary>
    internal Task Renewing
    {
        get
        {
            lock (_using)
            {
                return _renewing;
            }
        }
    }

    /// <summary>Binds both sockets and starts. Throws <see cref="RingBindException"/> if the address or port cannot be used.</summary>
    public static RingTransport Start(RingOptions options, IRingReceiver receiver, ILogger logger) => new(options, receiver, logger);

    /// <summary>
    /// Replaces the keys. New connections and datagrams use them at once. Existing connections that were made with other keys are replaced
    /// one after the other, without losing a frame. Connections from peers whose key is no longer accepted end.
    /// </summary>
    public void Use(RingKeys keys)
    {
        lock (_using)
        {
            // The previous identity is not disposed, because handshakes under way still use it.
            _context.Handshake.Use(new RingIdentity(keys, _self));
            _datagrams.Use(keys);
            var before = _renewing;
            _renewing = Task.Run(() => RenewAsync(before));
        }

        RingLog.KeysTaken(_context.Logger, keys);
    }

    /// <summary>
    /// Sends one datagram. If the kernel does not accept it, it is dropped and counted. Throws <see cref="ArgumentException"/> if the
    /// payload has more than 1,400 bytes.
    /// </summary>
    public void SendDatagram(string host, int port, ReadOnlySpan<byte> payload)
    {
        if (AddressOf(host, port, "a peer") is { } address)
        {
            _datagrams.Send(address, payload);
        }
        else
        {
            Counters.DatagramDropped();
        }
    }

    /// <summary>
    /// Queues one frame for the peer at this address. If the address has changed, a new connection is made. At most 1,024 frames and 16 MiB
    /// wait; the oldest are dropped first. All are dropped if no connection to the peer can be made. The payload must not be changed
    /// afterwards. Throws <see cref="ArgumentException"/> if it has more than 8 MiB.
    /// </summary>
    public void Send(NodeId to, string host, int port, ReadOnlyMemory<byte> payload)
    {
        if (payload.Length > Frames.MaxPayload)
        {
            throw new ArgumentException($"a frame of {payload.Length} bytes; at most {Frames.MaxPayload} are allowed", nameof(payload));
        }

        if (_stop.IsCancellationRequested || AddressOf(host, port, "a member") is not { } address)
        {
            Counters.FrameDropped(1);
            return;
        }

        _links.GetOrAdd(to, peer => new Lazy<PeerConnection>(() => new PeerConnection(peer, address, _context)))
            .Value.Send(address, payload);
    }

    /// <summary>
    /// Checks whether an agent of this ring answers at the address (tcp). Returns null if one does, otherwise what is there instead.
    /// </summary>
    public Task<Reason?> ProbeAsync(string host, int port, CancellationToken cancellation) =>
        AddressOf(host, port, "the new member") is { } address
            ? RingProbe.ProbeAsync(_context, address, cancellation)
            : Task.FromResult<Reason?>(
                new Reason(RequestCodes.NoAnswer, $"{host}:{port} is not reachable from {_context.Source}"));

    /// <summary>Closes every connection and both sockets; returns when nothing of the transport runs any more.</summary>
    public async ValueTask DisposeAsync()
    {
        var wasDisposed = Interlocked.Exchange(ref _disposed, 1) != 0;
        if (wasDisposed)
        {
            return;
        }

        await _stop.CancelAsync();
        _listener.Dispose();
        await Task.WhenAll(_links.Values.Select(link => link.Value.DisposeAsync().AsTask()));
        await _work;
        await Renewing;
        _datagrams.Dispose();
        _context.Handshake.Identity.Dispose();
        _stop.Dispose();
    }

    private async Task RenewAsync(Task before)
    {
        await before;
        await _incoming.EndUnacceptedAsync();
        foreach (var link in _links.Values)
        {
            await link.Value.RenewAsync();
        }
    }

    private IPEndPoint? AddressOf(string host, int port, string peer)
    {
        if (!_addresses.TryGetValue(host, out var address))
        {
            address = IPAddress.TryParse(host, out var parsed) && parsed.AddressFamily == _context.Source.AddressFamily ? parsed : null;
            if (address is null && parsed is null && Uri.CheckHostName(host) == UriHostNameType.Dns)
            {
                return port is > 0 and <= IPEndPoint.MaxPort && _names.Find(host) is { } found ? new IPEndPoint(found, port) : null;
            }

            if (_addresses.Count < 4096)
            {
                _ = _addresses.TryAdd(host, address);
            }

            if (address is null)
            {
                RingLog.AddressUnusable(_context.Logger, peer, host, port, $"not an address of the same family as {_context.Source}");
            }
        }

        return address is not null && port is > 0 and <= IPEndPoint.MaxPort ? new IPEndPoint(address, port) : null;
    }
}
