using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using MySqlHa.Core;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>
/// Serialises messages for other nodes and passes them to the transport. If a message cannot be sent to one of them, that is logged and
/// ignored, as if the network had lost it: problems with a peer never stop this node.
/// </summary>
internal sealed class FrameSender(ILogger logger, Func<NodeId, string> nameOf)
{
    private const int QuietMinutes = 10;

    private readonly Dictionary<NodeId, Instant> _loggedAt = [];

    public void Send(RingTransport ring, ImmutableArray<(NodeId To, NodeAddress Address, PeerMessage Message, bool Urgent)> frames)
    {
        // A report goes to every member, so it is serialised only once.
        byte[] plain = [];
        byte[]? packed = null;
        PeerMessage? last = null;
        foreach (var (to, address, message, urgent) in frames)
        {
            try
            {
                (plain, packed, last) = ReferenceEquals(message, last) ? (plain, packed, last) : (PeerCodec.Encode(message), null, message);
                var bytes = plain.Length > PeerCodec.WorthPacking ? packed ??= PeerCodec.Pack(plain) : plain;
                if (urgent && plain.Length <= RingTransport.MaxDatagram)
                {
                    ring.SendDatagram(address.Host, address.RingPort, plain);
                }

                ring.Send(to, address.Host, address.RingPort, bytes);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                LogFailure(to, $"{message.GetType().Name}: {e.Message}");
            }
        }
    }

    private void LogFailure(NodeId to, string why)
    {
        var now = BootClock.Now;
        if (!_loggedAt.TryGetValue(to, out var at) || now - at > TimeSpan.FromMinutes(QuietMinutes))
        {
            _loggedAt[to] = now;
            NodeLog.FrameNotSent(logger, nameOf(to), why, QuietMinutes);
        }
    }
}
