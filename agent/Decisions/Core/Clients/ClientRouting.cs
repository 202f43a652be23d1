using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>Decides which servers this node's proxy sends clients to.</summary>
internal sealed class ClientRouting(
    NodeState node, RingMembers ring, SwitchoverProgress switchovers, ProxyDrain drain, MachineReboot reboot) : NodePart
{
    private (ClusterState State, ImmutableSortedDictionary<NodeId, MemberReport> Reports) _basis =
        (ClusterState.Empty, ImmutableSortedDictionary<NodeId, MemberReport>.Empty);

    private Instant _writerSeen = Instant.Zero;
    private long _ringChanges;

    /// <summary>The present routes.</summary>
    public ClientRoutes Routes { get; private set; } = ClientRoutes.None;

    public FollowerStaleness Staleness { get; } = new(node);

    /// <summary>There has been no leader for so long that data on followers is older than the limit allows.</summary>
    private bool LeaderlessForLong =>
        Routes is { Writer: null, Readers.Length: > 0 }
        && node.Now - _writerSeen > node.Options.MostLag;

    private bool IsLinked => node.State.Link?.KeepsClusterReadOnly() == true;

    /// <summary>During a promotion it is still open which side will take the writes, so sessions wait for the outcome.</summary>
    private bool StaysReadOnly =>
        node.State.Standby is { Phase: not (StandbyPhase.Primary or StandbyPhase.Closing or StandbyPhase.Promoting) };

    public override void AfterRounds()
    {
        var reports = node.Reports.Fresh;
        if (Routes.Writer is not null)
        {
            _writerSeen = node.Now;
        }

        var sameBasis = ReferenceEquals(_basis.State, node.State)
            && ReferenceEquals(_basis.Reports, reports);
        if (sameBasis && _ringChanges == ring.Changes && !LeaderlessForLong)
        {
            return;
        }

        _basis = (node.State, reports);
        _ringChanges = ring.Changes;
        switchovers.ChooseSuccessor(reports);
        Staleness.Observe();
        var routes = IsLinked ? RoutesOf(node.State.Link!) : RoutesBy(reports);
        if (node.State.Standby?.HasData(node.State.ClusterId) == false)
        {
            routes = ClientRoutes.None;
        }

        if (!routes.Equals(Routes))
        {
            Routes = routes;
            node.Out.Route(routes);
        }
    }

    public SessionRoute ForSessions() => node.State.Current is not { } epoch
        ? SessionRoute.None
        : new SessionRoute(
            node.State.ClusterId,
            epoch.Number,
            epoch.Closed,
            epoch.Established,
            IsLinked ? null : Routes.Writer)
        {
            Step = drain.Step,
            Wait = drain.Wait,
            Reboots = reboot.ClosesSessions,
            Round = drain.Round,
            Next = drain.Next is { } next ? Target(next) : null,
            Link = node.State.Link is { } link ? LinkPolicy.RouteOf(link) : null,
            ReadOnly = StaysReadOnly && !IsLinked,
        };

    /// <summary>R21: clients use the source, whatever happens to the cluster's epochs, and wait while the direction changes.</summary>
    private static ClientRoutes RoutesOf(LinkRecord link) =>
        LinkPolicy.IsChanging(link)
            ? ClientRoutes.None
            : new ClientRoutes(long.MaxValue, link.Source.AsTarget(), [], [default]);

    private ClientRoutes RoutesBy(ImmutableSortedDictionary<NodeId, MemberReport> reports)
    {
        var open = node.State.Current is { Closed: false } current ? current : null;
        var leader = open is null ? null : reports.GetValueOrDefault(open.Leader);
        var stopped = leader is { Demoted: true };
        var takesWrites = leader is not null && TakesWrites(leader, open!);
        var writer = takesWrites ? Target(leader!.Node) : null;
        var opensSoon = writer is null && !stopped && leader is not null && Serves(leader);
        return new ClientRoutes(
            stopped ? 0 : open?.Number ?? 0,
            writer,
            Readers(reports, open, writer),
            [.. node.Reports.All.Keys.Where(KeepsItsReaders).Order()])
        {
            Next = opensSoon ? Target(leader!.Node) : null,
            Successor = switchovers.Successor is { } successor ? Target(successor.Node) : null,
            SuccessorEpoch = switchovers.Successor?.Epoch + 1 ?? 0,
            BinlogSources = BinlogSources(),
            Stale = Staleness.Servers,
        };
    }

    /// <summary>Only ackers count, because a failover may drop what another follower has received.</summary>
    private ImmutableArray<RouteTarget> BinlogSources()
    {
        var ackers = node.State.Current?.Ackers.AsEnumerable() ?? [];
        var followers = ackers.Where(MayServeBinlog).Select(acker => (acker, node.Reports.Of(acker)!.Status!)).ToList();
        return [.. BinlogOrder.Of(followers, node.Self, node.Options.MostLag).Select(BinlogTarget).OfType<RouteTarget>()];
    }

    /// <summary>A follower that lags keeps its readers: the log is only later, and schema changes throttle by that lag.</summary>
    private bool MayServeBinlog(NodeId member)
    {
        if (node.Reports.Of(member) is not { Status: { } status } report || !Serves(report))
        {
            return false;
        }

        // A former leader has no source yet, and locks its clients out while it gets one.
        var follows = report is { Leading: false, Demoted: false } && status is { Writable: false, SourceHost.Length: > 0 };
        var isSound = report is { Defect: null, CannotReceive: null } && !ApplierPolicy.HasFailed(status);
        return follows && isSound && !IsWithdrawn(report) && IsHeard(member);
    }

    private RouteTarget? BinlogTarget(NodeId member)
    {
        if (member == node.Self)
        {
            return Target(member);
        }

        return Target(member) is { } target && node.Reports.Of(member)!.BinlogPort is { } port ? target with { Port = port } : null;
    }

    private bool TakesWrites(MemberReport leader, EpochRecord open)
    {
        var isClosedByLink = node.State.Link is not null
            && !StaysReadOnly
            && leader is { Status.ReadOnlyToClients: true };

        // A standby's leader answers reads, and refuses writes with an error. Clients wait only for a leader that is about to open.
        var opensSoon = node.State.Standby?.Phase is StandbyPhase.Primary or StandbyPhase.Promoting
            && leader is { Status.ReadOnlyToClients: true };
        return HandOverPolicy.Leads(leader, open) && Serves(leader) && !isClosedByLink && !opensSoon;
    }

    private ImmutableArray<RouteTarget> Readers(
        ImmutableSortedDictionary<NodeId, MemberReport> reports,
        EpochRecord? open,
        RouteTarget? writer)
    {
        var unbounded = writer is null && node.Now - _writerSeen <= node.Options.MostLag;
        var readers = reports.Values
            .Where(r => node.IsMember(r.Node) && Serves(r) && MayBeRead(r, unbounded))
            .Select(r => Target(r.Node))
            .OfType<RouteTarget>()
            .ToImmutableArray();
        // A single node, or one that others have only just joined, has no other copy yet, so clients read from the leader.
        return readers.IsEmpty && writer is not null && open is { AcksNeeded: 0 }
            ? [writer]
            : readers;
    }

    /// <summary>
    /// Whether clients may keep reading from a member whose agent is silent. The agent may come back soon, and its mysqld serves meanwhile.
    /// If gossip considers the member dead, they may not.
    /// </summary>
    private bool KeepsItsReaders(NodeId member)
    {
        if (!node.IsMember(member) || node.State.Maintenance.ContainsKey(member))
        {
            return false;
        }

        if (node.Reports.Of(member) is not { } report || !Serves(report))
        {
            return false;
        }

        var hasValidRows = (report.Defect is null && !MayShowOtherIds(report)) || report.Leading;
        return hasValidRows && IsHeard(member);
    }

    private bool MayShowOtherIds(MemberReport report)
    {
        var leader = node.State.Current is { } epoch && node.Options.Rules.AnnounceNumberings ? node.Reports.Of(epoch.Leader) : null;
        return report.Checks?.MayShowOtherIds(leader?.Checks) == true;
    }

    private bool IsHeard(NodeId member) => ring.LivenessOf(member) is MemberLiveness.Alive or MemberLiveness.Suspect;

    private bool IsWithdrawn(MemberReport report) => report.Tags.NoLoad
        || node.State.Rolling?.RebootOf(report.Node) is not null
        || node.State.Maintenance.ContainsKey(report.Node);

    private static bool Serves(MemberReport report) =>
        report is { Mysqld: MysqldState.Running, Status.OfflineMode: false };

    /// <param name="report">The report of a running server.</param>
    /// <param name="unbounded">The leader is changing, so receivers wait, and no server has newer data.</param>
    private bool MayBeRead(MemberReport report, bool unbounded)
    {
        var follows = report is { CatchingUp: false, Leading: false, Status.Writable: false };
        var isSound = report is { Defect: null, CannotReceive: null } && !MayShowOtherIds(report) && report.Settings?.AreLacking() != true;
        var isCurrent = report.Status is { ReceiverRunning: true, ApplierRunning: true }
            && report.Status.LagSeconds <= node.Options.MostLag.TotalSeconds;
        return follows && isSound && !IsWithdrawn(report) && (unbounded || isCurrent) && !Staleness.IsStale(report.Node);
    }

    private RouteTarget? Target(NodeId member) =>
        node.AddressOf(member) is { } address
            ? new RouteTarget(member, node.NameOf(member), address.Host, address.MysqlPort)
            : null;
}
