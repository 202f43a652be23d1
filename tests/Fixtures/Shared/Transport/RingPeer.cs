using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;

namespace MySqlHa.Tests.Fixtures.Transport;

/// <summary>One node's transport, and all that it received and logged.</summary>
internal sealed class RingPeer : IRingReceiver, IAsyncDisposable
{
    private const string Greeting = "greeting ";

    private readonly RingTransport _transport;
    private long _submitted;

    internal RingPeer(RingKey key, string host, int port = 0, NodeId? id = null, Func<RingOptions, RingOptions>? change = null)
        : this(RingKeys.Of(key), host, port, id, change)
    {
    }

    internal RingPeer(RingKeys keys, string host, int port = 0, NodeId? id = null, Func<RingOptions, RingOptions>? change = null)
    {
        Id = id ?? NewId();
        Host = host;
        var options = new RingOptions(Id, host, port, keys);
        _transport = RingTransport.Start(change?.Invoke(options) ?? options, this, Log);
    }

    internal NodeId Id { get; }

    internal string Host { get; }

    internal int Port => _transport.Port;

    internal RingTransport Transport => _transport;

    internal RingCounters Counters => _transport.Counters;

    internal RecordedLog Log { get; } = new();

    /// <summary>The received frames, except the greetings of <see cref="ReachAsync"/>.</summary>
    internal ConcurrentQueue<(NodeId From, string Text)> Frames { get; } = [];

    internal ConcurrentQueue<string> Greetings { get; } = [];

    internal ConcurrentQueue<(string Host, int Port, string Text)> Datagrams { get; } = [];

    internal ConcurrentQueue<(NodeId From, long At)> Arrivals { get; } = [];

    /// <summary>Whether a thread-pool thread has delivered a message.</summary>
    internal bool UsedPool { get; private set; }

    /// <summary>Called for each frame before it is recorded. Reading resumes after it returns.</summary>
    internal Action BeforeFrame { get; set; } = () => { };

    internal static NodeId NewId() => NodeId.From(RandomNumberGenerator.GetBytes(16));

    internal void Send(RingPeer to, string text)
    {
        _ = Interlocked.Increment(ref _submitted);
        _transport.Send(to.Id, to.Host, to.Port, Encoding.UTF8.GetBytes(text));
    }

    /// <summary>Waits until every submitted frame is counted as sent or dropped. A frame may arrive before it is counted.</summary>
    internal Task WaitCountedAsync() => Eventually.HoldsAsync(
        "every submitted frame is counted",
        () => Counters.FramesSent + Counters.FramesDropped == Interlocked.Read(ref _submitted));

    internal void SendDatagram(RingPeer to, string text) => _transport.SendDatagram(to.Host, to.Port, Encoding.UTF8.GetBytes(text));

    /// <summary>Sends a unique text until it arrives, because frames may be lost while the link connects.</summary>
    internal async Task ReachAsync(RingPeer to)
    {
        var text = $"{Greeting}{Guid.NewGuid()}";
        await Eventually.HoldsAsync(
            $"a frame of {Host} reaches {to.Host}",
            () =>
            {
                Send(to, text);
                return to.Greetings.Contains(text);
            });
    }

    /// <summary>The longest gap between two frames from a peer.</summary>
    internal TimeSpan LongestSilence(RingPeer of)
    {
        var at = Arrivals.Where(a => a.From == of.Id).Select(a => a.At).ToList();
        return at.Zip(at.Skip(1)).Select(pair => Stopwatch.GetElapsedTime(pair.First, pair.Second)).DefaultIfEmpty().Max();
    }

    void IRingReceiver.OnDatagram(NodeId from, string fromHost, int fromPort, ReadOnlyMemory<byte> payload)
    {
        NoteThread();
        Datagrams.Enqueue((fromHost, fromPort, Encoding.UTF8.GetString(payload.Span)));
    }

    void IRingReceiver.OnFrame(NodeId from, ReadOnlyMemory<byte> payload)
    {
        NoteThread();
        var text = Encoding.UTF8.GetString(payload.Span);
        if (text.StartsWith(Greeting, StringComparison.Ordinal))
        {
            Greetings.Enqueue(text);
        }
        else
        {
            BeforeFrame();
            Frames.Enqueue((from, text));
            Arrivals.Enqueue((from, Stopwatch.GetTimestamp()));
        }
    }

    public ValueTask DisposeAsync() => _transport.DisposeAsync();

    private void NoteThread()
    {
        if (Thread.CurrentThread.IsThreadPoolThread)
        {
            UsedPool = true;
        }
    }
}
