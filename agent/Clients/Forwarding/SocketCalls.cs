using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using MySqlHa.Linux;

namespace MySqlHa.Forwarding;

/// <summary>
/// Non-blocking sockets by file descriptor. .NET's sockets hand each completion to another thread, which costs more than the two system
/// calls that a message needs.
/// </summary>
internal static unsafe class SocketCalls
{
    public const int WouldBlock = 11;
    public const int InProgress = 115;
    public const int TooManyFilesHere = 24;
    public const int TooManyFiles = 23;
    public const int NoMemory = 12;
    public const int NoBuffers = 105;
    private const int Stream = 1;
    private const int Tcp = 6;
    private const int Write = 1;

    /// <summary>Accepts the next client; -1: an error.</summary>
    public static int Accept(int listener)
    {
        int client;
        do
        {
            client = Libc.accept4(listener, null, null, Libc.NonBlocking | Libc.CloseOnExec);
        }
        while (client < 0 && Marshal.GetLastPInvokeError() == Libc.Interrupted);
        if (client >= 0)
        {
            Prepare(client);
        }

        return client;
    }

    /// <summary>
    /// Begins to connect to the server; -1: not even that is possible. An error shows when the socket is ready for writing.
    /// </summary>
    /// <param name="from">Null: the kernel chooses the address.</param>
    public static int Connect(IPEndPoint server, IPAddress? from = null)
    {
        var address = server.Serialize();
        var socket = Libc.socket((int)address.Buffer.Span[0], Stream | Libc.NonBlocking | Libc.CloseOnExec, Tcp);
        if (socket < 0)
        {
            return -1;
        }

        Prepare(socket);
        fixed (byte* bytes = address.Buffer.Span)
        {
            var hasFailed = (from is not null && !Bind(socket, from)) || Libc.connect(socket, bytes, (uint)address.Size) < 0;
            if (hasFailed && Marshal.GetLastPInvokeError() is not (InProgress or Libc.Interrupted))
            {
                Close(socket);
                return -1;
            }
        }

        return socket;
    }

    /// <summary>Two local sockets that are connected to each other; null: an error.</summary>
    public static (int, int)? Pair()
    {
        const int Local = 1;
        var sockets = stackalloc int[2];
        return Libc.socketpair(Local, Stream | Libc.NonBlocking | Libc.CloseOnExec, 0, sockets) == 0 ? (sockets[0], sockets[1]) : null;
    }

    /// <summary>The peer's address as a server names it; null: an error.</summary>
    public static IPEndPoint? PeerOf(int socket) => EndOf(socket, ofPeer: true) switch
    {
        { Address.IsIPv4MappedToIPv6: true } mapped => new IPEndPoint(mapped.Address.MapToIPv4(), mapped.Port),
        var peer => peer,
    };

    /// <summary>Whether the server has accepted the connection.</summary>
    public static bool IsConnected(int socket)
    {
        var address = stackalloc byte[128];
        var length = 128U;
        return Libc.getpeername(socket, address, &length) == 0;
    }

    /// <summary>The address and port by which the peer knows this socket; null: an error.</summary>
    public static IPEndPoint? OwnEnd(int socket) => EndOf(socket, ofPeer: false);

    /// <summary>The error of a connection; 0: none so far.</summary>
    public static int ErrorOf(int socket)
    {
        const int Error = 4;
        int error = 0;
        var length = (uint)sizeof(int);
        return Libc.getsockopt(socket, Libc.SocketLevel, Error, &error, &length) < 0 ? Marshal.GetLastPInvokeError() : error;
    }

    /// <summary>The number of bytes received; 0: the peer has finished sending; negative: an error.</summary>
    public static int Receive(int socket, Span<byte> buffer)
    {
        fixed (byte* bytes = buffer)
        {
            nint count;
            do
            {
                count = Libc.recv(socket, bytes, (nuint)buffer.Length, 0);
            }
            while (count < 0 && Marshal.GetLastPInvokeError() == Libc.Interrupted);
            return count < 0 ? -Marshal.GetLastPInvokeError() : (int)count;
        }
    }

    /// <summary>The number of bytes that the kernel accepted; negative: an error.</summary>
    public static int Send(int socket, ReadOnlySpan<byte> data)
    {
        fixed (byte* bytes = data)
        {
            nint count;
            do
            {
                count = Libc.send(socket, bytes, (nuint)data.Length, Libc.NoSignal);
            }
            while (count < 0 && Marshal.GetLastPInvokeError() == Libc.Interrupted);
            return count < 0 ? -Marshal.GetLastPInvokeError() : (int)count;
        }
    }

    /// <summary>Whether the peer has acknowledged nothing for a minute, although bytes are under way to it.</summary>
    public static bool IsLost(int socket)
    {
        const int Information = 11, Unacknowledged = 6, SinceAcknowledged = 14, Fields = 26; // TCP_INFO; positions in struct tcp_info
        var fields = stackalloc uint[Fields];
        uint length = Fields * sizeof(uint);
        return Libc.getsockopt(socket, Tcp, Information, fields, &length) == 0
            && fields[Unacknowledged] > 0 && fields[SinceAcknowledged] > 60_000;
    }

    /// <summary>Tells the peer that nothing more will be sent.</summary>
    public static void EndSending(int socket) => _ = Libc.shutdown(socket, Write);

    public static void Close(int socket) => _ = Libc.close(socket);

    private static IPEndPoint? EndOf(int socket, bool ofPeer)
    {
        var address = new SocketAddress(AddressFamily.InterNetworkV6); // it has room for either family, and the kernel sets that
        var length = (uint)address.Size;
        fixed (byte* bytes = address.Buffer.Span)
        {
            var result = ofPeer ? Libc.getpeername(socket, bytes, &length) : Libc.getsockname(socket, bytes, &length);
            return result == 0 ? (IPEndPoint)new IPEndPoint(IPAddress.Any, 0).Create(address) : null;
        }
    }

    /// <summary>The port is chosen only with the connection, so that connections to different servers can share it.</summary>
    private static bool Bind(int socket, IPAddress own)
    {
        const int Ip = 0, NoPortYet = 24;
        Set(socket, Ip, NoPortYet, 1);
        var address = new IPEndPoint(own, 0).Serialize();
        fixed (byte* bytes = address.Buffer.Span)
        {
            return Libc.bind(socket, bytes, (uint)address.Size) == 0;
        }
    }

    /// <summary>
    /// Small messages are sent at once. If a peer disappears silently, keepalive probes detect that on an idle connection within about a
    /// minute (after 30 s, every 10 s), and <see cref="IsLost"/> on others. A client that stops reading for long stays connected: mysqld
    /// decides how long it waits for that (net_write_timeout), and programs such as mysqldump make it wait for hours.
    /// </summary>
    private static void Prepare(int socket)
    {
        const int KeepAlive = 9, NoDelay = 1, IdleSeconds = 4, IntervalSeconds = 5, ProbeCount = 6;
        Set(socket, Tcp, NoDelay, 1);
        Set(socket, Libc.SocketLevel, KeepAlive, 1);
        Set(socket, Tcp, IdleSeconds, 30);
        Set(socket, Tcp, IntervalSeconds, 10);
        Set(socket, Tcp, ProbeCount, 3);
    }

    private static void Set(int socket, int level, int option, int value) =>
        _ = Libc.setsockopt(socket, level, option, &value, sizeof(int));
}
