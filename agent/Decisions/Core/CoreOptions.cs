using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Consensus;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>The configuration of a <see cref="NodeCore"/>.</summary>
public sealed record CoreOptions
{
    public required NodeId Self { get; init; }
    public required string Name { get; init; }
    public required NodeAddress Address { get; init; }
    public required ServiceGroup Group { get; init; }

    /// <summary>
    /// Validates a cluster setting by name and value, without a server. Returns the reason for a refusal, or null.
    /// </summary>
    public Func<string, string, Reason?> AgainstSetting { get; init; } = (_, _) => null;

    /// <summary>Whether a setting that cannot be set for all nodes has this value anyway.</summary>
    public Func<string, string, bool> SettingHolds { get; init; } = (_, _) => false;

    /// <summary>See <see cref="ClusterView.BackupsConfigured"/>.</summary>
    public bool? BackupsConfigured { get; init; }

    /// <summary>Ring addresses to gossip with first (<c>--peer</c>). Empty: this node waits to be added, or is alone.</summary>
    public required ImmutableArray<(string Host, int Port)> Seeds { get; init; }

    /// <summary>How many members found the cluster: 1, 3, 5 or 7.</summary>
    public required int Voters { get; init; }

    /// <summary>The node is alone on purpose, and accepts no others.</summary>
    public bool Standalone { get; init; }
    public required Timing Timing { get; init; }

    /// <summary>The host's boot id, which changes with each boot.</summary>
    public required string BootId { get; init; }
    public string AgentVersion { get; init; } = "";
    public int AgentPid { get; init; }

    /// <summary>A random number for this run of the agent; 0: none.</summary>
    public long Run { get; init; }

    /// <summary>Random id and secret for a cluster that this node may found.</summary>
    public required string NewClusterId { get; init; }
    public required string NewClusterSecret { get; init; }

    /// <summary>This node brings existing data, and the cluster is founded with it (<c>--adopt</c>).</summary>
    public bool Adopts { get; init; }

    /// <summary>See <see cref="Pledge.StandbyOf"/>.</summary>
    public string? StandbyOf { get; init; }

    /// <summary>Why this node can join a cluster, but not found one; null: it can do both.</summary>
    public string? CannotFound { get; init; }

    /// <summary>With <c>durability: power</c>, relay logs are synced before a transaction is acknowledged.</summary>
    public bool RelayLogSurvivesPowerLoss { get; init; }

    /// <summary>A follower that lags more than this gets no new readers from the proxy.</summary>
    public TimeSpan MostLag { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>A follower that lags more loses the readers that it has; null: it keeps them.</summary>
    public TimeSpan? CloseLag { get; init; }

    /// <summary>See <see cref="MemberReport.BinlogPort"/>.</summary>
    public int? BinlogPort { get; init; }

    /// <summary>How far the best follower may lag before the leader slows its commits down; zero: without limit.</summary>
    public TimeSpan FlowControl { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a client's session may block a follower's applier. After the loss of a leader there is no such time.</summary>
    public TimeSpan ReaderPatience { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The operators' preferences for this node.</summary>
    public NodeTags Tags { get; init; } = NodeTags.None;

    /// <summary>After how many leases a dead voter loses its vote to a follower that is ready to vote.</summary>
    public int DeadForLong { get; init; } = 60;

    /// <summary>Settings of mysqld in this node's own configuration. They override the cluster's.</summary>
    public ImmutableSortedSet<string> OwnSettings { get; init; } = [];

    /// <summary>The time zone that this node proposes for a new cluster; null: none.</summary>
    public string? Zone { get; init; }

    /// <summary>The settings that came with the data which this node adopts. A cluster that begins with that data has them.</summary>
    public ImmutableSortedDictionary<string, string> AdoptedSettings { get; init; } = SettingValues.Empty;

    /// <summary>Applied entries kept in the log before it is replaced by a snapshot.</summary>
    public int SnapshotEvery { get; init; } = 256;
    public MysqldRules MysqldRules { get; init; } = MysqldRules.All;
    public ControllerRules ControllerRules { get; init; } = ControllerRules.All;
    public StandbyRules StandbyRules { get; init; } = StandbyRules.All;
    public NodeRules Rules { get; init; } = NodeRules.All;
}

/// <summary>The state from which a <see cref="NodeCore"/> starts.</summary>
/// <param name="Mysqld">Absent (no data directory), Stopped, or Running if a mysqld was adopted that the agent had left running.</param>
/// <param name="LeaseUntil">
/// With an adopted mysqld: the end of the lease that the agent held before its restart, by the same clock; otherwise
/// <see cref="Instant.Zero"/>.
/// </param>
/// <param name="Announced">The index of the Raft log up to which events were published before the agent's restart.</param>
public sealed record CoreRestored(
    RaftPersistent Raft, LocalRecord Local, MysqldState Mysqld, Instant LeaseUntil, int MysqldPid = 0, long Announced = 0);
