namespace MySqlHa.Infra.Plan;

/// <summary>The ports of every node; the agent's own defaults.</summary>
internal static class Ports
{
    public const int Ssh = 22;

    /// <summary>Census and API.</summary>
    public const int Http = 9631;

    /// <summary>Gossip (udp) and ring connections (tcp).</summary>
    public const int Ring = 9638;

    public const int Mysql = 3306;

    /// <summary>Routes to the leader, on every node and on the load balancer. This port and the next match MySQL Router's.</summary>
    public const int Writers = 6446;

    /// <summary>Routes to the followers.</summary>
    public const int Readers = 6447;

    /// <summary>Routes to the leader, and keeps connections open when the leader changes.</summary>
    public const int Sessions = 6450;

    /// <summary>Routes readers of the binary log to a follower, and never to the leader.</summary>
    public const int Binlog = 6451;
}
