using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MySqlHa.Model;

namespace MySqlHa.Transport;

/// <summary>
/// Accepts connections on the ring's port. Strangers cannot block it: at most 64 connections are in their handshake, for 3 s each, and a
/// new one replaces the oldest. So a member, which needs a few milliseconds, gets through even if many strangers connect and send nothing.
/// Each authenticated peer has one connection. A newer one replaces the older one, which was left behind by a crash or a network failure. A
/// connection ends when the peer's key is no longer accepted.
/// </summary>
internal sealed class PeerListener(Socket listener, LinkContext context)
{
    internal const int MaxHandshakes = 64;
    private const string NoThread = "no thread can be started for the connection";

    private readonly Lock _lock = new();
    private readonly LinkedList<Newcomer> _newcomers = [];
    private readonly Dictionary<NodeId, Incoming> _incoming = [];
    private readonly ConcurrentDictionary<Task, byte> _conversations = [];

    /// <summary>Accepts connections until it is cancelled. Returns when every connection is closed.</summary>
    internal async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                var socket = await listener.AcceptAsync(stopping);
                var conversation = ConverseAsync(socket, stopping);
                _ = _conversations.TryAdd(conversation, 0);
                _ = conversation.ContinueWith(
                    done => _conversations.TryRemove(done, out _),
                    CancellationToken.None,
                    TaskContinuationOptions.None,
                    TaskScheduler.Default);
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                break;
            }
            catch (SocketException e)
            {
                // Most likely there are no free file descriptors. Some will be free again.
                RingLog.AcceptFailed(context.Logger, e.Message);
                await Task.Delay(TimeSpan.FromMilliseconds(200), CancellationToken.None);
            }
        }

        await Task.WhenAll(_conversations.Keys);
    }

    /// <summary>Ends the connections of peers whose key is no longer accepted, one after the other.</summary>
    internal async Task EndUnacceptedAsync()
    {
        List<Incoming> unaccepted;
        lock (_lock)
        {
            unaccepted = [.. _incoming.Values.Where(i => !IsAccepted(i.Key))];
        }

        foreach (var incoming in unaccepted)
        {
            await incoming.EndAsync();
        }
    }

    private bool IsAccepted(string key) => context.Handshake.Identity.Keys.Accepts(key);

    /// <summary>Reads from accepted connections block (<see cref="BlockingStream"/>), so they must not happen in the thread pool.</summary>
    private async Task<T> InOwnThreadAsync<T>(string name, Func<Task<T>> work, T withoutThread)
    {
        try
        {
            return await await OwnThread.RunAsync(name, work);
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
        {
            RingLog.AcceptFailed(context.Logger, NoThread);
            return withoutThread;
        }
    }

    private async Task ConverseAsync(Socket socket, CancellationToken stopping)
    {
        using var owned = socket;
        IPEndPoint from;
        try
        {
            from = (IPEndPoint)socket.RemoteEndPoint!;
            RingSocket.Tune(socket, context.Stall);
        }
        catch (SocketException)
        {
            // The connection ended before it could be handled.
            return;
        }

        switch (await ShakeHandsAsync(socket, stopping))
        {
            case HandshakeOutcome.Proven proven:
                await ListenToAsync(proven, from, stopping);
                break;
            case HandshakeOutcome.Refused refused when !stopping.IsCancellationRequested:
                context.Refusals.Refuse(refused.Reason, from.Address, refused.Sentence);
                break;
        }
    }

    private async Task<HandshakeOutcome> ShakeHandsAsync(Socket socket, CancellationToken stopping)
    {
        using var newcomer = new Newcomer(stopping);
        lock (_lock)
        {
            if (_newcomers.Count >= MaxHandshakes)
            {
                _newcomers.First!.Value.PushOut();
                _newcomers.RemoveFirst();
            }

            _ = _newcomers.AddLast(newcomer);
        }

        var outcome = await InOwnThreadAsync(
            "ring-handshake", () => context.Handshake.AsServerAsync(socket, newcomer.Deadline), new HandshakeOutcome.Ended(NoThread));
        lock (_lock)
        {
            _ = _newcomers.Remove(newcomer);
        }

        return outcome is not HandshakeOutcome.Proven && newcomer.IsPushedOut
            ? new HandshakeOutcome.Refused(RingRefusal.HandshakesTooMany, $"over {MaxHandshakes} connections were in their handshake")
            : outcome;
    }

    private async Task ListenToAsync(HandshakeOutcome.Proven proven, IPEndPoint from, CancellationToken stopping)
    {
        using var mine = new Incoming(proven.Keys.Peers, stopping);
        Incoming? older;
        lock (_lock)
        {
            _ = _incoming.Remove(proven.Peer, out older);
            _incoming.Add(proven.Peer, mine);
        }

        if (older is not null)
        {
            // The older connection's last frame is delivered before the first frame of this one.
            await older.EndAsync();
        }

        if (!IsAccepted(mine.Key))
        {
            await mine.CancelAsync(); // the keys changed during the handshake
        }

        context.Counters.Accepted();
        RingLog.LinkAccepted(context.Logger, context.NameOf(proven.Peer), from);
        string reason;
        await using (proven.Stream)
        {
            reason = await InOwnThreadAsync("ring-frames", () => ReadFramesAsync(proven.Peer, proven.Stream, from, mine.Token), NoThread);
        }

        lock (_lock)
        {
            if (_incoming.TryGetValue(proven.Peer, out var current) && current == mine)
            {
                _ = _incoming.Remove(proven.Peer);
            }
        }

        mine.HasEnded();
        RingLog.LinkEnded(context.Logger, context.NameOf(proven.Peer), from, reason);
    }

    private async Task<string> ReadFramesAsync(NodeId peer, SslStream stream, IPEndPoint from, CancellationToken cancellation)
    {
        var header = new byte[Frames.HeaderBytes];
        try
        {
            while (true)
            {
                var frame = await Frames.ReadAsync(stream, header, cancellation);
                if (frame.IsTooLong)
                {
                    var sentence = $"node {peer} announced a frame of {frame.Length} bytes; at most {Frames.MaxPayload} are allowed";
                    context.Refusals.Refuse(RingRefusal.FrameTooLong, from.Address, sentence);
                    return sentence;
                }

                if (frame.Payload is null)
                {
                    return "the peer hung up";
                }

                Deliver(peer, frame.Payload, from);
            }
        }
        catch (OperationCanceledException)
        {
            return "this node stopped, the peer reconnected, or its key is no longer accepted";
        }
        catch (Exception e)
        {
            return e.GetBaseException().Message;
        }
    }

    private void Deliver(NodeId peer, byte[] payload, IPEndPoint from)
    {
        context.Counters.FrameReceived();
        try
        {
            context.Receiver.OnFrame(peer, payload);
        }
        catch (Exception e)
        {
            // An exception of the receiver for one message must not end the connection.
            RingLog.ReceiverFailed(context.Logger, e, from);
        }
    }

    /// <summary>A connection whose peer is not authenticated yet.</summary>
    private sealed class Newcomer : IDisposable
    {
        private readonly CancellationTokenSource _deadline;
        private volatile bool _pushedOut;

        internal Newcomer(CancellationToken stopping)
        {
            _deadline = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            _deadline.CancelAfter(LinkLimits.Handshake);
        }

        internal CancellationToken Deadline => _deadline.Token;

        internal bool IsPushedOut => _pushedOut;

        internal void PushOut()
        {
            _pushedOut = true;
            _ = _deadline.CancelAsync();
        }

        public void Dispose() => _deadline.Dispose();
    }

    /// <summary>The connection of an authenticated peer.</summary>
    private sealed class Incoming(string key, CancellationToken stopping) : IDisposable
    {
        private readonly CancellationTokenSource _end = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal CancellationToken Token => _end.Token;

        /// <summary>The fingerprint of the key with which the peer authenticated itself.</summary>
        internal string Key => key;

        internal Task CancelAsync() => _end.CancelAsync();

        internal void HasEnded() => _ended.SetResult();

        internal async Task EndAsync()
        {
            try
            {
                await _end.CancelAsync();
            }
            catch (ObjectDisposedException)
            {
                // It ended by itself meanwhile.
            }

            await _ended.Task;
        }

        public void Dispose() => _end.Dispose();
    }
}
