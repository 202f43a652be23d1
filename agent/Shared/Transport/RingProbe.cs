using System.Net;
using System.Net.Sockets;
using MySqlHa.Model;

namespace MySqlHa.Transport;

/// <summary>Checks an address before the node there is added to the ring: does an agent of this ring answer there?</summary>
internal static class RingProbe
{
    /// <summary>
    /// Returns null if an agent of this ring answers, otherwise a refusal that says what is there. Takes at most four seconds.
    /// </summary>
    internal static async Task<Reason?> ProbeAsync(LinkContext context, IPEndPoint address, CancellationToken cancellation)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            RingSocket.Tune(socket, context.Stall);
            socket.Bind(new IPEndPoint(context.Source, 0));
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            deadline.CancelAfter(LinkLimits.Connect);
            await socket.ConnectAsync(address, deadline.Token);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            socket.Dispose();
            var why = e is SocketException ? e.Message : $"no answer within {LinkLimits.Connect.TotalSeconds:0} s";
            return new Reason(RequestCodes.NoAnswer, $"nobody answers at {address} ({why}): does an agent run there?");
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(LinkLimits.Handshake);
        // The id of the node there is unknown, so this asks for its own id. In the good case another node of this ring answers that it has
        // another id.
        switch (await context.Handshake.AsClientAsync(socket, context.Handshake.Identity.Self, limit.Token))
        {
            case HandshakeOutcome.Proven proven:
                await proven.Stream.DisposeAsync();
                return null;
            case HandshakeOutcome.Refused { Reason: RingRefusal.OtherNode }:
                return null;
            case HandshakeOutcome.Refused { Reason: RingRefusal.OwnId }:
                return new Reason(ReasonCodes.AlreadyMember, $"{address} is this very node, or one with a copy of its data directory");
            case HandshakeOutcome.Refused { Reason: RingRefusal.OtherKey } refused:
                return new Reason(RequestCodes.OtherKey, $"{address}: another ring key: {refused.Sentence}");
            case HandshakeOutcome.Refused refused:
                return new Reason(RequestCodes.NoAnswer, $"{address} is not an agent of this ring: {refused.Sentence}");
            case HandshakeOutcome.Ended ended:
                return new Reason(RequestCodes.NoAnswer, $"{address} is not an agent of this ring, or has another key: {ended.Reason}");
            default:
                return new Reason(RequestCodes.NoAnswer, $"{address} did not answer");
        }
    }
}
