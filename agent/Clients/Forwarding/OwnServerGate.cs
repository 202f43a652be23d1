using MySqlHa.Model;

namespace MySqlHa.Forwarding;

/// <summary>What may pass to and from this node's own mysqld. It goes by the lease, because a thread may get the routes late.</summary>
internal sealed class OwnServerGate(ProxyOptions options)
{
    /// <summary>
    /// Whether the session's server is this node's own and the lease has ended: its answers might be older than those of another leader.
    /// </summary>
    public bool WouldBeLate(Session session) => IsOwn(session) && !options.LeaseRuns();

    /// <summary>Whether the session reads the binary log of this node's own server, which may be the leader by now.</summary>
    public bool MayReadLeader(Session session, ClientRoutes newest) =>
        session.Port == ClientPort.Binlog && IsOwn(session) && (options.LeaseRuns() || !newest.BinlogSources.Contains(session.Target!));

    private bool IsOwn(Session session) => session.Target!.Node == options.Self;
}
