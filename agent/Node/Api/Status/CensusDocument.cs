using System.Collections.Immutable;

namespace MySqlHa.Api;

/// <summary>
/// The census: Habitat's document with Habitat's names, so that clients of a Habitat ring can read it. Parts of Habitat that do not exist
/// here (update elections, service files) are present and empty; our own additions follow after them.
/// </summary>
/// <param name="Changed">Always true: each document is written as a changed one.</param>
internal sealed record CensusDocument(
    bool Changed,
    IReadOnlyDictionary<string, CensusGroup> CensusGroups,
    string LocalMemberId,
    long LastServiceCounter,
    long LastElectionCounter,
    long LastElectionUpdateCounter,
    long LastMembershipCounter,
    long LastServiceConfigCounter,
    long LastServiceFileCounter);

/// <summary>One service group.</summary>
internal sealed record CensusGroup
{
    public required string ServiceGroup { get; init; }
    public required string ElectionStatus { get; init; }
    public string UpdateElectionStatus { get; init; } = "None";
    public required string? LeaderId { get; init; }
    public string? UpdateLeaderId { get; init; }
    public string? ServiceConfig { get; init; }
    public required string LocalMemberId { get; init; }
    public required IReadOnlyDictionary<string, CensusMember> Population { get; init; }
    public IReadOnlyList<string> ChangedServiceFiles { get; init; } = [];
    public IReadOnlyDictionary<string, string> ServiceFiles { get; init; } =
        ImmutableDictionary<string, string>.Empty;

    // The following members are not in Habitat.

    /// <summary>
    /// <c>log</c>: this node's own group, in full. <c>gossip</c>: another group, of which only the members, their liveness and the claimed
    /// leader are known. Everything else is empty, 0 or unknown, and no member counts as a voter.
    /// </summary>
    public string KnownBy { get; init; } = "log";
    public required string ClusterId { get; init; }
    public required IReadOnlyList<string> Followers { get; init; }

    /// <summary>The term of the Raft log; its leader is <see cref="ControllerId"/>.</summary>
    public required long Term { get; init; }
    public required string? ControllerId { get; init; }
    public required long Epoch { get; init; }
    public required bool EpochOpen { get; init; }

    /// <summary>A commit of this epoch was acknowledged by followers.</summary>
    public required bool Established { get; init; }
    public required bool LeaderWritable { get; init; }

    /// <summary>The leader is writable, or read-only because of a link.</summary>
    public bool LeaderServes { get => field || LeaderWritable; init; }
    public required IReadOnlyList<string> Ackers { get; init; }
    public required int AcksNeeded { get; init; }
    public required long AckersVersion { get; init; }
    public required int VotersExpected { get; init; }
    public required int VotersTarget { get; init; }
    public required bool Paused { get; init; }
    public required string Switchover { get; init; }

    /// <summary>The planned switchover; null: none.</summary>
    public required CensusPlan? PlannedSwitchover { get; init; }

    /// <summary>How long the change to the current epoch took, in milliseconds since <c>zero</c>; null: not measured.</summary>
    public required CensusPhases? Phases { get; init; }
    public required ImmutableArray<ReasonDocument> Reasons { get; init; }

    /// <summary>
    /// Transactions that had to be undone, in all epochs of the history, newest last: on which member they are archived, and where.
    /// </summary>
    public required IReadOnlyList<CensusArchive> Archived { get; init; }
}

/// <summary>One member of the population.</summary>
internal sealed record CensusMember
{
    public required string MemberId { get; init; }
    public required CensusPackage Pkg { get; init; }
    public required string Package { get; init; }
    public string Service { get; init; } = "mysql";
    public required string Group { get; init; }
    public string? Org { get; init; }

    /// <summary>Habitat's permanent peer, a member that is never forgotten. Here: a voter.</summary>
    public required bool Persistent { get; init; }
    public required bool Leader { get; init; }
    public required bool Follower { get; init; }
    public bool UpdateLeader { get; init; }
    public bool UpdateFollower { get; init; }
    public required bool ElectionIsRunning { get; init; }
    public required bool ElectionIsNoQuorum { get; init; }
    public required bool ElectionIsFinished { get; init; }
    public bool UpdateElectionIsRunning { get; init; }
    public bool UpdateElectionIsNoQuorum { get; init; }
    public bool UpdateElectionIsFinished { get; init; }
    public required CensusSystem Sys { get; init; }
    public required bool Alive { get; init; }
    public required bool Suspect { get; init; }
    public required bool Confirmed { get; init; }
    public required bool Departed { get; init; }
    public required CensusExports Cfg { get; init; }

    // The following members are not in Habitat.
    public required int Number { get; init; }
    public required string Name { get; init; }
    public required bool Voter { get; init; }

    /// <summary>voter, learner, leaving, removed or stranger.</summary>
    public required string Standing { get; init; }
    public required string Health { get; init; }
    public required string Mysqld { get; init; }
    public required long Epoch { get; init; }
    public required bool Writable { get; init; }
    public required bool ReceiverRunning { get; init; }
    public required bool ApplierRunning { get; init; }
    public required bool Acker { get; init; }
    public required string GtidExecuted { get; init; }
    public required string GtidReceived { get; init; }

    /// <summary>
    /// Number of the leader's transactions that this member has not received; null: there is no leader, or one of the two never reported.
    /// </summary>
    public required long? GtidsMissing { get; init; }

    /// <summary>Number of the leader's transactions that this member has not applied, received or not.</summary>
    public required long? GtidsBehind { get; init; }
    public required double? LagSeconds { get; init; }
    public required double? ReportAgeSeconds { get; init; }
    public required string Activity { get; init; }
    public required string AgentVersion { get; init; }
    public required int AgentPid { get; init; }
    public required int MysqldPid { get; init; }

    /// <summary>Fingerprints of the ring keys: first the one that it uses, then those that it only accepts; empty: unknown.</summary>
    public required IReadOnlyList<string> RingKeys { get; init; }
    public required ImmutableArray<ReasonDocument> Problems { get; init; }
}

internal sealed record CensusArchive(string MemberId, long Epoch, string Transactions, string Path, DateTimeOffset At);

/// <param name="To">Id of the next leader; null: the best follower at that time.</param>
internal sealed record CensusPlan(DateTimeOffset At, string? To, DateTimeOffset Made);

/// <param name="Zero">
/// The moment from which the phases are counted: mysqldEnd, known, asked or close. Phases that were not seen are null.
/// </param>
internal sealed record CensusPhases(
    string Zero,
    int? Detect, int? Release, int? Close, int? Promise, int? Open,
    int? Apply, int? Writable, int? Established, int? Clients);

internal sealed record CensusPackage(string Origin, string Name, string Version, string Release);

internal sealed record CensusSystem(
    string Ip, string Hostname, string GossipIp, int GossipPort, string HttpGatewayIp, int HttpGatewayPort);

/// <summary>What the service exports: where clients connect.</summary>
internal sealed record CensusExports(int Port, string ServerUuid);
