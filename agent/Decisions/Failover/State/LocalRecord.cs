using System.Collections.Immutable;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// An acker's durable promise (R1) to accept nothing more from epochs up to <paramref name="Epoch"/>, with the transactions that it held
/// then.
/// </summary>
/// <param name="BootId">
/// The boot of the host in which the set was read. A later power loss may have deleted received transactions (R7).
/// </param>
/// <param name="AckHistory">
/// Whether the set has all that this node ever acknowledged. If not, the promise binds the node, but proves nothing.
/// </param>
public sealed record Promise(
    long Epoch,
    GtidSet Set,
    string BootId,
    [property: JsonPropertyName("receipts")] AckHistory AckHistory);

/// <summary>Whether a node still holds every transaction that it ever acknowledged.</summary>
public enum AckHistory
{
    [JsonStringEnumMemberName("Whole")]
    Complete,

    /// <summary>
    /// The host was rebooted since the receiver ran: received transactions that were only in the page cache may be lost. The node's own
    /// commits are not.
    /// </summary>
    [JsonStringEnumMemberName("Doubtful")]
    InDoubt,

    /// <summary>The data directory was created again: what the old one had acknowledged does not count.</summary>
    [JsonStringEnumMemberName("Replaced")]
    Discarded,
}

/// <summary>
/// Written before a receiver is started for an epoch. An acknowledgement history that is not complete becomes complete again when the node
/// holds a commit that its leader began after it had seen the receiver attached.
/// </summary>
public sealed record Attachment(
    long Epoch, string BootId, [property: JsonPropertyName("receipts")] AckHistory AckHistory);

/// <summary>A node's promise to found one cluster with exactly these members.</summary>
public sealed record Pledge(string ClusterId, string Secret, ImmutableArray<MemberInfo> Members)
{
    /// <summary>The member whose existing data the cluster begins with. Null: all members begin empty.</summary>
    public NodeId? Adopter { get; init; }

    /// <summary>The cluster begins as a standby with this <see cref="StandbyRecord.Root"/>; null: it does not.</summary>
    public string? StandbyOf { get; init; }

    /// <summary>R28: the cluster's time zone; null: the agent of a member cannot give one to its mysqld.</summary>
    public string? Zone { get; init; }

    /// <summary>R28: the settings that came with the adopter's data.</summary>
    public ImmutableSortedDictionary<string, string> Settings { get => field ?? SettingValues.Empty; init; }

    /// <summary>The service group of all members; empty: an older agent's pledge.</summary>
    public string Group { get => field ?? ""; init; }
}

/// <summary>What a node stores for itself. It is synced to the disk before anything that depends on it is sent or done.</summary>
public sealed record LocalRecord
{
    public const string Rewound = "rewound";
    public const string Cloned = "cloned";
    public static readonly LocalRecord Initial = new();

    public Promise? Promise { get; init; }
    public Attachment? Attachment { get; init; }

    /// <summary>The last epoch in which this node was to become writable; stored before it did.</summary>
    public long Led { get; init; }

    /// <summary>
    /// The last epoch that this node led and will never lead again: the mysqld that led it is dead, or read-only for good.
    /// </summary>
    public long Released { get; init; }

    /// <summary>
    /// R10: the epoch that this node led last, if every commit since then needed an acknowledgement; 0: none. It is cleared before anything
    /// begins that completes commits without one, such as a start of mysqld. Only under this condition does InnoDB undo the transactions
    /// that are cut from the binary log.
    /// </summary>
    public long Rewindable { get; init; }

    /// <summary>
    /// The transactions with this server's server_uuid that it wrote as a leader; all others with that uuid are errant. Null: it leads, or
    /// led last, or an older agent stored this.
    /// </summary>
    public GtidSet? Written { get; init; }

    /// <summary>The errant transactions, its own and others', that this node knew of when it last promised or led.</summary>
    public GtidSet Errant { get => field ?? GtidSet.Empty; init; }

    /// <summary>The last transactions that this node archived, until the replicated state names them.</summary>
    public ArchivedTail? Archived { get; init; }

    /// <summary><see cref="Rewound"/> or <see cref="Cloned"/>, until the data has been compared with the leader's; then empty.</summary>
    public string Unchecked { get => field ?? ""; init; }
    public Pledge? Pledge { get; init; }

    /// <summary>How many times this node's agent was started.</summary>
    public long Life { get; init; }

    /// <summary>Set when the cluster is founded (or joined); from then on the id never changes.</summary>
    public string ClusterId { get; init; } = "";

    /// <summary>The cluster's service group; empty: none yet, or an older agent stored this.</summary>
    public string Group { get => field ?? ""; init; }

    /// <summary>Base64 of 32 random bytes, the same on all members. The account passwords are derived from them.</summary>
    public string ClusterSecret { get; init; } = "";

    /// <summary>The cluster's settings with which mysqld was started, and those with which it did not start.</summary>
    public LocalSettings Settings { get => field ?? LocalSettings.None; init; }

    /// <summary>This node joined an existing cluster, so its own data began empty.</summary>
    public bool Joined { get; init; }

    /// <summary>
    /// This node was created by an agent that sizes mysqld by the machine's memory. Nodes from before keep their small defaults.
    /// </summary>
    public bool Sized { get; init; }

    /// <summary>
    /// Why the cluster removed this node; empty: it did not. A removed node stays removed: its mysqld stays down, and its data is kept.
    /// </summary>
    public string RemovedBecause { get => field ?? ""; init; }

    /// <summary>
    /// The code of the reason why the others no longer accept this node, although it was not removed. Empty: it was removed.
    /// </summary>
    public string Disbelieved { get => field ?? ""; init; }

    /// <summary>R21: the newest revision of the link that this node has seen as the leader.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long LinkRevision { get; init; }

    /// <summary>R25: the newest revision of the <see cref="StandbyRecord"/> on which this node has acted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long StandbyRevision { get; init; }

    /// <summary>That of the <see cref="StandbyRecord"/>, which is needed before the Raft log is applied.</summary>
    public InheritedLogin? Login { get; init; }

    /// <summary>R26: the mark of the last copy that this node has made its data, or has tried to.</summary>
    public GtidSet? InstalledCopy { get; init; }

    /// <summary>What is wrong with this node's data, until it is repaired; null: nothing is known.</summary>
    public DataDefect? Defect { get; init; }

    /// <summary>A repair of tables has begun and not ended, so the tables may be incomplete.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Repairing { get; init; }

    /// <summary>An operator wants this node's data to be cloned again, and no clone has succeeded since.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ReinitAsked { get; init; }

    /// <summary>R28: the cluster's default collation, which stays when the program changes; null: not known yet.</summary>
    public string? Collation { get; init; }

    /// <summary>Null: not known yet.</summary>
    public ClusterZone? Zone { get; init; }

    /// <summary>R22: the program that may open this node's data, stored before it does; null: the configured one.</summary>
    public ProgramOrder? Program { get; init; }

    /// <summary>The key mysqld of the configuration at the agent's last start; null: it had none.</summary>
    public string? ConfiguredProgram { get; init; }

    /// <summary>An operator who names another program in the configuration overrides that of an upgrade.</summary>
    public LocalRecord WithConfigured(string? program)
    {
        if (program == ConfiguredProgram)
        {
            return this;
        }

        var overridden = Program is null ? null : Program with { Path = null };
        return this with { ConfiguredProgram = program, Program = overridden };
    }
}
