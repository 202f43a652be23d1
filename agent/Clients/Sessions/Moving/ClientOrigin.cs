using System.Net;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Where a client comes from. The server sees only the proxy.</summary>
internal static class ClientOrigin
{
    /// <summary>Proxies beside different applications all see a loopback address.</summary>
    public static ClientJob JobOf(Wire client, LoginRequest request)
    {
        var address = IsLocal(client)
            ? $"{client.Remote ?? IPAddress.Loopback} of {Environment.MachineName}"
            : $"{client.Remote}";
        var process = request.Attribute("_pid"u8) is { Length: <= 20 } id ? id : "";
        return new ClientJob(address, request.UserName, process);
    }

    public static bool IsSecure(Wire client, SessionProxyOptions options) =>
        client.IsSecure || (IsLocal(client) && options.TrustsLocalClients);

    /// <summary>The address that the server would see if the client connected directly.</summary>
    public static IPAddress DirectAddress(Wire client, ServerLink link, IPAddress proxyAddress)
    {
        if (client.Remote is null)
        {
            return proxyAddress;
        }

        // A local client would reach another machine from the same address as the proxy.
        var sharesAddress = IsLocal(client) && !IPAddress.IsLoopback(link.Wire.Remote!);
        return sharesAddress ? proxyAddress : client.Remote;
    }

    public static SqlError Denied(string user, IPAddress from)
    {
        var text = $"Access denied for user '{user}'@'{from}'"
            + "; an account that is limited by host or certificate needs a proxy beside the application, or a direct connection";
        return SqlError.Of(SqlError.AccessDenied, "28000", text);
    }

    private static bool IsLocal(Wire client) =>
        client.Remote is null || IPAddress.IsLoopback(client.Remote);
}
