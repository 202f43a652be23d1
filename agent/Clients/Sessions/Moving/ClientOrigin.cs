using System.Net;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Where a client comes from. The server sees only the proxy.</summary>
internal static class ClientOrigin
{
    /// <summary>The digits of a 64-bit number. The client chooses the text, and all proxies get it.</summary>
    private const int LongestProcessId = 20;

    private const int BeatsUntilNaming = 10;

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
        var refusal = admission switch
        {
            { SameAccount: false } => Denied(user, from),
            { NeedsTls: true } when !isSecure => SqlError.NeedsTls,
            _ => null,
        };
        if (refusal is not null)
        {
            proxy.Agents.Name(link.Target, [new ProxiedClient(0, $"{from}") { Refused = user }]);
            throw new RefusedException(refusal);
        }

        return admission is not null;
    }

    /// <summary>Tells the audit whose connection this is, before its login.</summary>
    public static void Name(SessionProxy proxy, Wire client, BackendConnection link)
    {
        var from = ClientAddress.Direct(client.Remote, link.Wire.Remote!, link.Wire.Local!);
        if (!from.Equals(link.Client))
        {
            link.Client = from;
            NameAll(proxy, [link]);
        }
    }

    /// <summary>An audit may have begun after the sessions, or its agent was away.</summary>
    public static void NameAgain(SessionProxy proxy, IEnumerable<Attachment> sessions, long beats)
    {
        if (beats % BeatsUntilNaming == 0 && proxy.Cluster.Gate is { IsOpen: true } gate)
        {
            NameAll(proxy, sessions.Select(session => session.Link).OfType<BackendConnection>().Where(link => link.Term == gate.Term));
        }
    }

    private static void NameAll(SessionProxy proxy, IEnumerable<BackendConnection> links)
    {
        foreach (var same in proxy.Agents.AreAuditing ? links.GroupBy(link => link.Target) : [])
        {
            proxy.Agents.Name(same.Key, [.. same.Select(link => new ProxiedClient(link.Greeting.Connection, $"{link.Client}"))]);
        }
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
