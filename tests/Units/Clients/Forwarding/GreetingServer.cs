using System.Net;
using System.Net.Sockets;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Tests.Units.Forwarding;

/// <summary>A fake mysqld. Sends its one-byte name as the greeting, then passes the connection to the test's handler.</summary>
internal sealed class GreetingServer : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _end = new();
    private readonly Func<Socket, CancellationToken, Task> _serve;
    private readonly Task _accepting;
    private int _open;
    private int _accepted;

    /// <param name="serve">Handles the connection after the greeting. If null, the server echoes.</param>
    public GreetingServer(char name, Func<Socket, CancellationToken, Task>? serve = null, bool greets = true)
    {
        _serve = serve ?? EchoAsync;
        Name = name;
        Id = NodeId.Parse(new string(char.IsAsciiHexDigit(name) ? name : 'f', 32));
        _listener.Start(4096);
        _accepting = AcceptAsync(greets);
    }

    public char Name { get; }

    public NodeId Id { get; }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public RouteTarget Target => new(Id, $"node-{Name}", "127.0.0.1", Port);

    /// <summary>The number of open connections. <see cref="Accepted"/> also counts the closed ones.</summary>
    public int Open => Volatile.Read(ref _open);

    public int Accepted => Volatile.Read(ref _accepted);

    public static async Task EchoAsync(Socket socket, CancellationToken cancellation)
    {
        var buffer = new byte[16 * 1024];
        while (await socket.ReceiveAsync(buffer, cancellation) is > 0 and var count)
        {
            await SendAllAsync(socket, buffer.AsMemory(0, count), cancellation);
        }
    }

    public static async Task SendAllAsync(Socket socket, ReadOnlyMemory<byte> bytes, CancellationToken cancellation = default)
    {
        while (bytes.Length > 0)
        {
            bytes = bytes[await socket.SendAsync(bytes, cancellation)..];
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _accepting; // first, because a stopped listener throws before it checks the token
        _listener.Stop();
    }

    private async Task AcceptAsync(bool greets)
    {
        try
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptSocketAsync(_end.Token), greets);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException)
        {
            // The test is over.
        }
    }

    private async Task ServeAsync(Socket socket, bool greets)
    {
        _ = Interlocked.Increment(ref _accepted);
        _ = Interlocked.Increment(ref _open);
        try
        {
            if (greets)
            {
                await SendAllAsync(socket, Encoding.ASCII.GetBytes([Name]), _end.Token);
            }

            await _serve(socket, _end.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException)
        {
            // The peer disconnected.
        }
        finally
        {
            socket.Dispose();
            _ = Interlocked.Decrement(ref _open);
        }
    }
}
