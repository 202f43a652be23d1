using System.Net.Sockets;
using System.Text;

namespace MySqlHa.Tests.Units.Forwarding;

/// <summary>A client of the proxy, with a deadline on every read.</summary>
internal sealed class ProxyClient : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(15);

    private ProxyClient(Socket socket) => Socket = socket;

    public Socket Socket { get; }

    public static async Task<ProxyClient> ConnectAsync(int port, int? receiveBuffer = null)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        if (receiveBuffer is { } size)
        {
            socket.ReceiveBufferSize = size;
        }

        await socket.ConnectAsync("127.0.0.1", port);
        return new ProxyClient(socket);
    }

    /// <summary>Returns the server's name, or an empty string if the connection closed first.</summary>
    public async Task<string> ReadGreetingAsync() => Encoding.ASCII.GetString(await ReadAsync(1));

    public async Task<string> AskAsync(string text)
    {
        await SendAsync(text);
        return Encoding.UTF8.GetString(await ReadAsync(Encoding.UTF8.GetByteCount(text)));
    }

    public Task SendAsync(string text) => GreetingServer.SendAllAsync(Socket, Encoding.UTF8.GetBytes(text));

    /// <summary>Reads the given number of bytes, or fewer if the connection closes.</summary>
    public async Task<byte[]> ReadAsync(int count)
    {
        using var late = new CancellationTokenSource(Deadline);
        var all = new byte[count];
        var read = 0;
        try
        {
            while (read < count && await Socket.ReceiveAsync(all.AsMemory(read), late.Token) is > 0 and var more)
            {
                read += more;
            }
        }
        catch (SocketException)
        {
            // Reset.
        }

        return all[..read];
    }

    /// <summary>Reads until the connection closes.</summary>
    public async Task<byte[]> ReadToEndAsync()
    {
        var all = new MemoryStream();
        while (await ReadAsync(1024) is { Length: > 0 } piece)
        {
            all.Write(piece);
        }

        return all.ToArray();
    }

    public void Dispose() => Socket.Dispose();
}
