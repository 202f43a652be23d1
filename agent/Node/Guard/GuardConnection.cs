using System.Net.Sockets;
using System.Text;

namespace MySqlHa.Guard;

/// <summary>
/// A connection between agent and guard that carries the same lines as their files. A write to a file can wait for a busy disk for longer
/// than a lease lasts; no call of this class ever waits.
/// </summary>
public sealed class GuardConnection : IDisposable
{
    private const int LongestLine = 256;
    private readonly Socket _socket;

    private GuardConnection(Socket socket)
    {
        _socket = socket;
        _socket.Blocking = false;
    }

    /// <summary>The other side has ended, or has not read for so long that a line was lost.</summary>
    public bool IsBroken { get; private set; }

    internal int Descriptor => (int)_socket.Handle;

    /// <summary>The agent's side. Null: no guard listens.</summary>
    public static GuardConnection? TryConnect(string runDirectory)
    {
        var socket = NewSocket();
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(GuardFiles.Socket(runDirectory)));
            return new GuardConnection(socket);
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    public void Send(string line)
    {
        _ = _socket.Send(Encoding.ASCII.GetBytes(line), SocketFlags.None, out var error);
        IsBroken |= error != SocketError.Success;
    }

    /// <summary>The newest line since the last call; null: none has arrived.</summary>
    public string? ReadNewest()
    {
        Span<byte> bytes = stackalloc byte[LongestLine];
        string? newest = null;
        while (true)
        {
            var length = _socket.Receive(bytes, SocketFlags.None, out var error);
            if (error == SocketError.ConnectionReset)
            {
                // The other side has ended with unread lines. Its own lines can still be read.
                continue;
            }

            if (error != SocketError.Success || length == 0)
            {
                IsBroken |= error != SocketError.WouldBlock;
                return newest;
            }

            newest = Encoding.ASCII.GetString(bytes[..length]);
        }
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>The guard's side. The caller holds the guard's lock, so a socket that exists is left from an earlier guard.</summary>
    internal static Socket Listen(string runDirectory)
    {
        var path = GuardFiles.Socket(runDirectory);
        File.Delete(path);
        var listener = NewSocket();
        listener.Bind(new UnixDomainSocketEndPoint(path));
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        listener.Listen();
        return listener;
    }

    internal static GuardConnection Accept(Socket listener) => new(listener.Accept());

    private static Socket NewSocket() => new(AddressFamily.Unix, SocketType.Seqpacket, ProtocolType.Unspecified) { Blocking = false };
}
