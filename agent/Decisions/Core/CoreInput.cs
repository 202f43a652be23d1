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

/// <summary>Something has happened outside of the core, and becomes an event of this node.</summary>
public sealed record EventRaised(Reason What) : CoreInput;

/// <summary>The progress of a long effect: "cloning from 127.0.0.12: 40 %".</summary>
public sealed record ActivityNoted(string Text) : CoreInput;

/// <summary>An operator's request arrived at this node. The answer is an <see cref="OperatorReply"/> with the same call id.</summary>
/// <param name="Caller">The sender, for the audit trail; null: the request is not recorded.</param>
/// <param name="Refused">Why it is refused already; it is only recorded. Null: it is not refused.</param>
public sealed record OperatorCalled(long CallId, OperatorRequest Request, Caller? Caller = null, Reason? Refused = null) : CoreInput;

/// <summary>A check has found something wrong with this node's data.</summary>
public sealed record DefectFound(DataDefect Defect) : CoreInput;

/// <summary>A new check of all files has found no damage, for example because the table was dropped.</summary>
public sealed record DamageGone : CoreInput;

/// <summary>The agent is asked to stop: it hands a leadership of Raft over first.</summary>
public sealed record StopAsked : CoreInput
{
    public static readonly StopAsked Instance = new();
}
