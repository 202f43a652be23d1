using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using MySqlHa.Auditing;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Configuration;

/// <summary>
/// The complete configuration of an agent, including values derived from others. <see cref="AgentOptionsFile"/> makes it, and checks each
/// value and their combinations. What depends on the machine is checked by <see cref="StartChecks"/>.
/// </summary>
public sealed record AgentOptions
{
    /// <summary>
    /// The name of the service group in Habitat's terms: the second half of <c>mysql.production</c>. Default: <c>default</c>.
    /// </summary>
    public required string Group { get; init; }

    public Topology Topology { get; init; }

    /// <summary>Shown to people; default: the host name. Nodes are identified by their id, not by this name.</summary>
    public required string Name { get; init; }

    /// <summary>The IP address of this node: it listens there, and the other nodes connect to it.</summary>
    public required string Listen { get; init; }

    /// <summary>The address on which the API listens; default: <see cref="Listen"/>.</summary>
    public required string HttpListen { get; init; }

    public NodePorts Ports { get; init; } = new();

    /// <summary>Null: this node runs no proxy for clients.</summary>
    public ProxySettings? Proxy { get; init; }

    public ApiSettings Api { get; init; } = new();

    /// <summary>Absolute path. Everything that the agent writes is below it: MySQL's data, the Raft log, secrets, archives.</summary>
    public required string Data { get; init; }

    /// <summary>
    /// The nodes to contact first, in the given order; gossip finds the others. Never this node. Empty: this node waits to be added, or
    /// stays alone.
    /// </summary>
    public required ImmutableArray<PeerAddress> Peers { get; init; }

    /// <summary>Absolute path of the ring key, the same on every node.</summary>
    public required string RingKeyPath { get; init; }

    /// <summary>Number of voters: 3, 5 or 7. Default: 3. Not used if <see cref="Topology"/> is standalone.</summary>
    public int Voters { get; init; } = 3;

    public Timing Timing { get; init; } = Timing.Lan;

    /// <summary>Absolute path of mysqld; null: the one in PATH (<see cref="StartChecks.FindMysqld"/>).</summary>
    public string? Mysqld { get; init; }

    /// <summary>Whether an existing data directory with data may be taken over. Default: no.</summary>
    public bool Adopt { get; init; }

    public Durability Durability { get; init; }

    /// <summary>Whether commits wait only for the sync of the binary log, where that is safe. Default: no.</summary>
    public bool OneFlush { get; init; }

    /// <summary>If all followers lag more than this, the leader delays its commits. Default: 5 s; zero: no limit.</summary>
    public TimeSpan FlowControl { get; init; } = TimeSpan.FromSeconds(5);

    public GuardOwner Guard { get; init; }

    /// <summary>Additional settings for mysqld; their names have underscores. Never a setting that the agent sets itself.</summary>
    public ImmutableSortedDictionary<string, string> Settings { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Null: a size that fits the machine, or little memory if an earlier version created this node.</summary>
    public MysqldMemory? Memory { get; init; }

    /// <summary>The account that is created for applications. Default: <c>app</c>.</summary>
    public string ClientUser { get; init; } = "app";

    /// <summary>
    /// Absolute path of a file with additional names of the cluster (<see cref="Configuration.ClientNames"/>); null: none.
    /// </summary>
    public string? ClientNames { get; init; }

    /// <summary>How long a client's session may block the applier of this node as a follower. Default: 30 s.</summary>
    public TimeSpan ReaderPatience { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>When the cluster may reboot this machine by itself; null: never.</summary>
    public MaintenanceWindow? MaintenanceWindow { get; init; }

    /// <summary>The share of the time that the background checks of rows and of pages may each work; 0: they are off.</summary>
    public int CheckPercent { get; init; } = UsualCheckPercent;

    /// <summary><see cref="CheckPercent"/> is the user's, and not the default.</summary>
    public bool HasCheckPercent { get; init; }

    public const int UsualCheckPercent = 1;

    /// <summary>The share of the time for which a follower may read the leader's working set; 0: never.</summary>
    public int WarmPercent { get; init; } = UsualWarmPercent;

    public const int UsualWarmPercent = 20;

    /// <summary>The operator's preferences for this node compared with the others. Default: none.</summary>
    public NodeTags Tags { get; init; } = NodeTags.None;

    /// <summary>Null: no hooks.</summary>
    public HookSettings? Hooks { get; init; }

    public LogLevel LogLevel { get; init; } = LogLevel.Information;

    /// <summary>Webhooks that events are sent to.</summary>
    public ImmutableArray<WebhookSettings> Webhooks { get; init; } = [];

    /// <summary>Where traces are sent; null: nowhere.</summary>
    public TelemetrySettings? Telemetry { get; init; }

    /// <summary>Null: the cluster is not backed up.</summary>
    public BackupSettings? Backup { get; init; }

    /// <summary>Null: SQL is not audited.</summary>
    public AuditSettings? Audit { get; init; }

    /// <summary>A new cluster is a standby of this one: <c>auto</c>, or the beginning of its id. Null: it is none.</summary>
    public string? StandbyOf { get; init; }

    /// <summary>The agent talks to servers outside of its ring, or has a certificate whose chain the system may complete.</summary>
    public bool NeedsSystemCertificates =>
        Backup is { To.IsBucket: true } || !Webhooks.IsEmpty || Telemetry is not null || Api.Certificate is not null;

    public ServiceGroup ServiceGroup => new(Group);

    /// <summary>The address at which the other nodes reach this one.</summary>
    public NodeAddress Address => new(Listen, Ports.Ring, Ports.Http, Ports.Mysql);

    /// <summary>MySQL's data directory.</summary>
    public string MysqldDirectory => Path.Combine(Data, "mysql");

    /// <summary>Node id, Raft log, promises, passwords.</summary>
    public string StateDirectory => Path.Combine(Data, "state");

    /// <summary>Sockets and pid files, which are not needed after a reboot of the machine.</summary>
    public string RunDirectory => Path.Combine(Data, "run");

    /// <summary>Transactions that had to be undone.</summary>
    public string ArchiveDirectory => Path.Combine(Data, "archive");

    /// <summary>Option file with the account and password of <see cref="ClientUser"/>, for <c>mysql --defaults-file=</c>.</summary>
    public string ClientFile => Path.Combine(Data, "client.cnf");

    /// <summary>Option file of the account that installs elections and owns their schema.</summary>
    public string ElectionFile => Path.Combine(Data, "election.cnf");
}
