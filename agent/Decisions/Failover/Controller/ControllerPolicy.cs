using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>A change of voters and learners, one step from the present ones.</summary>
public sealed record VoterChange(
    ImmutableSortedSet<NodeId> Voters, ImmutableSortedSet<NodeId> Learners, Reason Why);

/// <summary>
/// What the controller proposes (at most one command or one change of voters at a time), and why it proposes nothing more.
/// </summary>
public sealed record ControllerDecision(ClusterCommand? Proposal, ImmutableArray<Reason> Reasons)
{
    public VoterChange? Change { get; init; }

    /// <summary>Why the controller should hand Raft's leadership to another voter; null: it should not.</summary>
    public Reason? HandOver { get; init; }

    public static ControllerDecision Propose(ClusterCommand command) => new(command, []);

    public static ControllerDecision Wait(params IEnumerable<Reason> reasons) =>
        new(null, [.. reasons]);
}

/// <summary>
/// Decides which node leads MySQL, from the replicated state and the members' reports. A failover has four steps: close the epoch, collect
/// promises, open the next epoch for a node that holds everything that the promises name, and record when that epoch is established.
/// </summary>
public static class ControllerPolicy
{
    public static ControllerDecision Decide(ControllerInput input)
    {
        if (input.State.ClusterId.Length == 0)
        {
            return ControllerDecision.Wait();
        }

        var housekeeping = RecordNewArchive(input) ?? OperatorPreferences.EndExpired(input);
        if (housekeeping is not null)
        {
            return ControllerDecision.Propose(housekeeping);
        }

        return input.State.Current switch
        {
            null => FirstEpoch(input),
            { Closed: true } closed =>
                CopyPolicy.ChooseHolder(input, closed)
                ?? WayOut.Advise(input, closed, LeaderSelection.Decide(input, closed)),
            { } open => WayOut.Advise(input, open, MonitorEpoch(input, open)),
        };
    }

    /// <summary>Why a node may not join; null: it may, when its turn comes.</summary>
    public static Reason? JoinRefusal(ControllerInput input, Newcomer newcomer) =>
        MembershipPolicy.Refusal(input, newcomer);

    /// <summary>Why a member cannot be removed now; empty: it can.</summary>
    public static ImmutableArray<Reason> RemoveRefusals(ControllerInput input, NodeId node) =>
        DeparturePolicy.RemoveRefusals(input, node);

    private static ClusterCommand? RecordNewArchive(ControllerInput input)
    {
        var tail = input.Reports.Values.Select(r => r.Archived)
            .FirstOrDefault(t => t is not null && !IsRecorded(input.State, t));
        return tail is null || input.State.Current is null ? null : new RecordArchive(tail);
    }

    private static bool IsRecorded(ClusterState state, ArchivedTail tail) =>
        state.Epochs.Any(e => e.Archived.Any(a => a.Node == tail.Node && a.Path == tail.Path));

    /// <summary>
    /// A new cluster without an epoch. No commit was ever acknowledged. Either all nodes are empty, or one brings data; then only that node
    /// may lead, and the others wait for it.
    /// </summary>
    private static ControllerDecision FirstEpoch(ControllerInput input)
    {
        var ready = input.Voters.Select(input.ReportOf)
            .OfType<MemberReport>()
            .Where(r => r is { Mysqld: MysqldState.Running, Status: not null })
            .ToList();
        var majority = (input.Voters.Count / 2) + 1;
        if (input.State.Adopter is { } bringer && ready.All(r => r.Node != bringer))
        {
            // There is no time limit: under any other leader the data that this node brings would have to be deleted.
            return WaitForAdoption(input, bringer);
        }

        var majoritySuffices = input.FoundingTimedOut && ready.Count >= majority;
        if (ready.Count < input.Voters.Count && !majoritySuffices)
        {
            return ControllerDecision.Wait(new Reason(
                ReasonCodes.WaitingForMysqld,
                $"{ready.Count} of {input.Voters.Count}: waiting for mysqld on the founding members"));
        }

        if (input.State.Adopter is { } adopter)
        {
            return AdoptersEpoch(input, adopter, ready);
        }

        var first = ready.Where(r => HoldsAllOf(r, ready)).MinBy(r => r.Node);
        if (first is null)
        {
            return ControllerDecision.Wait(DataDiffers(input, ready));
        }

        var epoch = NewEpoch(input, 1, first, "first leader of a new cluster");
        return ControllerDecision.Propose(new OpenEpoch(epoch));
    }

    private static ControllerDecision WaitForAdoption(ControllerInput input, NodeId adopter)
    {
        var problem = input.ReportOf(adopter) is not { } report
            ? " (not heard)"
            : report.Problems.Where(p => p.Is(ReasonCodes.AdoptRefused, ReasonCodes.EffectFailed))
                .Select(p => $": {p.Text}")
                .FirstOrDefault();
        return ControllerDecision.Wait(new Reason(
            ReasonCodes.WaitingForAdoption,
            $"waiting for {input.NameOf(adopter)} to take over its existing data{problem}"));
    }

    private static ControllerDecision AdoptersEpoch(
        ControllerInput input, NodeId adopter, IReadOnlyCollection<MemberReport> ready)
    {
        var first = ready.Single(r => r.Node == adopter);
        if (!HoldsAllOf(first, ready))
        {
            return ControllerDecision.Wait(DataDiffers(input, ready));
        }

        var epoch = NewEpoch(
            input, 1, first, "the new cluster begins with the data that this node brought");
        return ControllerDecision.Propose(new OpenEpoch(epoch));
    }

    private static bool HoldsAllOf(MemberReport node, IEnumerable<MemberReport> others) =>
        others.All(other => node.Status!.Executed.Contains(other.Status!.Executed));

    private static Reason DataDiffers(
        ControllerInput input, IReadOnlyCollection<MemberReport> ready)
    {
        var holders = ready.Where(r => !r.Status!.Executed.IsEmpty)
            .Select(r => $"{input.NameOf(r.Node)} holds {r.Status!.Executed}");
        return new Reason(
            ReasonCodes.DataDiffers,
            $"founding members hold different data: {string.Join("; ", holders)};"
                + " empty the data directory of all but one");
    }

    private static ControllerDecision MonitorEpoch(ControllerInput input, EpochRecord open)
    {
        var leader = input.ReportOf(open.Leader);
        if (EpochClosing.Decide(input, open, leader) is { } closing)
        {
            return closing;
        }

        if (!open.Established && leader?.MarkerAcknowledged == open.Number)
        {
            return ControllerDecision.Propose(new EstablishEpoch(open.Number, leader.FirstSet));
        }

        // A switchover of an earlier epoch is over. It is removed from the state when this epoch is established.
        if (input.State.Switchover is { } switchover && switchover.Epoch == open.Number)
        {
            return MonitorSwitchover(input, open, switchover);
        }

        var appointment = PlanPolicy.Decide(input, open) ?? OperatorPreferences.Decide(input, open);
        if (appointment is not null)
        {
            return ControllerDecision.Propose(appointment);
        }

        var membership = MembershipPolicy.Decide(input, open);
        return membership with
        {
            Reasons =
            [
                .. WatchReasons(input, open, leader),
                .. PlanPolicy.Waiting(input),
                .. OperatorPreferences.Waiting(input, open),
                .. membership.Reasons,
            ],
        };
    }

    private static ControllerDecision MonitorSwitchover(
        ControllerInput input, EpochRecord open, Switchover switchover)
    {
        if (WhyDropped(input, open, switchover) is { } why)
        {
            var drop = new DropSwitchover(open.Number, why) { When = input.WallClock };
            return ControllerDecision.Propose(drop);
        }

        return switchover.Behind.IsEmpty
            ? ControllerDecision.Wait(new Reason(ReasonCodes.Switchover, "a switchover is under way"))
            : SwitchoverPreparation.Watch(input, open, switchover);
    }

    private static string? WhyDropped(
        ControllerInput input, EpochRecord open, Switchover switchover)
    {
        if (switchover.Target is { } next
            && input.ReportOf(next) is { } target
            && Soundness.Differs(input, target))
        {
            return Soundness.AgainstLeading(input, next)!.Text;
        }

        var problem = input.ReportOf(open.Leader)?.SwitchoverProblem;
        return string.IsNullOrEmpty(problem) ? null : problem;
    }

    private static IEnumerable<Reason> WatchReasons(
        ControllerInput input, EpochRecord open, MemberReport? leader)
    {
        // A receiver that fails at each start is attached for a moment each time.
        var working = open.Ackers.Count(a => input.ReportOf(a)?.CannotReceive is null);
        var attached = Math.Min(leader?.Status?.AttachedAckers ?? 0, working);
        if (leader is { Status.Writable: true } && attached < open.AcksNeeded)
        {
            var missing =
                open.Ackers.Where(a => input.ReportOf(a)?.Receives(open) != true).ToList();
            yield return new Reason(ReasonCodes.WaitingForAckers,
                $"Writes wait: {attached} of {open.AcksNeeded} ackers attached"
                    + (missing.Count == 0 ? "" : $"; {MissingNodesText.Describe(input, missing)}"));
        }

        foreach (var cut in LeaderReachability.Reasons(input, open))
        {
            yield return cut;
        }

        if (!MissingNodesText.CouldFailOver(input, open))
        {
            yield return SingleVoterRules.Of(input) ?? MissingNodesText.NoFailover(input, open);
        }
    }

    /// <summary>
    /// Every reason why a switchover cannot start now; empty: it can. The leader checks the conditions again at each step; if one fails
    /// later, the switchover is dropped.
    /// </summary>
    public static ImmutableArray<Reason> SwitchoverRefusals(ControllerInput input, NodeId? target)
    {
        if (input.State.Current is not { Closed: false } open)
        {
            return [new Reason(ReasonCodes.NoLeader, "there is no leader to switch from")];
        }

        var reasons = ImmutableArray.CreateBuilder<Reason>();
        if (input.State.Switchover is not null)
        {
            reasons.Add(new Reason(RequestCodes.SwitchoverUnderWay, "a switchover is under way already"));
        }

        if (!open.Established)
        {
            reasons.Add(new Reason(
                RequestCodes.NotEstablished, "no commit of the current epoch was acknowledged yet"));
        }

        if (target == open.Leader)
        {
            reasons.Add(new Reason(RequestCodes.LeadsAlready, $"{input.NameOf(open.Leader)} leads already"));
        }
        else if (target is { } node)
        {
            reasons.AddRange(TargetRefusals(input, open, node));
        }

        var able = AbleFollowers(input, open).Count();
        if (able < open.AcksNeeded || able == 0)
        {
            var why = open.Ackers.Where(a => a != target)
                .SelectMany(a => FollowerRefusals(input, open, a).Take(1))
                .Select(r => $"; {r.Text}");
            reasons.Add(new Reason(RequestCodes.NoCandidate, $"{able} followers are attached and ready;"
                + $" a leader needs {Math.Max(1, open.AcksNeeded)} to acknowledge its commits{string.Concat(why)}"));
        }
        else if (SwitchoverTargets(input).IsEmpty)
        {
            var unwanted = open.Ackers.Select(a => OperatorPreferences.AgainstLeading(input, a))
                .OfType<Reason>()
                .Select(r => r.Text);
            reasons.Add(new Reason(
                RequestCodes.NoCandidate, $"nobody else may lead: {string.Join("; ", unwanted)}"));
        }

        return reasons.ToImmutable();
    }

    /// <summary>The command that begins a switchover from the open epoch.</summary>
    /// <param name="target">Null: the best follower.</param>
    public static StartSwitchover SwitchoverTo(
        ControllerInput input, EpochRecord open, NodeId? target, string reason) =>
        SwitchoverPreparation.Start(input, open, target, reason);

    /// <summary>The members that a switchover from the open epoch could end with, in no order.</summary>
    public static ImmutableArray<NodeId> SwitchoverTargets(ControllerInput input) =>
        input.State.Current is { Closed: false } open
            ? [.. open.Ackers.Where(a => TargetRefusals(input, open, a).IsEmpty)]
            : [];

    /// <summary>The followers that could acknowledge the next leader's commits, or be the next leader, if operators allow it.</summary>
    internal static IEnumerable<NodeId> AbleFollowers(ControllerInput input, EpochRecord open) =>
        open.Ackers.Where(a =>
            input.State.Leaving?.Node != a && FollowerRefusals(input, open, a).IsEmpty);

    private static ImmutableArray<Reason> TargetRefusals(
        ControllerInput input, EpochRecord open, NodeId node)
    {
        if (OperatorPreferences.AgainstLeading(input, node) is { } unwanted)
        {
            return [unwanted];
        }

        if (!open.Ackers.Contains(node))
        {
            return [new Reason(
                ReasonCodes.NotAnAcker, $"{input.NameOf(node)} is not an acker of epoch {open.Number}")];
        }

        return input.State.Leaving?.Node == node
            ? [new Reason(ReasonCodes.Leaving, $"{input.NameOf(node)} is leaving")]
            : FollowerRefusals(input, open, node);
    }

    /// <summary>Every reason why a member cannot be counted on as a follower of the epoch now; empty: it can.</summary>
    internal static ImmutableArray<Reason> FollowerRefusals(
        ControllerInput input, EpochRecord open, NodeId node)
    {
        var name = input.NameOf(node);
        if (input.ReportOf(node) is not { } report)
        {
            return [new Reason(ReasonCodes.NotHeard, $"{name} is not heard")];
        }

        if (report.Mysqld != MysqldState.Running)
        {
            return [new Reason(
                ReasonCodes.MysqldDown,
                $"mysqld on {name} is {report.Mysqld.ToString().ToLowerInvariant()}")];
        }

        return [.. FollowerFaults.Of(report, name, open)];
    }

    internal static EpochRecord NewEpoch(
        ControllerInput input, long number, MemberReport leader, string reason)
    {
        var ackers = Ackers(input, leader.Node);
        return new EpochRecord
        {
            Number = number,
            Leader = leader.Node,
            ServerUuid = leader.Status!.ServerUuid,
            Series = MysqlVersions.Series(leader.Status.Version),
            FirstSet = leader.Status.Executed,
            Ackers = ackers,
            AcksNeeded = AcksNeeded(ackers),
            OpenReason = reason,
            OpenedAt = input.WallClock,
            LeaseMilliseconds = leader.LeaseMilliseconds,
        };
    }

    /// <summary>
    /// The ackers of a new epoch: all other voters that operators want to acknowledge, except one that is leaving, because it may be gone
    /// before the epoch ends.
    /// </summary>
    internal static ImmutableSortedSet<NodeId> Ackers(ControllerInput input, NodeId leader)
    {
        var able = input.State.Leaving is { } leaving && input.Rules.NewEpochBeforeRemoval
            ? input.Voters.Remove(leader).Remove(leaving.Node)
            : input.Voters.Remove(leader);
        return OperatorPreferences.Acknowledging(input, able);
    }

    /// <summary>W: together with the leader, more than half of the nodes that can complete a commit.</summary>
    internal static int AcksNeeded(ImmutableSortedSet<NodeId> ackers) => (ackers.Count + 1) / 2;
}
