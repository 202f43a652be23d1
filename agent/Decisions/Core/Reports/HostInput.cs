using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>What the agent has found out about this machine. <see cref="HostConditions"/> keeps it for the reports.</summary>
public closed record HostInput : CoreInput;

/// <summary>Says that the disk is full; empty: there is room again. Sent at each change.</summary>
/// <param name="RanOut">The disk was completely full, so mysqld waits for room.</param>
public sealed record DiskNoted(string Problem, bool RanOut = false) : HostInput;

/// <summary>How many bytes a clone of this node's data needs, and how many this node's disk has for a clone.</summary>
public sealed record DataMeasured(long Data, long Room) : HostInput;

/// <summary>Sent at each change.</summary>
/// <param name="Problem">One sentence; empty: the condition is cleared.</param>
public sealed record ConditionChanged(Condition Condition, string Problem) : HostInput;

/// <summary>The answer of the operator's suitability hook.</summary>
/// <param name="Problem">Why this node should not lead, in a sentence; empty: it may.</param>
/// <param name="Priority">0 to 1000, instead of the tag's value; null: the tag's value is used.</param>
public sealed record SuitabilityNoted(string Problem, int? Priority) : HostInput;

/// <summary>See <see cref="MemberView.Job"/>. Sent at each change.</summary>
public sealed record JobMeasured(JobProgress? Job) : HostInput;

/// <summary>The state of the cluster's backups, as this node sees it. Sent at each change.</summary>
/// <param name="Problem">What is wrong with them; empty: nothing.</param>
/// <param name="Gap">Which transactions are in no backup; empty: none.</param>
/// <param name="Status">The details; null: unknown.</param>
public sealed record BackupsNoted(string Problem, string Gap = "", BackupsStatus? Status = null) : HostInput;

/// <summary>The ring keys that this node uses and accepts. Sent at each change.</summary>
/// <param name="Fingerprints">The key that is used, then those that are only accepted.</param>
/// <param name="Problem">What is wrong with the key file; empty: nothing.</param>
public sealed record RingKeysNoted(ImmutableArray<string> Fingerprints, string Problem) : HostInput;

/// <summary>The certificate that this node's mysqld shows to clients: see <see cref="MemberView.Certificate"/>.</summary>
public sealed record CertificateNoted(string Of, DateTimeOffset? Expires = null) : HostInput
{
    public ServerIdentity Identity { get; init; } = ServerIdentity.Unknown;

    /// <summary>Why followers cannot verify it; empty: they can.</summary>
    public string Problem { get; init; } = "";
}

/// <summary>How far this node's data is verified. Sent at each change.</summary>
public sealed record ChecksNoted(DataChecks Checks) : HostInput;

/// <summary>The notes about this node's server have changed.</summary>
public sealed record ServerNoted(ServerNotes Notes) : HostInput;

/// <summary>The check of an upgrade on this node has advanced.</summary>
public sealed record UpgradeChecked(UpgradeCheck Check) : HostInput;

/// <summary>Sent every ten seconds. It decides nothing.</summary>
public sealed record UsageMeasured(NodeUsage Usage) : HostInput;

/// <summary>See <see cref="MemberView.SyncMilliseconds"/>. Sent at each change.</summary>
public sealed record SyncMeasured(int Milliseconds) : HostInput;

/// <summary>Sent at each change.</summary>
public sealed record MachineNoted(MachineReport Machine) : HostInput;
