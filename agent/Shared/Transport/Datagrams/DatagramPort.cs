using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace MySqlHa.Transport;

/// <summary>The ring's udp socket. It encrypts outgoing datagrams and decrypts incoming ones, and never answers a refused one.</summary>
internal sealed class DatagramPort : IDisposable
{
    // The maximum length of a datagram, so that none is truncated and taken for another.
    private const int ReceiveBytes = 65536;

    private readonly Socket _socket;
    private readonly EndPoint? _own;
    private readonly RingOptions _options;
    private readonly IRingReceiver _receiver;
    private readonly RingCounters _counters;
    private readonly RejectionLog _refusals;
    private readonly ILogger _logger;
    private DatagramSealer _sealer;
    private RingKeys _keys;

    internal DatagramPort(
        Socket socket, RingOptions options, IRingReceiver receiver, RingCounters counters, RejectionLog refusals, ILogger logger)
    {
        _socket = socket;
        _own = socket.LocalEndPoint;
        // If the send buffer is full, the datagram is dropped, and the caller does not wait.
        _socket.Blocking = false;
        _socket.ReceiveBufferSize = 1024 * 1024;
        _options = options;
        _receiver = receiver;
        _counters = counters;
        _refusals = refusals;
        _logger = logger;
        _keys = options.Keys;
        _sealer = new DatagramSealer(_keys.First, options.Self);
    }

    /// <summary>Replaces the keys for incoming and outgoing datagrams. One caller at a time.</summary>
    internal void Use(RingKeys keys)
    {
        if (keys.First.Fingerprint != Volatile.Read(ref _keys).First.Fingerprint)
        {
            // The new sealer has a new salt. The old one is not disposed, because another thread may be using it.
            Volatile.Write(ref _sealer, new DatagramSealer(keys.First, _options.Self));
        }

        Volatile.Write(ref _keys, keys);
    }

    internal void Send(IPEndPoint to, ReadOnlySpan<byte> payload)
    {
        if (to.Equals(_own))
        {
            return; // all nodes may have the same list of peers, which then contains this node's address too
        }

        try
        {
            _ = _socket.SendTo(Volatile.Read(ref _sealer).Seal(payload), SocketFlags.None, to);
            _counters.DatagramSent();
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // There is no route, a packet filter, or no buffer space. For gossip each of these is a lost packet.
            _counters.DatagramDropped();
        }
    }

    /// <summary>Blocks until it is cancelled, which closes the socket.</summary>
    internal void Receive(CancellationToken stopping)
    {
        using var closing = stopping.Register(_socket.Dispose);
        var keys = Volatile.Read(ref _keys);
        using var opener = new DatagramOpener(keys, _options.Self);
        var buffer = new byte[ReceiveBytes];
        EndPoint from = new IPEndPoint(_socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any, 0);
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                // The timeout is for systems on which closing a udp socket does not end the wait.
                if (!_socket.Poll(TimeSpan.FromSeconds(1), SelectMode.SelectRead))
                {
                    continue;
                }

                var length = _socket.ReceiveFrom(buffer, ref from);
                if (keys != Volatile.Read(ref _keys))
                {
                    keys = Volatile.Read(ref _keys);
                    opener.Use(keys);
                }

                Take(opener, buffer.AsSpan(0, length), (IPEndPoint)from);
            }
            catch (ObjectDisposedException)
            {
                return;
            }
            catch (SocketException)
            {
                // The kernel reports an error of an earlier packet. The pause prevents a busy loop if the error persists.
                Thread.Sleep(1);
            }
        }
    }

    public void Dispose()
    {
        _socket.Dispose();
        _sealer.Dispose();
    }

    private void Take(DatagramOpener opener, ReadOnlySpan<byte> datagram, IPEndPoint from)
    {
        try
        {
            var refused = opener.Open(datagram, out var payload);
            if (refused is { } refusal)
            {
                _refusals.Refuse(refusal, from.Address, SentenceOf(refusal));
                return;
            }

            _counters.DatagramReceived();
            _receiver.OnDatagram(opener.From, from.Address.ToString(), from.Port, payload);
        }
        catch (Exception e)
        {
            // An exception of the receiver for one message must not stop the ring.
            RingLog.ReceiverFailed(_logger, e, from);
        }
    }

    private string SentenceOf(RingRefusal refusal) => refusal switch
    {
        RingRefusal.DatagramVersion => "its datagram uses another version of the ring's protocol",
        RingRefusal.DatagramOtherKey =>
                $"its datagram is encrypted with the key of another ring; {RingLog.IfRotated(Volatile.Read(ref _keys))}",
        RingRefusal.DatagramForged => "its datagram claims this ring's key but is forged or damaged",
        RingRefusal.DatagramReplayed => "its datagram was received before, or arrived much too late",
        RingRefusal.DatagramOwnId => $"its datagram carries this node's own id {_options.Self}: was a data directory copied?",
        _ => "it sent something that is not a ring datagram",
    };
}
