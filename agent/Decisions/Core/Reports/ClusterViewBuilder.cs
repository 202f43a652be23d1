using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>Builds the view of the cluster for the API, the page and the metrics.</summary>
internal sealed class ClusterViewBuilder(NodeContext node)
{
    private static readonly TimeSpan LongestCommit = TimeSpan.FromSeconds(5);
    private readonly MemberViewBuilder _members = new(node);
    private readonly AuditViews _audit = new(node);

    public static DateTimeOffset Time(long unixMilliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(unixMilliseconds);

    public ClusterView Build(Instant now)
    {
        var state = node.State;
        var raft = node.Raft;
        var current = state.Current;
        var open = current is { Closed: false };
        var observed = raft is null ? null : node.Observer.Observe();
        var members = _members.Build(now);
        var upgrade = Upgrade(observed);
        return new ClusterView
        {
            ServiceGroup = node.Options.Group,
            Self = node.Self,
            ClusterId = node.Local.ClusterId,
            Election = raft is null ? ElectionStatus.None
                : raft.Leader is null ? ElectionStatus.NoQuorum
                : open ? ElectionStatus.Finished : ElectionStatus.Running,
            Term = raft?.Term ?? 0,
            Controller = raft?.Leader,
            CommitIndex = raft?.CommitIndex ?? 0,
            AppliedIndex = node.AppliedIndex,
            RaftRole = raft is null ? "" : raft.Role.ToString().ToLowerInvariant(),
            VotersTarget = state.VotersTarget,
            Standalone = node.Options.Standalone,
            VotersExpected = raft?.Configuration.Voters.Count ?? node.Options.Voters,
            Epoch = current?.Number ?? 0,
            EpochOpen = open,
            Established = current?.Established ?? false,
            Leader = open ? current!.Leader : null,
            LeaderWritable = open && members.Any(m => m.Id == current!.Leader && m is { Writable: true, Role: MemberRole.Leader }),
            LeaderServes = open && members.Any(m => m.Id == current!.Leader && _members.ServesReadOnly(m)),
            Link = LinkView.Of(state.Link, open ? node.Reports.Fresh.GetValueOrDefault(current!.Leader)?.Link : null),
            Standby = StandbyView.Of(
                state.Standby, state.ClusterId, open ? node.Reports.Fresh.GetValueOrDefault(current!.Leader)?.Standby : null),
            Ackers = current is null ? [] : [.. current.Ackers],
            AcksNeeded = current?.AcksNeeded ?? 0,
            AckersVersion = current?.Number ?? 0,
            Paused = state.Paused,
            Switchover = state.Switchover is { } s ? s.Target is { } t ? node.NameOf(t) : "the best follower" : "",
            Plan = state.Plan is { } plan
                ? new PlanView(Time(plan.At), plan.Target, Time(plan.Made), PlanPolicy.Describe(state, plan))
                : null,
            LeaseSecondsLeft = node.Leases.Epoch == 0 ? -1 : (node.Leases.Until - now).TotalSeconds,
            Members = members,
            Backups = BackupsStatus.Of(node.Reports.All.Values.Select(r => r.Report.SeenOfBackups)),
            BackupsConfigured = node.Options.BackupsConfigured,
            Upgrade = upgrade,
            SeriesChangedAt = MixedSeries.ChangedAt(state) is { } changed ? Time(changed) : null,
            Reasons = [.. Reasons(), .. Versions(upgrade, members) is { } versions ? [versions] : (Reason[])[]],
            ExplanationWhenRead = Explain(members, observed),
            History = [.. state.Epochs.Select(EpochViewOf)],
            Changes = node.Changes.Counts,
            Audit = _audit.Build(),
            GroupsWhenRead = Groups(),
            Configuration = _members.BuildConfiguration(members),
            Rolling = RollingRestart(),
        };
    }

    private IEnumerable<Reason> Reasons()
    {
        if (node.Raft is not { } raft)
        {
            yield return node.Local.RemovedBecause.Length > 0 ? node.Reconciler.Reason : node.Join.Waiting;
            yield break;
        }

        var controllers = raft.Leader is not { } leader ? [NoQuorum()] : node.Reports.Of(leader)?.ControllerReasons ?? [];
        var strangers = node.Gossip.Members.Where(node.Ring.IsOfAnotherCluster)
            .Select(m => new Reason(ReasonCodes.OtherCluster, node.Ring.DescribeStranger(m)));
        foreach (var reason in node.Older.Reasons.Concat(controllers).Concat(node.Removal.Distrusted).Concat(strangers))
        {
            yield return reason;
        }

        if (UnacknowledgedCommits(controllers) is { } waiting)
        {
            yield return waiting;
        }

        // Shown for a day; later it is only in the history.
        if (node.State is { Current.PlansDropped: [.., { Cancelled: false } dropped], Plan: null } && IsInLastDay(dropped.When))
        {
            yield return new Reason(
                RequestCodes.PlanDropped, $"{PlanPolicy.Describe(node.State, dropped.Plan)} was dropped: {dropped.Reason}");
        }

        if (node.State.Rolling is { } rolling && ReasonOf(rolling) is { } progress)
        {
            yield return progress;
        }

        if (node.State.Paused)
        {
            yield return new Reason(ReasonCodes.Paused, "automatic failover is paused");
        }
    }

    /// <summary>
    /// Alarms rest on this reason. The controller gives it if too few followers are attached, but mysqld also counts those as attached
    /// that are cut off or hang.
    /// </summary>
    private Reason? UnacknowledgedCommits(ImmutableArray<Reason> controllers)
    {
        if (controllers.Any(r => r.Is(ReasonCodes.WaitingForAckers)))
        {
            return null;
        }

        var isCutOff = controllers.Any(r => r.Is(ReasonCodes.DataPlaneCut));
        var isStalled = node.Reports.Commits.StalledFor(node.CurrentEpoch) >= LongestCommit && node.Reports.Leader is not null;
        return isCutOff || isStalled
            ? new Reason(ReasonCodes.WaitingForAckers, "Writes wait: too few followers acknowledge; check their mysqld, disks and network")
            : null;
    }

    private Reason? ReasonOf(RollingRestart rolling)
    {
        var verb = rolling.Verb();
        if (rolling.End is not { } end)
        {
            return new Reason(RequestCodes.RollingRestart, $"a rolling {verb} is under way: {RollingPolicy.Describe(node.State, rolling)}");
        }

        var stopped = $"the rolling {verb} stopped: {end.Reason.Text}";
        if (rolling.NotReturned() is { } late && node.IsMember(late.Node))
        {
            return new Reason(RequestCodes.RebootStopped, stopped);
        }

        return end.Outcome != OperatorOutcome.Done && IsInLastDay(rolling.EndedAt)
            ? new Reason(RequestCodes.RollingStopped, $"{stopped}; asked again, it {RollingView.AskedAgain(rolling.All, verb)}")
            : null;
    }

    private Reason? Versions(UpgradeView? upgrade, ImmutableArray<MemberView> members) =>
        upgrade is null || !node.State.Upgrade!.IsOpen() ? MixedSeries.Warning(members)
            : new Reason(RequestCodes.Upgrade, $"upgrade: {upgrade.Doing}{(upgrade.Problem is { } problem ? $"; {problem}" : "")}");

    private static UpgradeView? Upgrade(ControllerInput? observed) => observed?.State.Upgrade is { } last
        && UpgradePolicy.Decide(observed, last) is var step
            ? new UpgradeView(
                last.Revision, Time(last.At), last.Phase, last.To.Path!, last.From.Version, last.To.Version, last.Rehearser, step.Doing,
                step.Problem, last.Obstacles, last.Notes)
            {
                Changing = step.Changing,
            }
            : null;

    private bool IsInLastDay(long unixMilliseconds) => node.WallClock - unixMilliseconds < TimeSpan.FromDays(1).TotalMilliseconds;

    /// <summary>Computed when it is first read, perhaps on another thread; its inputs are immutable.</summary>
    private Lazy<Explanation?> Explain(ImmutableArray<MemberView> members, ControllerInput? observed)
    {
        if (observed is null || node.State.ClusterId.Length == 0)
        {
            return new Lazy<Explanation?>((Explanation?)null);
        }

        var alone = node.Raft!.Leader is null ? NoQuorum() : null;
        return new Lazy<Explanation?>(() =>
        {
            var explained = FailoverForecast.Of(observed, alone);
            var numbers = members.ToDictionary(m => m.Id, m => m.Number);
            var ordered = explained.Members.OrderBy(m => numbers.GetValueOrDefault(m.Id, int.MaxValue));
            return explained with { Members = [.. ordered.Select(m => m with { Remarks = [.. m.Remarks, .. TooOld(m.Id)] })] };
        });

        IEnumerable<Reason> TooOld(NodeId member) =>
            members.Where(m => m.Id == member).SelectMany(m => m.Problems).Where(p => p.Is(ReasonCodes.OlderAgent));
    }

    private Reason NoQuorum()
    {
        var alive = node.Gossip.Members.Where(m => m.Status == MemberStatus.Alive).Select(m => m.Id).ToHashSet();
        alive.IntersectWith(node.State.Members.Keys);
        var silent = node.State.Members.Keys.Where(m => !alive.Contains(m)).Select(node.NameOf).ToList();
        var counted = alive.Count(m => !node.Older.Has(m));
        return new Reason(ReasonCodes.WaitingForQuorum, $"{counted} of {node.State.Members.Count}: waiting for a quorum"
            + (silent.Count == 0 ? ""
                : $". Not heard: {string.Join(", ", silent)}. Start their machines or agents, or check the network"));
    }

    private EpochView EpochViewOf(EpochRecord epoch) => new()
    {
        Number = epoch.Number,
        Leader = epoch.Leader,
        LeaderName = BareName(epoch.Leader),
        LeaderAddress = node.State.Members.GetValueOrDefault(epoch.Leader)?.Address.Host
            ?? node.State.Removed.GetValueOrDefault(epoch.Leader)?.Host ?? "",
        ServerUuid = epoch.ServerUuid,
        FirstSet = epoch.FirstSet,
        Open = !epoch.Closed,
        Established = epoch.Established,
        OpenedAt = Time(epoch.OpenedAt),
        OpenReason = epoch.OpenReason,
        ClosedAt = epoch.ClosedAt == 0 ? null : Time(epoch.ClosedAt),
        CloseReason = epoch.CloseReason,
        Archived = epoch.Archived,
        Phases = epoch.Phases,
        PlansDropped = [.. epoch.PlansDropped.Select(d =>
            new DroppedPlanView(
                Time(d.Plan.At), d.Plan.Target, Time(d.When), d.Reason, d.Cancelled, PlanPolicy.Describe(node.State, d.Plan)))],
    };

    private RollingView? RollingRestart() => node.State.Rolling is not { } rolling ? null : new RollingView
    {
        BegunAt = Time(rolling.At),
        By = rolling.By,
        All = rolling.All,
        Reboots = rolling.Reboot is not null,
        InWindow = rolling.Reboot is { InWindow: true },
        Doing = rolling is { Reboot: not null, EndedAt: 0 } ? RollingPolicy.Doing(node.State, rolling) : null,
        UnderWay = rolling.EndedAt == 0,
        Driver = rolling.Driver,
        Stopping = rolling.EndedAt == 0 ? rolling.Stopping : null,
        Steps =
        [
            .. rolling.Steps.Select(s => new RollingStepView(
                s.Node, BareName(s.Node), s.HandsOver, Time(s.BeganAt), s.EndedAt == 0 ? null : Time(s.EndedAt),
                s.Leader is { } next ? BareName(next) : null)
            {
                Clients = s.Clients,
            }),
        ],
        EndedAt = rolling.EndedAt == 0 ? null : Time(rolling.EndedAt),
        End = rolling.End,
    };

    private string BareName(NodeId member) =>
        node.State.Members.GetValueOrDefault(member)?.Name ?? node.State.Removed.GetValueOrDefault(member)?.Name ?? member.Short;

    /// <summary>The service groups known from gossip, by name. Computed when it is first read, perhaps on another thread.</summary>
    private Lazy<ImmutableArray<GroupView>> Groups()
    {
        var members = node.Gossip.Members;
        return new Lazy<ImmutableArray<GroupView>>(() =>
        [
            .. members.Where(m => m.Status != MemberStatus.Departed).GroupBy(m => m.Facts.Group)
                .OrderBy(g => g.Key, StringComparer.Ordinal).Select(g => GroupViewOf(new ServiceGroup(g.Key), [.. g])),
        ]);
    }

    /// <summary>If two nodes claim to lead, the one with the later epoch does, and the other has not noticed yet.</summary>
    private GroupView GroupViewOf(ServiceGroup group, ImmutableArray<MemberRecord> members)
    {
        var living = members.Where(m => m.Status is MemberStatus.Alive or MemberStatus.Suspect).ToList();
        var leader = living.Where(m => m.Facts.Leads > 0).OrderByDescending(m => m.Facts.Leads).ThenBy(m => m.Id).FirstOrDefault();
        var clusters = members.Select(m => m.Facts.ClusterId).Where(c => c.Length > 0)
            .Distinct().Order(StringComparer.Ordinal).ToImmutableArray();
        return new GroupView(
            group,
            clusters,
            clusters.IsEmpty ? ElectionStatus.None : leader is not null ? ElectionStatus.Finished
                : living.Count == 0 ? ElectionStatus.NoQuorum : ElectionStatus.Running,
            leader?.Id,
            leader?.Facts.Leads ?? 0,
            [
                .. members.OrderBy(m => MemberOrder.Key(m.Address.Host), StringComparer.Ordinal)
                    .ThenBy(m => m.Address.RingPort).ThenBy(m => m.Id)
                    .Select(m => new GroupMemberView(
                        m.Id, m.Facts.Name, m.Address, node.Ring.LivenessOf(m.Id, m),
                        m.Facts.ClusterId, m.Facts.AgentVersion, m.Facts.Leads)),
            ]);
    }
}
