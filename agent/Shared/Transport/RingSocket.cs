using System.Net;
using System.Net.Sockets;

namespace MySqlHa.Transport;

/// <summary>Creates and configures the ring's sockets.</summary>
internal static class RingSocket
{
    private const int TcpLevel = 6;
    private const int TcpUserTimeout = 18;

    /// <summary>
    /// Makes the socket send small frames at once. If the peer's kernel acknowledges nothing for the time <paramref name="silence"/>, the
    /// connection ends (TCP_USER_TIMEOUT, only on Linux). Otherwise the pauses between retransmissions would grow to minutes, and nothing
    /// would be sent for that long after the network is repaired.
    /// </summary>
    internal static void Tune(Socket socket, TimeSpan silence)
    {
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 5);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 2);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
        if (OperatingSystem.IsLinux())
        {
            socket.SetRawSocketOption(TcpLevel, TcpUserTimeout, BitConverter.GetBytes((int)silence.TotalMilliseconds));
        }
    }

    /// <summary>
    /// Binds two sockets, for udp and tcp, to the same port number, and listens. Port 0 chooses a number that is free for both.
    /// </summary>
    internal static (Socket Datagrams, Socket Listener) BindBoth(string host, int port)
    {
        if (!IPAddress.TryParse(host, out var address))
        {
            throw new RingBindException($"ring cannot listen on '{host}': it is not an IP address");
        }

        if (port is < 0 or > IPEndPoint.MaxPort)
        {
            throw new RingBindException($"ring cannot listen on port {port} of {host}: ports go from 1 to 65535");
        }

        // A port that is free for tcp may be in use for udp, so another one is tried. A fixed port is tried once.
        for (var attempt = port == 0 ? 20 : 1; ; attempt--)
        {
            var listener = Bind(address, port, ProtocolType.Tcp);
            try
            {
                listener.Listen(512);
                return (Bind(address, ((IPEndPoint)listener.LocalEndPoint!).Port, ProtocolType.Udp), listener);
            }
            catch (RingBindException) when (attempt > 1)
            {
                listener.Dispose();
            }
            catch
            {
                listener.Dispose();
                throw;
            }
        }
    }

    private static Socket Bind(IPAddress address, int port, ProtocolType protocol)
    {
        var socket = new Socket(address.AddressFamily, protocol == ProtocolType.Udp ? SocketType.Dgram : SocketType.Stream, protocol);
        try
        {
            socket.Bind(new IPEndPoint(address, port));
            return socket;
        }
        catch (SocketException e)
        {
            socket.Dispose();
            var why = e.SocketErrorCode switch
            {
                SocketError.AddressAlreadyInUse => "another process has it",
                SocketError.AddressNotAvailable => "this machine does not have that address",
                SocketError.AccessDenied => "this user may not use that port",
                _ => e.Message,
            };
            var name = protocol == ProtocolType.Udp ? "udp" : "tcp";
            throw new RingBindException($"ring cannot listen on {new IPEndPoint(address, port)}/{name}: {why}", e);
        }
    }
}
