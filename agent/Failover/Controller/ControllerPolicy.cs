using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>A change of voters and learners, one step from the present ones.</summary>
public sealed record VoterChange(ImmutableSortedSet<NodeId> Voters, ImmutableSortedSet<NodeId> Learners, Reason Why);

/// <summary>
/// What the controller proposes (at most one command or one change of voters at a time), and why it proposes nothing more.
/// </summary>
public sealed record ControllerDecision(ClusterCommand? Proposal, ImmutableArray<Reason> Reasons)
{
    public VoterChange? Change { get; init; }

    /// <summary>Why the controller should hand Raft's leadership to another voter; null: it should not.</summary>
    public Reason? HandOver { get; init; }

    public static ControllerDecision Propose(ClusterCommand command) => new(command, []);

    public static ControllerDecision Wait(params IEnumerable<Reason> reasons) => new(null, [.. reasons]);
}

/// <summary>
/// Decides which node leads MySQL, from the replicated state and the members' reports. A failover has four steps: close the epoch, collect
/// promises, open the next epoch for a node that holds everything that the promises name, and record when that epoch is established.
/// </summary>
public static class ControllerPolicy
{
    public static ControllerDecision Decide(ControllerInput seen)
    {
        if (seen.State.ClusterId.Length == 0)
        {
            return ControllerDecision.Wait();
        }

        if ((RecordNewArchive(seen) ?? OperatorPreferences.EndExpired(seen)) is { } housekeeping)
        {
            return ControllerDecision.Propose(housekeeping);
        }

        return seen.State.Current switch
        {
            null => FirstEpoch(seen),
            { Closed: true } closed => WayOut.Advise(seen, closed, LeaderSelection.Decide(seen, closed)),
            { } open => WayOut.Advise(seen, open, MonitorEpoch(seen, open)),
        };
    }

    /// <summary>Why a node may not join; null: it may, when its turn comes.</summary>
    public static Reason? JoinRefusal(ControllerInput seen, Newcomer newcomer) => MembershipPolicy.Refusal(seen, newcomer);

    /// <summary>Why a member cannot be removed now; empty: it can.</summary>
    public static ImmutableArray<Reason> RemoveRefusals(ControllerInput seen, NodeId node) => MembershipPolicy.RemoveRefusals(seen, node);

    private static ClusterCommand? RecordNewArchive(ControllerInput seen)
    {
        var tail = seen.Reports.Values.Select(r => r.Archived)
            .FirstOrDefault(t => t is not null && !seen.State.Epochs.Any(e => e.Archived.Any(a => a.Node == t.Node && a.Path == t.Path)));
        return tail is null || seen.State.Current is null ? null : new RecordArchive(tail);
    }

    /// <summary>
    /// A new cluster without an epoch. No commit was ever acknowledged. Either all nodes are empty, or one brings data; then only that node
    /// may lead, and the others wait for it.
    /// </summary>
    private static ControllerDecision FirstEpoch(ControllerInput seen)
    {
        var ready = seen.Voters.Select(v => seen.Reports.GetValueOrDefault(v)).OfType<MemberReport>()
            .Where(r => r is { Mysqld: MysqldState.Running, Status: not null }).ToList();
        var majority = (seen.Voters.Count / 2) + 1;
        if (seen.State.Adopter is { } bringer && ready.All(r => r.Node != bringer))
        {
            // There is no time limit: under any other leader the data that this node brings would have to be deleted.
            var problem = seen.Reports.GetValueOrDefault(bringer) is not { } report
                ? " (not heard)"
                : report.Problems.Where(p => p.Code is "adopt-refused" or "effect-failed").Select(p => $": {p.Text}").FirstOrDefault();
            return ControllerDecision.Wait(new Reason(
                "waiting-for-adoption", $"waiting for {seen.State.NameOf(bringer)} to take over its existing data{problem}"));
        }

        if (ready.Count < seen.Voters.Count && !(seen.FoundingTimedOut && ready.Count >= majority))
        {
            return ControllerDecision.Wait(new Reason(
                "waiting-for-mysqld", $"{ready.Count} of {seen.Voters.Count}: waiting for mysqld on the founding members"));
        }

        if (seen.State.Adopter is { } adopter)
        {
            return AdoptersEpoch(seen, adopter, ready);
        }

        var first = ready.Where(r => ready.All(o => r.Status!.Executed.Contains(o.Status!.Executed))).OrderBy(r => r.Node).FirstOrDefault();
        return first is null
            ? ControllerDecision.Wait(DataDiffers(seen, ready))
            : ControllerDecision.Propose(new OpenEpoch(NewEpoch(seen, 1, first, "first leader of a new cluster")));
    }

    private static ControllerDecision AdoptersEpoch(ControllerInput seen, NodeId adopter, IReadOnlyCollection<MemberReport> ready)
    {
        var first = ready.Single(r => r.Node == adopter);
        return ready.All(r => first.Status!.Executed.Contains(r.Status!.Executed))
            ? ControllerDecision.Propose(
                new OpenEpoch(NewEpoch(seen, 1, first, "the new cluster begins with the data that this node brought")))
            : ControllerDecision.Wait(DataDiffers(seen, ready));
    }

    private static Reason DataDiffers(ControllerInput seen, IReadOnlyCollection<MemberReport> ready)
    {
        var holders = ready.Where(r => !r.Status!.Executed.IsEmpty).Select(r => $"{seen.State.NameOf(r.Node)} holds {r.Status!.Executed}");
        return new Reason(
            "data-differs", $"founding members hold different data: {string.Join("; ", holders)}; empty the data directory of all but one");
    }

    private static ControllerDecision MonitorEpoch(ControllerInput seen, EpochRecord open)
    {
        var leader = seen.Reports.GetValueOrDefault(open.Leader);
        var why = seen.FailoverAsked.Length > 0 ? seen.FailoverAsked
            : leader?.Released >= open.Number ? ReleaseReason(seen, open)
            : seen.LeaseLapsed ? "nothing was heard from the leader for a whole lease"
            : SwitchoverPreparation.Failed(seen, open) ?? LeaderReachability.Failed(seen, open) ?? Soundness.LeaderIsUnreadable(seen, open)
                ?? OperatorPreferences.CannotBeEstablished(seen, open) ?? StoppedLeader.StartsTooLong(seen, open);
        if (why is not null)
        {
            return PauseBlocksClosing(seen, open, leader)
                ? ControllerDecision.Wait(new Reason("paused", $"{why}, but automatic failover is paused"))
                : ControllerDecision.Propose(new CloseEpoch(open.Number, why, seen.WallClock));
        }

        if (!open.Established && leader?.MarkerAcknowledged == open.Number)
        {
            return ControllerDecision.Propose(new EstablishEpoch(open.Number, leader.FirstSet));
        }

        // A switchover of an earlier epoch is over. It is removed from the state when this epoch is established.
        if (seen.State.Switchover is { } switchover && switchover.Epoch == open.Number)
        {
            if (switchover.Target is { } next && seen.Reports.GetValueOrDefault(next) is { } target && Soundness.Differs(seen, target))
            {
                var differs = Soundness.AgainstLeading(seen, next)!.Text;
                return ControllerDecision.Propose(new DropSwitchover(open.Number, differs) { When = seen.WallClock });
            }

            return leader?.SwitchoverProblem.Length > 0
                ? ControllerDecision.Propose(new DropSwitchover(switchover.Epoch, leader.SwitchoverProblem) { When = seen.WallClock })
                : !switchover.Behind.IsEmpty ? SwitchoverPreparation.Watch(seen, open, switchover)
                : ControllerDecision.Wait(new Reason("switchover", "a switchover is under way"));
        }

        if ((PlanPolicy.Decide(seen, open) ?? OperatorPreferences.Decide(seen, open)) is { } appointment)
        {
            return ControllerDecision.Propose(appointment);
        }

        var membership = MembershipPolicy.Decide(seen, open);
        return membership with
        {
            Reasons =
            [
                .. WatchReasons(seen, open, leader),
                .. PlanPolicy.Waiting(seen),
                .. OperatorPreferences.Waiting(seen, open),
                .. membership.Reasons,
            ],
        };
    }

    /// <summary>A pause stops only automatic failovers. A requested failover, or a switchover that has begun, is completed.</summary>
    private static bool PauseBlocksClosing(ControllerInput seen, EpochRecord open, MemberReport? leader)
    {
        var paused = seen.State.Paused && seen.Rules.HonourPause;
        var failoverRequested = seen.FailoverAsked.Length > 0;
        var switchoverUnderWay = seen.State.Switchover?.Epoch == open.Number || seen.State.HandingOver() is not null;
        // A leader may release its epoch for a switchover just as that is dropped. It can never serve the epoch again.
        var releasedForSwitchover = leader is { Demoted: true } && leader.Released >= open.Number;
        return paused && !failoverRequested && !switchoverUnderWay && !releasedForSwitchover;
    }

    private static string ReleaseReason(ControllerInput seen, EpochRecord open) =>
        seen.State.Switchover?.Epoch == open.Number ? seen.State.Switchover.Reason
        : seen.Reports.GetValueOrDefault(open.Leader) is { Demoted: true }
            ? "the leader was already read-only when the switchover was dropped"
        : seen.Reports.GetValueOrDefault(open.Leader) is { DiskFull: true } ? "the leader's disk is full"
        : seen.Reports.GetValueOrDefault(open.Leader) is { Unguarded: true } ? "the leader's guard is missing"
        : seen.Reports.GetValueOrDefault(open.Leader)?.Drilled == open.Number ? "a drill killed the leader's mysqld"
        : seen.Reports.GetValueOrDefault(open.Leader)?.RestartedLeading == open.Number ? "an operator restarted the leader's mysqld"
        : "the leader's mysqld died";

    private static IEnumerable<Reason> WatchReasons(ControllerInput seen, EpochRecord open, MemberReport? leader)
    {
        // A receiver that fails at each start is attached for a moment each time.
        var working = open.Ackers.Count(a => seen.Reports.GetValueOrDefault(a)?.CannotReceive is null);
        if (leader?.Status is { Writable: true } status && Math.Min(status.AttachedAckers, working) is var attached
            && attached < open.AcksNeeded)
        {
            var missing = open.Ackers.Where(a => seen.Reports.GetValueOrDefault(a)?.Receives(open) != true).ToList();
            yield return new Reason("waiting-for-ackers",
                $"Writes wait: {attached} of {open.AcksNeeded} ackers attached"
                    + (missing.Count == 0 ? "" : $"; {Missing.Describe(seen, missing)}"));
        }

        foreach (var cut in LeaderReachability.Reasons(seen, open))
        {
            yield return cut;
        }

        if (!Missing.CouldFailOver(seen, open))
        {
            yield return SingleVoterRules.Of(seen) ?? Missing.NoFailover(seen, open);
        }
    }

    /// <summary>
    /// Every reason why a switchover cannot start now; empty: it can. The leader checks the conditions again at each step; if one fails
    /// later, the switchover is dropped.
    /// </summary>
    public static ImmutableArray<Reason> SwitchoverRefusals(ControllerInput seen, NodeId? target)
    {
        if (seen.State.Current is not { Closed: false } open)
        {
            return [new Reason("no-leader", "there is no leader to switch from")];
        }

        var reasons = ImmutableArray.CreateBuilder<Reason>();
        if (seen.State.Switchover is not null)
        {
            reasons.Add(new Reason("switchover-under-way", "a switchover is under way already"));
        }

        if (!open.Established)
        {
            reasons.Add(new Reason("not-established", "no commit of the current epoch was acknowledged yet"));
        }

        if (target == open.Leader)
        {
            reasons.Add(new Reason("leads-already", $"{seen.State.NameOf(open.Leader)} leads already"));
        }
        else if (target is { } node)
        {
            reasons.AddRange(TargetRefusals(seen, open, node));
        }

        var able = AbleFollowers(seen, open).Count();
        if (able < open.AcksNeeded || able == 0)
        {
            reasons.Add(new Reason("no-candidate", $"{able} followers are attached and ready;"
                + $" a leader needs {Math.Max(1, open.AcksNeeded)} to acknowledge its commits"));
        }
        else if (SwitchoverTargets(seen).IsEmpty)
        {
            var unwanted = open.Ackers.Select(a => OperatorPreferences.AgainstLeading(seen, a)).OfType<Reason>().Select(r => r.Text);
            reasons.Add(new Reason("no-candidate", $"nobody else may lead: {string.Join("; ", unwanted)}"));
        }

        return reasons.ToImmutable();
    }

    /// <summary>The command that begins a switchover from the open epoch.</summary>
    /// <param name="target">Null: the best follower.</param>
    public static StartSwitchover SwitchoverTo(ControllerInput seen, EpochRecord open, NodeId? target, string reason) =>
        SwitchoverPreparation.Start(seen, open, target, reason);

    /// <summary>The members that a switchover from the open epoch could end with, in no order.</summary>
    public static ImmutableArray<NodeId> SwitchoverTargets(ControllerInput seen) => seen.State.Current is { Closed: false } open
        ? [.. open.Ackers.Where(a => TargetRefusals(seen, open, a).IsEmpty)]
        : [];

    /// <summary>The followers that could acknowledge the next leader's commits, or be the next leader, if operators allow it.</summary>
    internal static IEnumerable<NodeId> AbleFollowers(ControllerInput seen, EpochRecord open) =>
        open.Ackers.Where(a => seen.State.Leaving?.Node != a && FollowerRefusals(seen, open, a).IsEmpty);

    private static ImmutableArray<Reason> TargetRefusals(ControllerInput seen, EpochRecord open, NodeId node) =>
        OperatorPreferences.AgainstLeading(seen, node) is { } unwanted ? [unwanted]
        : !open.Ackers.Contains(node) ? [new Reason("not-an-acker", $"{seen.State.NameOf(node)} is not an acker of epoch {open.Number}")]
        : seen.State.Leaving?.Node == node ? [new Reason("leaving", $"{seen.State.NameOf(node)} is leaving")]
        : FollowerRefusals(seen, open, node);

    /// <summary>Every reason why a member cannot be counted on as a follower of the epoch now; empty: it can.</summary>
    internal static ImmutableArray<Reason> FollowerRefusals(ControllerInput seen, EpochRecord open, NodeId node)
    {
        var name = seen.State.NameOf(node);
        if (seen.Reports.GetValueOrDefault(node) is not { } report)
        {
            return [new Reason("not-heard", $"{name} is not heard")];
        }

        if (report.Mysqld != MysqldState.Running)
        {
            return [new Reason("mysqld-down", $"mysqld on {name} is {report.Mysqld.ToString().ToLowerInvariant()}")];
        }

        (bool Holds, Reason Reason)[] all =
        [
            (report.RoleEpoch != open.Number, new("not-attached", $"{name} does not follow epoch {open.Number}")),
            (report.AckHistoryInDoubt, new(
                "in-doubt", $"{name} may lack commits that it acknowledged; the next commit that it receives settles this")),
            (report is { Status.ReceiverRunning: false } or { CannotReceive: not null },
                new("not-receiving", $"{name} receives nothing from the leader")),
            (report.Status is { ApplierRunning: false }, new("not-applying", $"the applier of {name} does not run"
                + (report.Status is { ApplierError: { Length: > 0 } error } ? $": {error}" : ""))),
            (report.DiskFull, new("disk-full", $"the disk of {name} is full")),
            (report.Unguarded, new("unguarded", $"{name} has no guard")),
            (report.CatchingUp, new("catching-up", $"{name} does not yet have everything that the leader had when {name} began to follow")),
            (report.Status is { LagSeconds: > 5 }, new("lag", $"{name} is {report.Status?.LagSeconds:0.0} s behind; at most 5 s")),
        ];
        return [.. all.Where(r => r.Holds).Select(r => r.Reason)];
    }

    internal static EpochRecord NewEpoch(ControllerInput seen, long number, MemberReport leader, string reason)
    {
        var ackers = Ackers(seen, leader.Node);
        return new EpochRecord
        {
            Number = number,
            Leader = leader.Node,
            ServerUuid = leader.Status!.ServerUuid,
            Series = MysqlVersions.Series(leader.Status.Version),
            FirstSet = leader.Status.Executed,
            Ackers = ackers,
            AcksNeeded = AcksNeeded(seen, ackers),
            OpenReason = reason,
            OpenedAt = seen.WallClock,
            LeaseMilliseconds = leader.LeaseMilliseconds,
        };
    }

    /// <summary>
    /// The ackers of a new epoch: all other voters that operators want to acknowledge, except one that is leaving, because it may be gone
    /// before the epoch ends.
    /// </summary>
    internal static ImmutableSortedSet<NodeId> Ackers(ControllerInput seen, NodeId leader)
    {
        var voters = !seen.Rules.AckersAreVoters && seen.State.Current is { Closed: true } closed
            ? Promisers(seen, closed.Number)
            : seen.Voters;
        var able = seen.State.Leaving is { } leaving && seen.Rules.NewEpochBeforeRemoval
            ? voters.Remove(leader).Remove(leaving.Node)
            : voters.Remove(leader);
        return OperatorPreferences.Acknowledging(seen, able);
    }

    /// <summary>W: together with the leader, more than half of the nodes that can complete a commit.</summary>
    internal static int AcksNeeded(ControllerInput seen, ImmutableSortedSet<NodeId> ackers) =>
        seen.Rules.AcknowledgeByMajority ? (ackers.Count + 1) / 2 : 1;

    private static ImmutableSortedSet<NodeId> Promisers(ControllerInput seen, long epoch) =>
        [.. seen.Voters.Where(v => seen.Reports.GetValueOrDefault(v)?.StandingPromise(epoch) is not null)];
}
