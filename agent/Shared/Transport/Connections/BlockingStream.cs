using System.Net.Sockets;

namespace MySqlHa.Transport;

/// <summary>
/// A connection for an <see cref="OwnThread"/>: its asynchronous calls block too, and a cancellation shuts the socket down. After one real
/// asynchronous call, .NET would pass all later data of the socket through its event thread and the thread pool.
/// </summary>
internal sealed class BlockingStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        ValueTask.FromResult(Until(() => Read(buffer.Span), cancellationToken));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _ = Until(
            () =>
            {
                Write(buffer.Span);
                return buffer.Length;
            },
            cancellationToken);
        return ValueTask.CompletedTask;
    }

    /// <summary>Waits for the first bytes, and leaves them in the socket. Returns how many there are.</summary>
    internal int Peek(byte[] buffer, CancellationToken cancellation) => Until(() => Socket.Receive(buffer, SocketFlags.Peek), cancellation);

    private int Until(Func<int> call, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        using var ending = cancellation.UnsafeRegister(static stream => ((BlockingStream)stream!).End(), this);
        try
        {
            var count = call();
            cancellation.ThrowIfCancellationRequested();
            return count;
        }
        catch (Exception e) when (e is IOException or SocketException && cancellation.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellation);
        }
    }

    private void End()
    {
        try
        {
            Socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection has ended already.
        }
    }
}
