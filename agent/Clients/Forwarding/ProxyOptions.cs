using System.Net.Sockets;
using MySqlHa.Model;

namespace MySqlHa.Forwarding;

/// <summary>Addresses and limits of the proxy.</summary>
/// <param name="Host">An IP address of this node, or a wildcard.</param>
/// <param name="ReadWritePort">The port to the leader: 6446 by default; 0: any free port.</param>
/// <param name="ReadOnlyPort">The port to followers: 6447 by default; 0: any free port.</param>
public sealed record ProxyOptions(string Host, int ReadWritePort = 6446, int ReadOnlyPort = 6447)
{
    /// <summary>The node that the proxy is on.</summary>
    public NodeId Self { get; init; }

    /// <summary>
    /// Whether this node's lease as leader is still running, by the clock and independent of the agent's loop. The proxy's threads check it
    /// before each piece of data between a writer and this node's mysqld. So a machine that was suspended answers nobody through the proxy.
    /// Readers of the binary log get data only while it does not run, because no promotion begins without it.
    /// </summary>
    public Func<bool> LeaseRuns { get; init; } = () => true;

    /// <summary>Null: clients get the accounts of the proxy's address.</summary>
    public IHostLimits? HostLimits { get; init; }

    /// <summary>
    /// For the audit: gets the node, the client of each new connection to its server, and a function that tells whether the connection
    /// still exists. It must not block. Null: the audit is off.
    /// </summary>
    public Action<NodeId, ProxiedClient, Func<bool>>? Greeted { get; init; }

    /// <summary>The result of <see cref="ClientProxy.ListenForBinlog"/>, which the caller disposes of after the proxy.</summary>
    public Socket? BinlogListener { get; init; }

    /// <summary>
    /// The most clients on the port for the binary log. Two nodes with outdated reports may forward a client to each other, and this ends
    /// the circle before it takes the room of other clients.
    /// </summary>
    public int MostBinlogReaders { get; init; } = 200;

    /// <summary>The number of threads, 1 to 64. Each client stays on one thread.</summary>
    public int Threads { get; init; } = 1;

    /// <summary>The most clients at the same time on all ports together, 1 to 100,000. Each needs two file descriptors.</summary>
    public int MostConnections { get; init; } = 10_000;

    /// <summary>How many files this process may open. If that is too few, the limit of clients is lower.</summary>
    public int MostFiles { get; init; } = int.MaxValue;

    /// <summary>The name of the limit, for the message to refused clients.</summary>
    internal string Limit { get; init; } = "proxy.max-connections";

    /// <summary>The most clients that wait for a server at the same time; further ones are refused at once.</summary>
    public int MostWaiting { get; init; } = 2_000;

    /// <summary>How long a client waits for a server before it gets an error.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a server may take to accept a connection.</summary>
    public TimeSpan ConnectWithin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// When its epoch is closed, how long a client may wait for the answer to its last request. Clients without one are disconnected at
    /// once.
    /// </summary>
    public TimeSpan LastAnswer { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How many bytes may be buffered for slow peers by all connections together. Above that, each connection may buffer only 4 KiB, and
    /// the rest waits at its sender.
    /// </summary>
    public long MostHeld { get; init; } = 64 * 1024 * 1024;
}

/// <summary>The proxy cannot listen: one sentence that names the key, the address and why.</summary>
public sealed class ProxyListenException(string message, Exception? inner = null) : Exception(message, inner);
