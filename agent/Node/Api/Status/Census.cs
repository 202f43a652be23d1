using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>Builds the census document from the view.</summary>
internal static class Census
{
    /// <param name="shown">Reduces the view of a group to what the caller may see.</param>
    public static CensusDocument Of(ClusterView view, Func<ClusterView, ClusterView> shown)
    {
        var own = GroupOf(shown(view));
        var others = view.Groups
            .Where(group => group.Group != view.ServiceGroup)
            .Select(group => GroupOf(shown(SeenByGossip(view, group))) with { KnownBy = "gossip" });
        return new CensusDocument(
            Changed: true,
            CensusGroups: others.Prepend(own).ToDictionary(group => group.ServiceGroup),
            LocalMemberId: view.Self.Hex,
            // In Habitat these count the changes of each type of rumour. Here the Raft log orders all changes, so its index is used.
            LastServiceCounter: view.AppliedIndex,
            LastElectionCounter: view.Epoch,
            LastElectionUpdateCounter: 0,
            LastMembershipCounter: view.AppliedIndex,
            LastServiceConfigCounter: view.AckersVersion,
            LastServiceFileCounter: 0);
    }

    public static CensusMember MemberOf(ClusterView view, MemberView m)
    {
        var gap = GtidGap.Of(view, m);
        return new CensusMember
        {
            MemberId = m.Id.Hex,
            Pkg = PackageOf(m),
            Package = string.Join('/', "mysqlha", "mysql", m.MysqlVersion, m.AgentVersion),
            Group = view.ServiceGroup.Group,
            Persistent = m.Voter,
            Leader = m.Role == MemberRole.Leader,
            Follower = m.Role == MemberRole.Follower,
            ElectionIsRunning = view.Election == ElectionStatus.Running,
            ElectionIsNoQuorum = view.Election == ElectionStatus.NoQuorum,
            ElectionIsFinished = view.Election == ElectionStatus.Finished,
            Sys = SystemOf(m),
            Alive = m.Liveness == MemberLiveness.Alive,
            Suspect = m.Liveness == MemberLiveness.Suspect,
            Confirmed = m.Liveness == MemberLiveness.Dead,
            Departed = m.Liveness == MemberLiveness.Departed,
            Cfg = new CensusExports(m.Address.MysqlPort, m.ServerUuid),
            Number = m.Number,
            Name = m.Name,
            Voter = m.Voter,
            Standing = WireNames.Of(m.Standing),
            Health = WireNames.Of(m.Health),
            Mysqld = WireNames.Of(m.Mysqld),
            Epoch = m.Epoch,
            Writable = m.Writable,
            ReceiverRunning = m.ReceiverRunning,
            ApplierRunning = m.ApplierRunning,
            Acker = m.Acker,
            GtidExecuted = m.Executed.ToString(),
            GtidReceived = m.Received.ToString(),
            GtidsMissing = gap?.Missing,
            GtidsBehind = gap?.Behind,
            LagSeconds = m.LagSeconds,
            ReportAgeSeconds = m.ReportAgeSeconds,
            Activity = m.Activity,
            AgentVersion = m.AgentVersion,
            AgentPid = m.AgentPid,
            MysqldPid = m.MysqldPid,
            RingKeys = [.. m.RingKeys],
            Problems = ReasonDocument.Of(m.Problems),
        };
    }

    public static CensusPackage PackageOf(MemberView m) =>
        new("mysqlha", "mysql", m.MysqlVersion, m.AgentVersion);

    private static CensusSystem SystemOf(MemberView m) => new(
        Ip: m.Address.Host,
        Hostname: m.Name,
        GossipIp: m.Address.Host,
        GossipPort: m.Address.RingPort,
        HttpGatewayIp: m.Address.Host,
        HttpGatewayPort: m.Address.HttpPort);

    /// <summary>Null: the change to the current epoch was not measured.</summary>
    private static CensusPhases? PhasesOf(ClusterView view)
    {
        if (view.History is not [.., { Phases: { } p } last] || last.Number != view.Epoch)
        {
            return null;
        }

        return new CensusPhases(
            WireNames.Of(p.Zero),
            p.Detect, p.Release, p.Close, p.Promise, p.Open,
            p.Apply, p.Writable, p.Established, p.Clients);
    }

    private static CensusPlan? PlanOf(ClusterView view) =>
        view.Plan is { } plan ? new CensusPlan(plan.At, plan.To?.Hex, plan.Made) : null;

    private static IEnumerable<string> FollowersOf(ClusterView view) =>
        view.Members.Where(m => m.Role == MemberRole.Follower).Select(m => m.Id.Hex);

    private static IEnumerable<CensusArchive> ArchivesOf(EpochView epoch) =>
        from tail in epoch.Archived
        let transactions = tail.Transactions.ToString()
        select new CensusArchive(tail.Node.Hex, epoch.Number, transactions, tail.Path, tail.At);

    /// <summary>A view of another group of the ring. Values that gossip does not carry are set to unknown.</summary>
    private static ClusterView SeenByGossip(ClusterView view, GroupView group) => new()
    {
        ServiceGroup = group.Group,
        Self = view.Self,
        ClusterId = group.Clusters.FirstOrDefault() ?? "",
        Election = group.Election,
        Epoch = group.Epoch,
        EpochOpen = group.Leader is not null,
        Leader = group.Leader,
        LeaderWritable = group.Leader is not null,
        Members =
        [
            .. group.Members.Select((m, index) => new MemberView
            {
                Number = index + 1,
                Id = m.Id,
                Name = m.Name,
                Address = m.Address,
                Liveness = m.Liveness,
                Voter = false,
                Role = m.Id == group.Leader ? MemberRole.Leader : MemberRole.None,
                AgentVersion = m.AgentVersion,
                Epoch = m.Leads,
                Writable = m.Id == group.Leader,
            }),
        ],
    };

    private static CensusGroup GroupOf(ClusterView view) => new()
    {
        ServiceGroup = view.ServiceGroup.ToString(),
        ElectionStatus = WireNames.OfHabitat(view.Election),
        LeaderId = view.EpochOpen ? view.Leader?.Hex : null,
        LocalMemberId = view.Self.Hex,
        Population = view.Members.ToDictionary(m => m.Id.Hex, m => MemberOf(view, m)),
        ClusterId = view.ClusterId,
        Followers = [.. FollowersOf(view)],
        Term = view.Term,
        ControllerId = view.Controller?.Hex,
        Epoch = view.Epoch,
        EpochOpen = view.EpochOpen,
        Established = view.Established,
        LeaderWritable = view.LeaderWritable,
        LeaderServes = view.LeaderServes,
        Ackers = [.. view.Ackers.Select(a => a.Hex)],
        AcksNeeded = view.AcksNeeded,
        AckersVersion = view.AckersVersion,
        VotersExpected = view.VotersExpected,
        VotersTarget = view.VotersTarget,
        Paused = view.Paused,
        Switchover = view.Switchover,
        PlannedSwitchover = PlanOf(view),
        Phases = PhasesOf(view),
        Reasons = ReasonDocument.Of(view.Reasons),
        Archived = [.. view.History.SelectMany(ArchivesOf)],
    };
}
