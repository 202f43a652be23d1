using System.Net;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Where a client comes from. The server sees only the proxy.</summary>
internal static class ClientOrigin
{
    /// <summary>The digits of a 64-bit number. The client chooses the text, and all proxies get it.</summary>
    private const int LongestProcessId = 20;

    /// <summary>Proxies beside different applications all see a loopback address.</summary>
    public static ClientJob JobOf(Wire client, LoginRequest request)
    {
        var address = IsLocal(client)
            ? $"{client.Remote ?? IPAddress.Loopback} of {Environment.MachineName}"
            : $"{client.Remote}";
        var process = request.Attribute("_pid"u8) is { Length: <= LongestProcessId } id ? id : "";
        return new ClientJob(address, request.UserName, process);
    }

    /// <summary>Throws if the server would refuse the client from its own address, or without TLS. False: no agent can tell now.</summary>
    public static async Task<bool> AdmitAsync(SessionProxy proxy, Wire client, string user, BackendConnection link, IPAddress proxyAddress)
    {
        var isSecure = IsSecure(client, proxy.Options);
        var from = ClientAddress.Direct(client.Remote, link.Wire.Remote!, proxyAddress);
        if (isSecure && from.Equals(proxyAddress))
        {
            return true;
        }

        var question = new AdmissionQuestion(user, $"{from}", $"{proxyAddress}", !isSecure);
        var admission = await proxy.Agents.AdmitAsync(question);
        return admission switch
        {
            null => false,
            { SameAccount: false } => throw new RefusedException(Denied(user, from)),
            { NeedsTls: true } when !isSecure => throw new RefusedException(SqlError.NeedsTls),
            _ => true,
        };
    }

    private static bool IsSecure(Wire client, SessionProxyOptions options) =>
        client.IsSecure || (IsLocal(client) && options.TrustsLocalClients);

    public static SqlError Denied(string user, IPAddress from)
    {
        var text = $"Access denied for user '{user}'@'{from}'"
            + "; an account that is limited by host or certificate needs a proxy beside the application, or a direct connection";
        return SqlError.Of(SqlError.AccessDenied, "28000", text);
    }

    private static bool IsLocal(Wire client) =>
        client.Remote is null || IPAddress.IsLoopback(client.Remote);
}
