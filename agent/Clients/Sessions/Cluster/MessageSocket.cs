using System.Buffers;
using System.Net.WebSockets;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Threading.Channels;

namespace MySqlHa.Sessions;

/// <summary>JSON messages over a WebSocket, between a proxy and an agent. Both sides send at least once in a heartbeat.</summary>
public sealed class MessageSocket<TIn, TOut>(
    WebSocket socket, JsonTypeInfo<TIn> incoming, JsonTypeInfo<TOut> outgoing)
{
    /// <summary>
    /// With <see cref="MostQueued"/>, it bounds the memory that a faulty or stuck peer can take. Either ends the connection.
    /// </summary>
    private const int LongestMessage = 8 << 20;

    private const int MostQueued = 100_000;

    /// <summary>A frozen peer closes nothing, so silence ends the connection. Two late heartbeats do not.</summary>
    private const int SilentHeartbeats = 3;

    private readonly Channel<TOut> _queue = Channel.CreateBounded<TOut>(MostQueued);

    public void Send(TOut message)
    {
        if (!_queue.Writer.TryWrite(message))
        {
            socket.Abort();
        }
    }

    /// <summary>Returns when the other side has gone, is silent, or has sent nonsense.</summary>
    public async Task RunAsync(Action<TIn> receive, CancellationToken stopping)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task[] both = [ReceiveAsync(receive, ends), SendAsync(ends.Token)];
        _ = await Task.WhenAny(both);
        await ends.CancelAsync();
        try
        {
            await Task.WhenAll(both);
        }
        catch (Exception e) when (e is WebSocketException or IOException or JsonException
            or OperationCanceledException or ObjectDisposedException)
        {
            // The proxy connects again.
        }
    }

    private async Task ReceiveAsync(Action<TIn> receive, CancellationTokenSource ends)
    {
        var message = new ArrayBufferWriter<byte>();
        while (message.WrittenCount < LongestMessage)
        {
            ends.CancelAfter(SilentHeartbeats * SessionProxy.Heartbeat);
            var part = await socket.ReceiveAsync(message.GetMemory(1024), ends.Token);
            message.Advance(part.Count);
            if (part.EndOfMessage)
            {
                var received = JsonSerializer.Deserialize(message.WrittenSpan, incoming)
                    ?? throw new JsonException("a message is null");
                receive(received);
                message.ResetWrittenCount();
            }
        }
    }

    private async Task SendAsync(CancellationToken ends)
    {
        await foreach (var message in _queue.Reader.ReadAllAsync(ends))
        {
            var json = JsonSerializer.SerializeToUtf8Bytes(message, outgoing);
            await socket.SendAsync(json, WebSocketMessageType.Text, endOfMessage: true, ends);
        }
    }
}
