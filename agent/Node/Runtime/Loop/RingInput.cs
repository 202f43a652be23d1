using Microsoft.Extensions.Logging;
using MySqlHa.Core;
using MySqlHa.Gossip;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>Decodes what the ring receives, and passes it to the loop. Only one copy of an urgent message passes.</summary>
internal sealed class RingInput(LoopPort loop, ILogger logger) : IRingReceiver
{
    private readonly SecondCopies _copies = new();
    private readonly RepeatedReports _reports = new();

    public void OnDatagram(NodeId from, string fromHost, int fromPort, ReadOnlyMemory<byte> payload)
    {
        try
        {
            if (!PeerCodec.IsUrgent(payload.Span))
            {
                loop.Post(new DatagramReceived(fromHost, fromPort, GossipCodec.Decode(payload.Span)));
            }
            else if (!_copies.IsExpected(BootClock.Now, from, asDatagram: true, payload.Span)
                && PeerCodec.DecodeUrgent(payload.Span) is var message
                && !_copies.IsDuplicate(BootClock.Now, from, asDatagram: true, payload.Span))
            {
                loop.Post(new FrameReceived(from, message));
            }
        }
        catch (FormatException e)
        {
            NodeLog.FrameDropped(logger, fromHost, e.Message);
        }
    }

    public void OnFrame(NodeId from, ReadOnlyMemory<byte> payload)
    {
        if (_copies.IsExpected(BootClock.Now, from, asDatagram: false, payload.Span))
        {
            return;
        }

        try
        {
            var message = _reports.Decode(from, payload.Span);
            if (!Urgency.Of(message) || !_copies.IsDuplicate(BootClock.Now, from, asDatagram: false, payload.Span))
            {
                loop.Post(new FrameReceived(from, message));
            }
        }
        catch (FormatException e)
        {
            NodeLog.FrameDropped(logger, loop.KnownView.NameOf(from), e.Message);
        }
    }
}
