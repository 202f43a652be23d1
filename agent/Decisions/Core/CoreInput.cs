using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>An input of <see cref="NodeCore.Step"/>: something that happened to the node.</summary>
public closed record CoreInput;

/// <summary>Time passed: <see cref="NodeCore.NextDeadline"/> is due.</summary>
public sealed record Tick : CoreInput
{
    public static readonly Tick Instance = new();
}

public sealed record DatagramReceived(string Host, int Port, GossipMessage Message) : CoreInput;

/// <summary>A frame of an authenticated peer.</summary>
public sealed record FrameReceived(NodeId From, PeerMessage Message) : CoreInput;

public sealed record EffectDone(long Id, EffectResult Result) : CoreInput;

/// <summary>mysqld is gone and reaped.</summary>
public sealed record MysqldExited(string How) : CoreInput;

/// <summary>
/// While a status query was unanswered, mysqld accepted a connection or waited for a processor: it is alive, but slow or waiting for a
/// lock.
/// </summary>
public sealed record SignOfLifeNoted : CoreInput
{
    public static readonly SignOfLifeNoted Instance = new();
}

/// <summary>Says that the disk is full; empty: there is room again. Sent at each change.</summary>
/// <param name="RanOut">The disk was completely full, so mysqld waits for room.</param>
public sealed record DiskNoted(string Problem, bool RanOut = false) : CoreInput;

/// <summary>The free space has fallen, and the disk is full or about to be.</summary>
public sealed record DiskFills : CoreInput
{
    public static readonly DiskFills Instance = new();
}

/// <summary>How much room the disk has, also as a sentence. Sent at each change.</summary>
public sealed record RoomNoted(DiskRoom Room, string Sentence, DiskSpace? Disk = null) : CoreInput;

/// <summary>The busy sessions of this node's clients, longest first.</summary>
public sealed record ClientsNoted(ImmutableArray<ClientSession> Sessions) : CoreInput
{
    /// <summary>See <see cref="MemberReport.OpenReads"/>.</summary>
    public ImmutableArray<OpenRead> Reads { get; init; } = [];
}

/// <summary>What the session proxies that are connected to this agent report. Sent at each change.</summary>
/// <param name="Round">The last step of a drain that all have done; null: none is connected.</param>
/// <param name="Pinned">See <see cref="MemberReport.Pinned"/>.</param>
public sealed record ProxiesNoted(long? Round, string? Pinned) : CoreInput
{
    public static readonly ProxiesNoted None = new(null, null);
}

/// <summary>Says why the node's session proxy does not run; empty: it runs again. Sent at each change.</summary>
public sealed record SessionProxyNoted(string Problem) : CoreInput;

/// <summary>How many bytes a clone of this node's data needs, and how many this node's disk has for a clone.</summary>
public sealed record DataMeasured(long Data, long Room) : CoreInput;

/// <summary>Says that the guard is missing; empty: it is there again. Sent at each change.</summary>
public sealed record GuardNoted(string Problem) : CoreInput;

/// <summary>The answer of the operator's suitability hook.</summary>
/// <param name="Problem">Why this node should not lead, in a sentence; empty: it may.</param>
/// <param name="Priority">0 to 1000, instead of the tag's value; null: the tag's value is used.</param>
public sealed record SuitabilityNoted(string Problem, int? Priority) : CoreInput;

/// <summary>A change to the accounts of a leader's server. Sent at each change.</summary>
public sealed record AccountsNoted(Reason What) : CoreInput;

/// <summary>The progress of a long effect: "cloning from 127.0.0.12: 40 %".</summary>
public sealed record ActivityNoted(string Text) : CoreInput;

/// <summary>See <see cref="MemberView.Job"/>. Sent at each change.</summary>
public sealed record JobMeasured(JobProgress? Job) : CoreInput;

/// <summary>An operator's request arrived at this node. The answer is an <see cref="OperatorReply"/> with the same call id.</summary>
/// <param name="Caller">The sender, for the audit trail; null: the request is not recorded.</param>
/// <param name="Refused">Why it is refused already; it is only recorded. Null: it is not refused.</param>
public sealed record OperatorCalled(long CallId, OperatorRequest Request, Caller? Caller = null, Reason? Refused = null) : CoreInput;

/// <summary>Says what is wrong with the API's tokens or certificate; empty: nothing. Sent at each change.</summary>
public sealed record AccessNoted(string Problem) : CoreInput;

/// <summary>The state of the cluster's backups, as this node sees it. Sent at each change.</summary>
/// <param name="Problem">What is wrong with them; empty: nothing.</param>
/// <param name="Gap">Which transactions are in no backup; empty: none.</param>
/// <param name="Status">The details; null: unknown.</param>
public sealed record BackupsNoted(string Problem, string Gap = "", BackupsStatus? Status = null) : CoreInput;

/// <summary>The ring keys that this node uses and accepts. Sent at each change.</summary>
/// <param name="Fingerprints">The key that is used, then those that are only accepted.</param>
/// <param name="Problem">What is wrong with the key file; empty: nothing.</param>
public sealed record RingKeysNoted(ImmutableArray<string> Fingerprints, string Problem) : CoreInput;

/// <summary>The certificate that this node's mysqld shows to clients: see <see cref="MemberView.Certificate"/>.</summary>
public sealed record CertificateNoted(string Of, DateTimeOffset? Expires = null) : CoreInput
{
    public ServerIdentity Identity { get; init; } = ServerIdentity.Unknown;

    /// <summary>Why followers cannot verify it; empty: they can.</summary>
    public string Problem { get; init; } = "";
}

/// <summary>A check has found something wrong with this node's data.</summary>
public sealed record DefectFound(DataDefect Defect) : CoreInput;

/// <summary>A new check of all files has found no damage, for example because the table was dropped.</summary>
public sealed record DamageGone : CoreInput;

/// <summary>How far this node's data is verified. Sent at each change.</summary>
public sealed record ChecksNoted(DataChecks Checks) : CoreInput;

/// <summary>The notes about this node's server have changed.</summary>
public sealed record ServerNoted(ServerNotes Notes) : CoreInput;

/// <summary>The check of an upgrade on this node has advanced.</summary>
public sealed record UpgradeChecked(UpgradeCheck Check) : CoreInput;

/// <summary>Sent every ten seconds. It decides nothing.</summary>
public sealed record UsageMeasured(NodeUsage Usage) : CoreInput;

/// <summary>See <see cref="MemberView.SyncMilliseconds"/>. Sent at each change.</summary>
public sealed record SyncMeasured(int Milliseconds) : CoreInput;

/// <summary>Sent at each change.</summary>
public sealed record MachineNoted(MachineReport Machine) : CoreInput;

/// <summary>The agent is asked to stop: it hands a leadership of Raft over first.</summary>
public sealed record StopAsked : CoreInput
{
    public static readonly StopAsked Instance = new();
}
