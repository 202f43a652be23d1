using MySqlHa.Model;

namespace MySqlHa.Transport;

/// <summary>What a node needs to communicate on the ring.</summary>
/// <param name="Self">This node's id, which is in its certificate and its datagrams.</param>
/// <param name="BindHost">
/// The IP address to listen on. Outgoing connections and datagrams come from it too, because packet filters and peers identify nodes by it.
/// With <c>0.0.0.0</c> the kernel chooses.
/// </param>
/// <param name="Port">The port number for udp and tcp, 1 to 65535; 0 chooses a free one (see <see cref="RingTransport.Port"/>).</param>
/// <param name="Keys">The keys of the ring; whoever has one is a member.</param>
public sealed record RingOptions(NodeId Self, string BindHost, int Port, RingKeys Keys)
{
    /// <summary>
    /// If nothing was sent on a connection for this long, it is closed, and opened again when there is something to send. The nodes of one
    /// cluster communicate all the time. With other members of a large ring they only compare tables now and then.
    /// </summary>
    public TimeSpan Quiet { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>A write of at most 64 KiB that takes longer ends the connection, and loses its frames.</summary>
    public TimeSpan Stall { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Names a node in the log.</summary>
    public Func<NodeId, string> NameOf { get; init; } = node => node.Short;
}
