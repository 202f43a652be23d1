using System.Net;
using System.Net.Sockets;

namespace MySqlHa.Sessions;

/// <summary>Waits for a proxy's greeting, as a client does. The kernel accepts connections for a frozen process too.</summary>
public static class PortProbe
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private const int HeaderLength = 4;
    private const byte ProtocolVersion = 10;

    /// <summary>Empty: it greets.</summary>
    public static async Task<string> ProblemAsync(
        IPEndPoint port, TimeSpan patience, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(patience);
        try
        {
            using var client = new TcpClient(port.AddressFamily);
            await client.ConnectAsync(port, limit.Token);
            var first = new byte[HeaderLength + 1];
            await client.GetStream().ReadExactlyAsync(first, limit.Token);
            return first[HeaderLength] == ProtocolVersion
                ? ""
                : $"port {port.Port} turns clients away; see proxy.log and proxy.max-connections";
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return $"port {port.Port} does not answer; see proxy.log, and kill the process 'mysqlha proxy' if it hangs";
        }
    }
}
