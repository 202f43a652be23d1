using System.Net;

namespace MySqlHa.Model;

/// <summary>Where a client of a proxy port comes from, as far as the hosts of accounts are concerned.</summary>
public static class ClientAddress
{
    /// <summary>The address that the server would see if the client connected directly.</summary>
    /// <param name="client">Null: it came by a Unix socket.</param>
    /// <param name="proxy">The address from which the proxy reaches the server.</param>
    public static IPAddress Direct(IPAddress? client, IPAddress server, IPAddress proxy)
    {
        // A local client would reach another machine from the same address as the proxy.
        var sharesAddress = client is null || (IPAddress.IsLoopback(client) && !IPAddress.IsLoopback(server));
        return sharesAddress ? proxy : client!;
    }
}
