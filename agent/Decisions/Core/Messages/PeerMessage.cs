using System.Collections.Immutable;
using System.Text.Json.Serialization;
using MySqlHa.Model;
using MySqlHa.Consensus;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>A message between two nodes, over authenticated TCP. Any message may be lost, late, duplicated or out of order.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "t")]
[JsonDerivedType(typeof(ReportFrame), "report")]
[JsonDerivedType(typeof(LeaseRequest), "lease-ask")]
[JsonDerivedType(typeof(LeaseResponse), "lease-answer")]
[JsonDerivedType(typeof(AgentRestartRequest), "rest-ask")]
[JsonDerivedType(typeof(ReadIndexRequest), "fresh-ask")]
[JsonDerivedType(typeof(ReadIndexResponse), "fresh-answer")]
[JsonDerivedType(typeof(FoundingRequest), "found-ask")]
[JsonDerivedType(typeof(FoundingPledged), "found-pledged")]
[JsonDerivedType(typeof(FoundingDone), "found-done")]
[JsonDerivedType(typeof(FoundingDropped), "found-dropped")]
[JsonDerivedType(typeof(FoundingQuery), "found-how")]
[JsonDerivedType(typeof(JoinRequest), "join-ask")]
[JsonDerivedType(typeof(JoinAccepted), "join-welcome")]
[JsonDerivedType(typeof(JoinRefused), "join-refused")]
[JsonDerivedType(typeof(RemovedNotice), "removed")]
[JsonDerivedType(typeof(ForwardedRequest), "operator-ask")]
[JsonDerivedType(typeof(ForwardedResponse), "operator-answered")]
[JsonDerivedType(typeof(AuditFrame), "audit")]
[JsonDerivedType(typeof(LinkProposal), "link")]
[JsonDerivedType(typeof(StandbyProposal), "standby")]
[JsonDerivedType(typeof(DrillOrder), "drill")]
[JsonDerivedType(typeof(SettingsTrial), "settings-ask")]
[JsonDerivedType(typeof(SettingsTrialResult), "settings-tried")]
[JsonDerivedType(typeof(RestartOrder), "restart")]
[JsonDerivedType(typeof(RebootOrder), "reboot")]
[JsonDerivedType(typeof(CommitsRequest), "commits-ask")]
[JsonDerivedType(typeof(CommitsResponse), "commits-answer")]
public closed record PeerMessage;

/// <param name="ClusterId">Messages of another cluster are ignored.</param>
internal sealed record RaftFrame(string ClusterId, RaftMessage Message) : PeerMessage;

internal sealed record ExchangeFrame(StateExchange Exchange) : PeerMessage;

public sealed record ReportFrame(MemberReport Report) : PeerMessage;

/// <summary>The leader of an epoch requests a lease from the controller, which checks that the epoch is still open.</summary>
public sealed record LeaseRequest(long Epoch, long AskId) : PeerMessage
{
    /// <summary>The agent is back after a planned restart and has an ordinary lease, so the longer one for the restart has ended.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsBack { get; init; }
}

/// <summary>The epoch is still open. A majority has confirmed the controller after the request had arrived.</summary>
public sealed record LeaseResponse(long Epoch, long AskId) : PeerMessage
{
    /// <summary>The epoch's <see cref="EpochRecord.LeaseMilliseconds"/>, which the leader may not know yet.</summary>
    public int? Length { get; init; }
}

/// <summary>
/// The leader's agent is about to restart and requests a longer lease. The answer is the applied log entry <see cref="ExtendLease"/>.
/// </summary>
public sealed record AgentRestartRequest(long Epoch, int Milliseconds, long Life) : PeerMessage;

/// <summary>Requests the index up to which a node must apply the log to know the current epoch (R10).</summary>
public sealed record ReadIndexRequest(long AskId) : PeerMessage;

public sealed record ReadIndexResponse(long AskId, long Index) : PeerMessage;

/// <summary>First half of founding: asks a node to pledge to a cluster with exactly these members.</summary>
public sealed record FoundingRequest(Pledge Pledge) : PeerMessage;

/// <summary>
/// The node has pledged, and pledges to no other set until this one is decided. The pledge is durable before this is sent.
/// </summary>
public sealed record FoundingPledged(string ClusterId) : PeerMessage
{
    /// <summary>See <see cref="CoreOptions.Zone"/>.</summary>
    public string? Zone { get; init; }

    /// <summary>See <see cref="CoreOptions.AdoptedSettings"/>.</summary>
    public ImmutableSortedDictionary<string, string> Settings { get => field ?? SettingValues.Empty; init; }
}

/// <summary>Second half of founding: all members have pledged.</summary>
public sealed record FoundingDone(Pledge Pledge) : PeerMessage;

/// <summary>The founder gave up before all members had pledged.</summary>
public sealed record FoundingDropped(string ClusterId) : PeerMessage;

/// <summary>A member that has pledged asks the founder for the result.</summary>
public sealed record FoundingQuery(string ClusterId) : PeerMessage;

/// <summary>A node without a cluster wants to join this one.</summary>
public sealed record JoinRequest(string ClusterId, Newcomer Newcomer) : PeerMessage;

/// <summary>
/// The node is a member; that is committed. The message contains the secret from which the accounts' passwords are derived.
/// </summary>
public sealed record JoinAccepted(string ClusterId, string Secret) : PeerMessage
{
    /// <summary>See <see cref="LocalRecord.Zone"/>.</summary>
    public ClusterZone? Zone { get; init; }

    /// <summary>See <see cref="LocalRecord.Collation"/>.</summary>
    public string? Collation { get; init; }
}

public sealed record JoinRefused(string ClusterId, Reason Why) : PeerMessage;

/// <summary>Tells a node that it was removed from the cluster; that is committed.</summary>
public sealed record RemovedNotice(string ClusterId, string Why) : PeerMessage
{
    /// <summary>The code of the reason why the node is no longer accepted, although it was not removed; empty: it was removed.</summary>
    public string Code { get => field ?? ""; init; }

    /// <summary>Meant only for this run of the agent; 0: for any run.</summary>
    public long Run { get; init; }
}

/// <param name="Caller">Null: nobody is named.</param>
public sealed record ForwardedRequest(long CallId, OperatorRequest Request, Caller? Caller = null) : PeerMessage;

/// <summary>To the controller: an operator's request that another node carried out without it, for the audit trail.</summary>
public sealed record AuditFrame(AuditEntry Entry) : PeerMessage;

/// <summary>From the leader to the controller, until it is in the log: the next revision of the link.</summary>
public sealed record LinkProposal(LinkRecord Next) : PeerMessage;

/// <summary>R25: the leader asks the controller to log this record.</summary>
public sealed record StandbyProposal(StandbyRecord Next) : PeerMessage;

public sealed record ForwardedResponse(long CallId, OperatorAnswer Answer) : PeerMessage;

/// <summary>From the controller to the epoch's leader: kill mysqld, as a crash would, for an operator's drill.</summary>
public sealed record DrillOrder(long Epoch) : PeerMessage;

/// <summary>From the controller to the epoch's leader: check whether mysqld would accept these settings. Nothing is changed.</summary>
/// <param name="All">All settings with which mysqld would then be started.</param>
public sealed record SettingsTrial(
    long Token, ImmutableSortedDictionary<string, string> Set, ImmutableSortedDictionary<string, string> All) : PeerMessage;

/// <param name="Against">Every reason against the settings; empty: mysqld would accept them.</param>
/// <param name="AtStartOnly">Settings that mysqld would use only after its next start.</param>
public sealed record SettingsTrialResult(long Token, ImmutableArray<Reason> Against, ImmutableArray<string> AtStartOnly) : PeerMessage;

/// <summary>From the controller to a follower of the epoch: restart mysqld, at an operator's request.</summary>
/// <param name="Token">The node names this number in its reports when it has begun.</param>
/// <param name="Leading">The order is for the leader, which is the only voter: the operator accepts that writes are interrupted.</param>
public sealed record RestartOrder(long Epoch, long Token, bool Leading = false) : PeerMessage;

/// <summary>From the controller to the node of a rolling reboot's step: the others can carry on now, so reboot.</summary>
public sealed record RebootOrder(long Epoch) : PeerMessage;

/// <summary>Between two followers of a closed epoch: see <see cref="LastCommits"/>.</summary>
public closed record CommitsMessage : PeerMessage;

public sealed record CommitsRequest(long Epoch, GtidSet Missing) : CommitsMessage;

/// <param name="Sent">The first of the missing transactions, as many as fit.</param>
/// <param name="Events">These transactions, in the format of a relay log.</param>
public sealed record CommitsResponse(long Epoch, GtidSet Missing, GtidSet Sent, byte[] Events) : CommitsMessage;
