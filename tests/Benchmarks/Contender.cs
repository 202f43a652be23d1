namespace MySqlHa.Tests.Benchmarks;

/// <summary>A measured system or route.</summary>
/// <param name="Id">The key in the raw numbers, also matched by the arguments of tests/benchmark.</param>
/// <param name="Name">The display name.</param>
/// <param name="Colour">The CSS class in plots.</param>
internal sealed record Contender(string Id, string Name, string Colour)
{
    /// <summary>A commit does not wait for the sync of the redo log.</summary>
    private const string LazyRedo = "innodb_flush_log_at_trx_commit = 2";

    public static Contender Lan { get; } = new("ours-lan", "MySqlHaStack, direct", "ours");

    public static Contender Sessions { get; } = new("session-proxy", "MySqlHaStack, port 6450", "ours");

    public static Contender NativeLan { get; } = new("ours-native", "MySqlHaStack, direct, native", "ours");

    public static Contender NativeSessions { get; } = new("native-proxy", "MySqlHaStack, port 6450, native", "ours");

    public static Contender Fast { get; } = new("ours-fast", "MySqlHaStack, port 6450, fast", "ours");

    public static Contender GroupDefault { get; } = new("gr-default", "Group Replication, defaults", "group");

    public static Contender GroupTuned { get; } = new("gr-tuned", "Group Replication, tuned", "group");

    public static Contender GroupLazy { get; } = new("gr-lazy", "Group Replication, tuned, without the redo sync", "group");

    public static Contender Bare { get; } = new("bare", "the same servers without agents", "alone");

    public static Contender OneFlush { get; } = new("ours-one-flush", "MySqlHaStack, direct, one flush", "ours");

    public static Contender Single { get; } = new("single", "one server, no replication", "alone");

    /// <summary>
    /// For measuring routes to the leader: its servers accept many clients, without TLS. Its lease is three times as long, to avoid a
    /// failover while a thousand clients at full speed starve the agents.
    /// </summary>
    public static Contender LanPlain { get; } = new("ours-lan-plain", "MySqlHaStack, clients without TLS", "ours");

    /// <summary>
    /// For measuring backups. Its lease is longer too, because all nodes, their copies and their restores share one machine.
    /// </summary>
    public static Contender BackedUp { get; } = new("ours-backup", "MySqlHaStack, with backups", "ours");

    public static Contender Small { get; } = new("ours-small", "memory: small", "ours");

    public static Contender Sized { get; } = new("ours-sized", "memory: 2G", "ours");

    public static IReadOnlyList<Contender> All { get; } =
        [Sessions, Fast, Lan, NativeLan, GroupDefault, GroupTuned, LanPlain, BackedUp, Small, Sized];

    public static Contender OwnProxy { get; } = new("own-proxy", "MySqlHaStack, port 6446", "ours");

    public static Contender Haproxy { get; } = new("haproxy", "HAProxy", "group");

    public static Contender Router { get; } = new("mysql-router", "MySQL Router", "group");

    public static Contender Direct { get; } = new("direct", "direct to the leader", "alone");

    /// <summary>The routes from clients to the leader, measured side by side on one cluster.</summary>
    public static IReadOnlyList<Contender> Routes { get; } = [OwnProxy, Haproxy, Router, Direct];

    /// <summary>The routes that can end the client's TLS and open their own to the server.</summary>
    public static IReadOnlyList<Contender> TlsRoutes { get; } = [Sessions, NativeSessions, Router];

    /// <summary>The systems whose commits are measured.</summary>
    public static IReadOnlyList<Contender> Writing { get; } = BenchmarkPlan.Machines.Count > 0
        ? [Lan, OneFlush, Bare, GroupTuned, GroupLazy, Single]
        : [Lan, NativeLan, OneFlush, Bare, GroupTuned, GroupLazy, Single];

    /// <summary>In the order of the report's rows.</summary>
    public static IReadOnlyList<Contender> Named { get; } =
    [
        Sessions, NativeSessions, Fast, Lan, NativeLan, OneFlush, Bare, GroupDefault, GroupTuned, GroupLazy, Single, LanPlain, BackedUp,
        Small, Sized, .. Routes,
    ];

    /// <summary>
    /// Settings known to shorten Group Replication's failover (no delay between suspicion and expulsion) and to make commits cheaper with
    /// one primary (a single consensus leader). The five seconds before a suspicion are not configurable.
    /// </summary>
    public static IReadOnlyList<string> GroupTuning { get; } =
    [
        "loose_group_replication_member_expel_timeout = 0",
        "loose_group_replication_paxos_single_leader = ON",
    ];

    /// <summary>Whether its failovers are measured with clients that connect to the servers.</summary>
    public bool FailsOver => this == Lan || this == GroupDefault || this == GroupTuned;

    /// <summary>Whether its CPU and memory are measured.</summary>
    public bool ShowsCosts => this == Lan || this == NativeLan || this == GroupDefault;

    /// <summary>Whether the routes to its leader are measured, and nothing else.</summary>
    public bool Races => this == LanPlain;

    /// <summary>Whether its backups are measured, and nothing else.</summary>
    public bool BacksUp => this == BackedUp;

    /// <summary>Whether the effect of its memory is measured, and nothing else.</summary>
    public bool ShowsSizing => this == Small || this == Sized;

    public BenchmarkedCluster Cluster(BenchmarkNetwork network, string home)
    {
        var own = Path.Combine(home, Id);
        return this == Lan || this == Sessions ? new AgentCluster(network, own, "lan")
            : this == NativeLan ? new AgentCluster(network, own, "lan") { IsNative = true }
            : this == Fast ? new AgentCluster(network, own, "fast")
            : this == LanPlain ? new AgentCluster(network, own, "balanced", ProxyRace.Settings)
            : this == BackedUp ? new AgentCluster(network, own, "balanced", backsUp: true)
            : ShowsSizing ? new AgentCluster(network, own, "balanced", MemoryCosts.Settings) { Memory = this == Small ? "small" : "2G" }
            : this == GroupDefault ? new GroupReplication(network, own)
            : this == GroupTuned ? new GroupReplication(network, own, [.. GroupTuning])
            : this == GroupLazy ? new GroupReplication(network, own, [.. GroupTuning, LazyRedo])
            : this == Bare ? new SemiSyncServers(network, own)
            : this == OneFlush ? new AgentCluster(network, own, "lan") { OneFlush = true }
            : new SingleServer(network, own);
    }
}
