using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>Collects what this node knows about the cluster into the input of <see cref="ControllerPolicy"/>.</summary>
internal sealed class ClusterObserver(NodeContext node)
{
    private static readonly TimeSpan FoundingTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Long enough to see that the next leader lags by more than a second.</summary>
    private static readonly TimeSpan ShortestPreparation = TimeSpan.FromSeconds(1.5);
    private readonly SortedDictionary<NodeId, Instant> _deadSince = [];

    // The planned switchover that this controller found due, when that was, and how late it already was by the wall clock.
    private (PlannedSwitchover Plan, Instant Since, TimeSpan Late)? _planDue;
    private (long Epoch, Instant Since)? _cutOff;

    /// <summary>When to check the plan again. If the wall clock is set forward meanwhile, the next heartbeat notices it.</summary>
    public Instant NextPlan => node.State.Plan is { } plan && plan.At > node.WallClock
        ? node.Now + TimeSpan.FromMilliseconds(plan.At - node.WallClock)
        : Instant.Never;

    /// <summary>On the controller: for two leases, another leader would have been better connected.</summary>
    private bool LeaderIsCutOffForLong => _cutOff is { } cut && cut.Epoch == node.State.Current?.Number
        && node.Now - Instant.Later(cut.Since, node.Controller.Since) > node.Timing.Lease * 2;

    public ControllerInput Observe() => Observe(node.WallClock);

    public ControllerInput Observe(long wallClock)
    {
        var now = node.Now;
        var lease = node.Timing.Lease;
        var raft = node.Raft!;
        var controller = node.Controller;
        TimeSpan Since(Instant then) => now - Instant.Later(then, controller.Since);
        return new ControllerInput
        {
            State = node.State,
            Voters = raft.Configuration.Voters,
            Reports = node.Reports.Fresh,
            LeaseLapsed = node.Leases.Lapsed,
            FoundingTimedOut = now - controller.Since > FoundingTimeout,
            FailoverAsked = node.Operators.Failover is { } f && node.State.Current is { Closed: false } current && current.Number == f.Epoch
                ? f.Reason
                : "",
            Preferred = node.Operators.Failover?.Preferred,
            LossAccepted = node.Operators.Failover?.LossAccepted,
            PreferredTimedOut = Since(controller.ClosedAt) > lease / 2,
            SuccessorTimedOut = Since(controller.ClosedAt) > lease * 2,
            StartTimedOut = Since(controller.OpenedAt) > StartTimeout,
            PreparationTimedOut = node.State.HandingOver() is null
                ? Since(node.Switchover.PreparingSince) > (lease > ShortestPreparation ? lease : ShortestPreparation)
                : Since(node.Switchover.Since) > lease * 2,
            ApplyingTimedOut = Since(node.Switchover.PreparingSince) > BlockingSessions.StatementTimeout,
            ClientsTold = node.Switchover.ClientsTold,
            PreparationIndex = node.Switchover.Index,
            SwitchoverLongAgo = Since(node.Switchover.Since) > lease * 20,
            LeaderCutOffForLong = LeaderIsCutOffForLong,
            HasStandbyRequest = node.Standby.HasRequest,
            Learners = raft.Configuration.Learners,
            CaughtUp = raft.Configuration.Learners.IsEmpty ? [] : [.. raft.Configuration.Learners.Where(IsCaughtUp)],
            Dead = Dead(),
            Newcomers = [.. node.Join.FreshNewcomers()],
            LeavingTimedOut = controller.DepartureStuckSince is { } since && now - since > lease * 10,
            Restarting = node.Delegated.Restarting,
            Self = node.Self,
            Standalone = node.Options.Standalone,
            VotersWanted = node.Options.Voters,
            LongDead = LongDead(),
            PlanDueFor = _planDue is { } due ? now - due.Since : null,
            PlanFoundLate = _planDue?.Late ?? TimeSpan.Zero,
            WallClock = wallClock,
            Rules = node.Options.ControllerRules,
        };
    }

    /// <summary>
    /// Checks whether the planned switchover is due: first by the wall clock, and from then on by this node's monotonic clock.
    /// </summary>
    public void WatchPlan()
    {
        if (node.State.Plan is not { } plan || node.WallClock < plan.At)
        {
            _planDue = null;
        }
        else if (_planDue?.Plan != plan)
        {
            _planDue = (plan, node.Now, TimeSpan.FromMilliseconds(node.WallClock - plan.At));
        }
    }

    public void ForgetPlan() => _planDue = null;

    /// <summary>On the controller: tracks since when another leader would have been better connected.</summary>
    public void WatchLeader()
    {
        var measured = node.Reports.AnyMeasuredReach && node.Reports.Fresh.Values.Any(r => r.Reaches is not null);
        var epoch = measured && LeaderReachability.Better(Observe()) is not null ? node.State.Current!.Number : 0;
        _cutOff = epoch == 0 ? null : _cutOff is { } known && known.Epoch == epoch ? known : (epoch, node.Now);
    }

    public void ForgetCutOff() => _cutOff = null;

    private bool IsCaughtUp(NodeId learner) => node.Raft!.MatchIndex(learner) >= node.AppliedIndex - 16
        && node.Raft.LastHeard(learner) is { } heard && node.Now - heard < node.Timing.Lease;

    private ImmutableSortedSet<NodeId> Dead()
    {
        var dead = ImmutableSortedSet<NodeId>.Empty;
        foreach (var (member, _) in node.State.Members)
        {
            dead = IsDead(member) ? dead.Add(member) : dead;
        }

        return dead;
    }

    /// <summary>
    /// Whether a member is dead: gossip says so, and this node has not heard from it either. After a restart this agent may never have
    /// heard from the member.
    /// </summary>
    private bool IsDead(NodeId member) => member != node.Self
        && !(node.Reports.All.TryGetValue(member, out var last) && node.Now - last.At <= node.Timing.ReportFresh)
        && (node.Gossip.Find(member) is { } known
            ? known.Status is MemberStatus.Confirmed or MemberStatus.Departed
            : node.Now - node.StartedAt > node.Timing.Lease * 10);

    /// <summary>The voters that have been dead for so long that another member should vote in their place.</summary>
    private ImmutableSortedSet<NodeId> LongDead()
    {
        var dead = Dead();
        foreach (var back in _deadSince.Keys.Except(dead).ToList())
        {
            _ = _deadSince.Remove(back);
        }

        foreach (var member in dead)
        {
            _ = _deadSince.TryAdd(member, node.Now);
        }

        var timeout = node.Timing.Lease * node.Options.DeadForLong;
        return _deadSince.Count == 0 ? [] : [.. _deadSince.Where(d => node.Now - d.Value > timeout).Select(d => d.Key)];
    }
}
