namespace MySqlHa.Model;

/// <summary>For the audit: who is behind a proxy's connection to a server.</summary>
/// <param name="Connection">The server's id of the connection; 0: it is not known.</param>
/// <param name="Client">The client's IP address.</param>
public sealed record ProxiedClient(uint Connection, string Client)
{
    /// <summary>The name of an account for which the proxy has refused the client; null: the connection goes on.</summary>
    public string? Refused { get; init; }

    /// <summary>A reader of the binary log may pass two proxies. The first one names its own address and port towards the second.</summary>
    public string? Through { get; init; }

    /// <summary>The second one names the address and port of its client, which may be such a first one.</summary>
    public string? From { get; init; }
}

/// <summary>The clients of a session proxy on one node's server.</summary>
public sealed record ProxiedClients(NodeId Server, IReadOnlyList<ProxiedClient> Clients);
