namespace MySqlHa.Configuration;

/// <summary>
/// A node's proxy for clients. Its ports are from 1 to 65535, and differ from each other and from the node's other ports.
/// </summary>
/// <param name="Listen">An IP address of this node, or a wildcard.</param>
/// <param name="ReadWrite">The port for connections to the leader.</param>
/// <param name="ReadOnly">The port for connections to followers.</param>
/// <param name="MaxConnections">Maximum number of clients at the same time, 1 to 100,000.</param>
/// <param name="Threads">Number of threads that forward data, 1 to 64.</param>
/// <param name="MaxLag">A follower that lags more gets no new readers; 0.1 s to an hour.</param>
public sealed record ProxySettings(string Listen, int ReadWrite, int ReadOnly, int MaxConnections, int Threads, TimeSpan MaxLag)
{
    public const int SessionsPort = 6450;

    /// <summary>MySQL Router uses the ports up to 6450.</summary>
    public const int BinlogPort = 6451;

    public static readonly TimeSpan UsualWait = TimeSpan.FromSeconds(30);

    /// <summary>The port of the session proxy; null: the node runs none.</summary>
    public int? Sessions { get; init; } = SessionsPort;

    /// <summary>The port for readers of the binary log; null: none.</summary>
    public int? Binlog { get; init; } = BinlogPort;

    /// <summary>How long a command of a session waits for a leader; 0.1 s to an hour.</summary>
    public TimeSpan Wait { get; init; } = UsualWait;

    /// <summary>Readers of a follower that lags more are disconnected; at least <see cref="MaxLag"/>. Null: the default.</summary>
    public TimeSpan? CloseLag { get; init; }

    /// <summary>A lost named lock closes only the session that held it, and not the others of its job.</summary>
    public bool LostLockSparesJob { get; init; }
}
