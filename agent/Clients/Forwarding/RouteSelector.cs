using MySqlHa.Model;

namespace MySqlHa.Forwarding;

/// <summary>Chooses the server for a new client, by the routes of one thread.</summary>
internal sealed class RouteSelector(ServerLoads loads)
{
    public ClientRoutes Routes { get; set; } = ClientRoutes.None;

    /// <summary>
    /// For writing: the leader. For reading: a follower, or the leader if there is none. For the binary log: only a follower. Null: no
    /// server now. The server's load includes the client until <see cref="Left"/>.
    /// </summary>
    /// <param name="refused">The servers that refused this client.</param>
    public RouteTarget? Join(ClientPort port, IReadOnlyCollection<NodeId> refused) => port switch
    {
        ClientPort.ReadWrite => Joined(Routes.Writer, refused),
        ClientPort.ReadOnly => loads.JoinFewest(Routes.Readers, refused) ?? Joined(Routes.Writer, refused),
        _ => Joined(Routes.BinlogSources.FirstOrDefault(source => !refused.Contains(source.Node)), refused),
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
