namespace MySqlHa.Model;

/// <summary>The proxy's address on the answering node, and its counters since its start.</summary>
/// <param name="Host">An IP address of the node; a wildcard: all of them.</param>
/// <param name="ReadWrite">The port to the leader.</param>
/// <param name="ReadOnly">The port to followers.</param>
/// <param name="MaxConnections">The limit for clients of the agent's ports together.</param>
public sealed record ProxyView(string Host, ProxyPortView ReadWrite, ProxyPortView ReadOnly, int MaxConnections)
{
    /// <summary>The port for readers of the binary log; null: it is off or taken.</summary>
    public ProxyPortView? Binlog { get; init; }

    /// <summary>Clients that had to wait for a server. <see cref="WaitedInVain"/> counts those that got none.</summary>
    public long Waited { get; init; }
    public long WaitedInVain { get; init; }

    /// <summary>Clients that were refused at once, as too many were connected or waited.</summary>
    public long TurnedAway { get; init; }

    /// <summary>
    /// Connections closed because the leader's epoch ended. <see cref="ClosedByServing"/> counts readers whose server stopped serving.
    /// </summary>
    public long ClosedByEpoch { get; init; }
    public long ClosedByServing { get; init; }

    /// <summary>Failed attempts to connect to a server.</summary>
    public long ConnectFailed { get; init; }

    /// <summary>Bytes forwarded in both directions.</summary>
    public long Bytes { get; init; }

    /// <summary>The node's session proxy; null: it does not run.</summary>
    public SessionProxyView? Sessions { get; init; }

    /// <summary>On the leader: the session proxies that run beside applications.</summary>
    public IReadOnlyList<SessionProxyView> Sidecars { get => field ?? []; init; }
}

/// <param name="Clients">The clients that are connected now.</param>
/// <param name="Accepted">The connections accepted since the start.</param>
public sealed record ProxyPortView(int Port, long Clients, long Accepted);
