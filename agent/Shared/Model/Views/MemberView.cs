using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>One member as this node knows it.</summary>
public sealed record MemberView
{
    /// <summary>Counted from 1 by address: the 2 in <c>switchover 2</c>.</summary>
    public required int Number { get; init; }
    public required NodeId Id { get; init; }
    public required string Name { get; init; }
    public required NodeAddress Address { get; init; }
    public required MemberLiveness Liveness { get; init; }
    public required bool Voter { get; init; }
    public MemberStanding Standing { get; init; }
    public MemberRole Role { get; init; }
    public MemberHealth Health { get; init; } = MemberHealth.Unknown;

    /// <summary>The age of the member's last report in seconds; null: it never reported to this node.</summary>
    public double? ReportAgeSeconds { get; init; }
    public MysqldState Mysqld { get; init; }
    public string ServerUuid { get; init; } = "";
    public string MysqlVersion { get; init; } = "";
    public string AgentVersion { get; init; } = "";
    public int AgentPid { get; init; }
    public int MysqldPid { get; init; }

    /// <summary>Seconds between a commit on the leader and its application here; null: unknown.</summary>
    public double? LagSeconds { get; init; }

    /// <summary>Connections to its mysqld, including those of agents and followers; null: unknown.</summary>
    public int? Connections { get; init; }

    /// <summary>The size of the disk with its data, in bytes; null: unknown. The same for the next one.</summary>
    public long? DiskSize { get; init; }
    public long? DiskFree { get; init; }
    public GtidSet Executed { get; init; } = GtidSet.Empty;
    public GtidSet Received { get; init; } = GtidSet.Empty;

    /// <summary>The epoch in which it leads or follows; 0: none.</summary>
    public long Epoch { get; init; }

    /// <summary>Clients can write: it is not read-only, and lets clients in.</summary>
    public bool Writable { get; init; }

    /// <summary>Clients can read.</summary>
    public bool Readable { get; init; }
    public bool ReceiverRunning { get; init; }

    /// <summary>The host that its receiver is configured to replicate from; empty: none, or not known.</summary>
    public string SourceHost { get; init; } = "";
    public bool ApplierRunning { get; init; }

    /// <summary>Its acknowledgement may complete a commit of the current epoch.</summary>
    public bool Acker { get; init; }

    /// <summary>A long operation that is under way: "cloning from 127.0.0.12: 40 %"; empty: none.</summary>
    public string Activity { get; init; } = "";

    /// <summary>The progress of its start, clone, restore or catching up; null: none is under way.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobProgress? Job { get; init; }

    /// <summary>Its base copy or proof; null: none is under way.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BackupWork? BackupWork { get; init; }

    /// <summary>The long statement that its applier runs: "ALTER TABLE shop.orders (about 40 s more)"; null: none.</summary>
    public string? Applying { get; init; }
    public ImmutableArray<Reason> Problems { get; init; } = [];

    /// <summary>The tags in its configuration: <c>nofailover</c>, <c>priority=200</c>.</summary>
    public ImmutableArray<string> Tags { get => field.IsDefault ? [] : field; init; }

    /// <summary>
    /// Fingerprints of the ring keys: first the one that it uses, then those that it only accepts. Empty: it is not heard.
    /// </summary>
    public ImmutableArray<string> RingKeys { get => field.IsDefault ? [] : field; init; }

    /// <summary>The certificate that its mysqld shows to clients: <c>cluster</c> or <c>own</c>. Empty: mysqld has not run yet.</summary>
    public string Certificate { get => field ?? ""; init; }

    /// <summary>What verifies its mysqld; null: it has not reported, or its agent is of 0.6.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ServerIdentity? Identity { get; init; }

    /// <summary><see cref="Certificate"/>: issued by the cluster's CA.</summary>
    public const string OfCluster = "cluster";

    /// <summary><see cref="Certificate"/>: provided by the owner.</summary>
    public const string OfOwner = "own";

    /// <summary><see cref="SyncMilliseconds"/>: a faster sync is no problem, whatever the other disks do.</summary>
    public const int SlowSyncMilliseconds = 50;

    /// <summary>Its maintenance; null: none.</summary>
    public MaintenanceView? Maintenance { get; init; }

    /// <summary>What is wrong with its data; null: nothing is known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DataDefect? Defect { get; init; }

    /// <summary>How far its data is verified; null: it is not heard.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DataChecks? Checks { get; init; }

    /// <summary>Its mysqld still reads the pages that it had cached before its start.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LoadsCache { get; init; }

    /// <summary>How long a sync of its disk takes, as a median; null: unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? SyncMilliseconds { get; init; }

    /// <summary>Its load and space; null: it is not heard.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NodeUsage? Usage { get; init; }

    /// <summary>When the certificate of its mysqld expires; null: unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? CertificateExpires { get; init; }

    /// <summary>This and the next two are the member's <see cref="ServerNotes"/>; null: none, or unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TimeZones { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PasswordRotation? PasswordRotation { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TlsRefusals? TlsRefusals { get; init; }

    /// <summary>See <see cref="ServerNotes.ToolLogins"/>. Only the agent itself uses it.</summary>
    [JsonIgnore]
    public string? ToolLogins { get; init; }

    /// <summary>See <see cref="ServerNotes.BinlogReaders"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableArray<string>? BinlogReaders { get; init; }

    /// <summary>See <see cref="ServerNotes.BlockedTable"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BlockedTable? BlockedTable { get; init; }

    /// <summary>See <see cref="ServerNotes.TimeZonesChangedAt"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? TimeZonesChangedAt { get; init; }

    /// <summary>Whether its commits wait for one flush; null: it is not configured for that, or is not heard.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OneFlushState? OneFlush { get; init; }

    /// <summary>Why its machine needs a reboot; null: it needs none, or that is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RebootNeed? NeedsReboot { get; init; }

    /// <summary>A rolling reboot has taken it out of service. Its agent, its mysqld and its proxies may be down.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Rebooting { get; init; }

    /// <summary>Its long work, for people; null: it has none.</summary>
    public string? Doing() => Activity.Length > 0 ? Activity : Job?.Phase;

    /// <summary>It belongs to the cluster, and not only to the ring.</summary>
    public bool IsMember() => Standing is MemberStanding.Voter or MemberStanding.Learner or MemberStanding.Leaving;

    /// <summary>Since when all its data is verified: the pages, and on a follower also the rows. Null: it is not.</summary>
    public DateTimeOffset? VerifiedAt() => Defect is not null || Checks is not { PagesAt: { } pages } ? null
        : Role == MemberRole.Leader || Checks.RowsAt > pages ? pages
        : Checks.RowsAt;
}

/// <summary>A node in maintenance: its mysqld is not started if it is down, and the node does not lead and gets no readers.</summary>
/// <param name="Since">By the controller's wall clock at that time, as <paramref name="Until"/>.</param>
public sealed record MaintenanceView(DateTimeOffset Since, DateTimeOffset Until, string Reason);
