using MySqlHa.Model;

namespace MySqlHa.Forwarding;

/// <summary>Chooses the server for a new client, by the routes of one thread.</summary>
internal sealed class RouteSelector(ServerLoads loads, NodeId self)
{
    public ClientRoutes Routes { get; set; } = ClientRoutes.None;

    /// <summary>
    /// For writing: the leader. For reading: a follower, or the leader if there is none. For the binary log: only a follower. Null: no
    /// server now. The server's load includes the client until <see cref="Left"/>.
    /// </summary>
    public RouteTarget? Join(Session session) => session.Port switch
    {
        ClientPort.ReadWrite => Joined(Routes.Writer, session.Refused),
        ClientPort.ReadOnly => loads.JoinFewest(Routes.Readers, session.Refused) ?? Joined(Routes.Writer, session.Refused),
        _ => Joined(BinlogSources(session).FirstOrDefault(source => !session.Refused.Contains(source.Node)), session.Refused),
    };

    /// <summary>
    /// Whether a client's next connection may reach another server. Some readers of the binary log kill their former connection by its id
    /// when they reconnect.
    /// </summary>
    public bool MayChooseOther(ClientPort port) => port == ClientPort.Binlog || (port == ClientPort.ReadOnly && Routes.Readers.Length > 1);

    /// <summary>
    /// The server at which a writer may begin its login before any server is writable; null: none. The server's load includes the client.
    /// </summary>
    public RouteTarget? JoinEarly(bool readWrite, IReadOnlyCollection<NodeId> refused) =>
        readWrite && Routes.Writer is null ? Joined(Routes.Next, refused) : null;

    /// <summary>
    /// The next leader, if the present one is about to stop: new writers begin their logins there. Null: none. The server's load includes
    /// the client.
    /// </summary>
    public RouteTarget? JoinSuccessor(bool readWrite, IReadOnlyCollection<NodeId> refused) =>
        readWrite ? Joined(Routes.Successor, refused) : null;

    public void Left(NodeId node) => loads.Leave(node);

    /// <summary>Two followers may each take the other for the better one, so a reader that comes from another one stays here.</summary>
    private IEnumerable<RouteTarget> BinlogSources(Session session)
    {
        var client = $"{(session.Peer ?? SocketCalls.PeerOf(session.Client.Socket))?.Address}";
        var isForwarded = Routes.BinlogSources.Any(source => source.Node != self && source.Host == client);
        return isForwarded ? Routes.BinlogSources.OrderBy(source => source.Node != self) : Routes.BinlogSources;
    }

    private RouteTarget? Joined(RouteTarget? target, IReadOnlyCollection<NodeId> refused)
    {
        if (target is null || refused.Contains(target.Node))
        {
            return null;
        }

        loads.Join(target.Node);
        return target;
    }
}
