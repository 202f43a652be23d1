using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MySqlHa.Model;

namespace MySqlHa.Transport;

/// <summary>
/// The outgoing connection to one peer. Frames are sent in order, each at most once. The connection is opened when there is something to
/// send, and closed when there was nothing for a long time. It is opened again if it was lost, or if the peer's address or the keys have
/// changed. Frames that waited too long are dropped and never sent late, because Raft sends again, and an old lease is useless. An
/// idle connection is written by the sender's thread, as far as the socket takes the bytes without waiting.
/// </summary>
internal sealed class PeerConnection : IAsyncDisposable
{
    private readonly NodeId _peer;
    private readonly LinkContext _context;
    private readonly FrameQueue _queue;
    private readonly CancellationTokenSource _stop = new();
    private readonly FrameWriter _writer;
    private readonly Task _work;
    private Target _target;
    private Made? _made;
    private TaskCompletionSource? _renewal;
    private bool _lossLogged;
    private bool _wasQuiet;

    internal PeerConnection(NodeId peer, IPEndPoint address, LinkContext context)
    {
        _peer = peer;
        _context = context;
        _queue = new FrameQueue(TimeProvider.System);
        _writer = new FrameWriter(_queue, context.Counters, context.Stall);
        _target = new Target(address);
        // This does not run on the caller's thread or in its synchronization context, because the caller must never wait for a socket.
        _work = Task.Run(RunAsync);
    }

    internal void Send(IPEndPoint address, ReadOnlyMemory<byte> payload)
    {
        var target = Volatile.Read(ref _target);
        if (!target.Address.Equals(address))
        {
            var replaced = Interlocked.CompareExchange(ref _target, new Target(address), target);
            if (replaced == target)
            {
                _ = target.Left.CancelAsync();
            }
        }

        _context.Counters.FrameDropped(_queue.Add(payload));
    }

    /// <summary>
    /// Replaces the present connection if it was made with old keys. The peer first reads everything that was sent, so no frame is lost.
    /// Returns after the attempt to open the next connection.
    /// </summary>
    internal async Task RenewAsync()
    {
        if (Volatile.Read(ref _made) is { } made && !IsCurrent(made.Keys))
        {
            var renewal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Volatile.Write(ref _renewal, renewal);
            await made.Replaced.CancelAsync();
            Task renewedOrEnded = Task.WhenAny(renewal.Task, _work);
            // The connection may have been lost just now.
            await renewedOrEnded.WaitAsync(LinkLimits.Handshake).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _work;
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        var failures = 0;
        while (!_stop.IsCancellationRequested)
        {
            var target = Volatile.Read(ref _target);
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, target.Left.Token);
            try
            {
                if (Volatile.Read(ref _renewal) is null)
                {
                    await _queue.WaitAsync(attempt.Token);
                    await Task.Yield(); // a handshake is too much work for the sender's thread
                }

                var worked = await ConnectAndPumpAsync(target.Address, attempt.Token);
                failures = worked ? 0 : failures + 1;
                await Task.Delay(LinkLimits.Backoff(failures), attempt.Token);
            }
            catch (OperationCanceledException)
            {
                // This node stops, or the peer's address has changed: then connect to the new address at once.
                failures = 0;
            }
        }

        _context.Counters.FrameDropped(_queue.Close());
    }

    /// <summary>
    /// Connects, and sends frames. Returns false if no connection was made, or if it did not last: then the next attempt waits longer.
    /// </summary>
    private async Task<bool> ConnectAndPumpAsync(IPEndPoint address, CancellationToken cancellation)
    {
        var (proven, failure) = await ConnectAsync(address, cancellation);
        if (proven is not null)
        {
            _context.Counters.Connected();
        }

        Interlocked.Exchange(ref _renewal, null)?.SetResult();
        if (proven is not { Stream: var stream })
        {
            cancellation.ThrowIfCancellationRequested();
            _context.Counters.FrameDropped(_queue.DropOlderThan(TimeSpan.Zero));
            LogLoss(address, failure);
            return false;
        }

        await using (stream)
        {
            if (!_wasQuiet)
            {
                RingLog.LinkMade(_context.Logger, _context.NameOf(_peer), address);
            }

            _lossLogged = false;
            _wasQuiet = false;
            _context.Counters.FrameDropped(_queue.DropOlderThan(LinkLimits.MaxAge));
            var since = Stopwatch.GetTimestamp();
            var made = new Made(proven.Keys);
            Volatile.Write(ref _made, made);
            if (!IsCurrent(made.Keys))
            {
                await made.Replaced.CancelAsync(); // the keys changed during the handshake
            }

            var reason = await PumpAsync(stream, made.Replaced.Token, cancellation);
            Volatile.Write(ref _made, null);
            if (_wasQuiet)
            {
                return true;
            }

            LogLoss(address, reason);
            return made.Replaced.IsCancellationRequested || Stopwatch.GetElapsedTime(since) > LinkLimits.BackoffMax;
        }
    }

    /// <summary>Whether this node still uses its key of that connection, and still accepts the peer's key.</summary>
    private bool IsCurrent(LinkKeys keys) =>
        _context.Handshake.Identity.Keys is var now && keys.Own == now.First.Fingerprint && now.Accepts(keys.Peers);

    private async Task<(HandshakeOutcome.Proven? Link, string Failure)> ConnectAsync(IPEndPoint address, CancellationToken cancellation)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            RingSocket.Tune(socket, _context.Stall);
            socket.Bind(new IPEndPoint(_context.Source, 0));
            using (var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation))
            {
                deadline.CancelAfter(LinkLimits.Connect);
                await socket.ConnectAsync(address, deadline.Token);
            }
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            socket?.Dispose();
            return (null, e is SocketException ? e.Message : "no answer to the connection attempt");
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(LinkLimits.Handshake);
        switch (await _context.Handshake.AsClientAsync(socket, _peer, limit.Token))
        {
            case HandshakeOutcome.Proven proven:
                return (proven, "");
            case HandshakeOutcome.Refused refused when !cancellation.IsCancellationRequested:
                _context.Refusals.Refuse(refused.Reason, address.Address, refused.Sentence);
                return (null, refused.Sentence);
            case HandshakeOutcome.Ended ended:
                return (null, ended.Reason);
            default:
                return (null, "the attempt was cancelled");
        }
    }

    /// <summary>Sends until the connection is lost, stalls, is replaced or is cancelled. Returns the reason, for the log.</summary>
    private async Task<string> PumpAsync(SslStream stream, CancellationToken replaced, CancellationToken cancellation)
    {
        using var lost = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var watch = WatchAsync(stream, lost);
        using var write = CancellationTokenSource.CreateLinkedTokenSource(lost.Token);
        using var idle = CancellationTokenSource.CreateLinkedTokenSource(lost.Token, replaced);
        var stalled = false;
        var stall = $"the peer accepted no data for {_context.Stall.TotalSeconds} s";
        try
        {
            while (!replaced.IsCancellationRequested)
            {
                idle.CancelAfter(_context.Quiet);
                await _queue.WaitAsync(idle.Token);
                stalled = true;
                await _writer.WriteQueuedAsync(stream, write);
                stalled = false;
            }

            return await DrainAsync(stream, watch);
        }
        catch (OperationCanceledException)
        {
            if (idle.IsCancellationRequested && !stalled && !lost.IsCancellationRequested)
            {
                _wasQuiet = !replaced.IsCancellationRequested;
                return await DrainAsync(stream, watch);
            }

            if (cancellation.IsCancellationRequested)
            {
                return "this node stopped, or the peer's address changed";
            }

            return !lost.IsCancellationRequested || IsTimeout(await watch) ? stall : "the peer hung up";
        }
        catch (Exception e)
        {
            // The kernel reports its timeout only once, to the write or to the read.
            await lost.CancelAsync();
            return IsTimeout(e) || IsTimeout(await watch) ? stall : e.GetBaseException().Message;
        }
        finally
        {
            await lost.CancelAsync();
            _ = await watch;
        }

        // The kernel has the same limit as the writer, and either may reach it first.
        static bool IsTimeout(Exception? e) => e?.GetBaseException() is SocketException { SocketErrorCode: SocketError.TimedOut };
    }

    /// <summary>
    /// Tells the peer that this is the end, and waits until it has read everything and closes the connection. If the next connection were
    /// opened earlier, the peer would close this one with unread frames.
    /// </summary>
    private static async Task<string> DrainAsync(SslStream stream, Task hungUp)
    {
        try
        {
            await stream.ShutdownAsync().WaitAsync(LinkLimits.Drain);
            await hungUp.WaitAsync(LinkLimits.Drain);
        }
        catch (Exception)
        {
            // The connection was lost, or is too slow. Frames under way may be lost.
        }

        return "the link is reopened with other keys";
    }

    /// <summary>
    /// Waits for the end of the connection. After its welcome the peer writes nothing, so any result of a read means that the connection
    /// ended. Returns the read's failure, if it had one.
    /// </summary>
    private static async Task<Exception?> WatchAsync(SslStream stream, CancellationTokenSource lost)
    {
        Exception? failure = null;
        try
        {
            _ = await stream.ReadAsync(new byte[1], lost.Token);
        }
        catch (Exception e)
        {
            failure = e;
        }

        // Not awaited: the writer continues in this cancellation, and waits for this result.
        _ = lost.CancelAsync();
        return failure;
    }

    private void LogLoss(IPEndPoint address, string reason)
    {
        // Log this only once until the next connection, because a peer that is down must not fill the log.
        if (!_lossLogged && !_stop.IsCancellationRequested)
        {
            _lossLogged = true;
            RingLog.LinkLost(_context.Logger, _context.NameOf(_peer), address, reason);
        }
    }

    /// <summary>The present connection. <see cref="Replaced"/> is cancelled when it has to be replaced.</summary>
    private sealed class Made(LinkKeys keys)
    {
        internal LinkKeys Keys { get; } = keys;

        internal CancellationTokenSource Replaced { get; } = new();
    }

    /// <summary>The peer's address. <see cref="Left"/> is cancelled when the address has changed.</summary>
    private sealed class Target(IPEndPoint address)
    {
        internal IPEndPoint Address { get; } = address;

        internal CancellationTokenSource Left { get; } = new();
    }
}
