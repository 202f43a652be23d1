using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// R8: a switchover that interrupts writes only for a moment. Before it, as many followers as the next leader needs are attached to it,
/// while the others acknowledge for the old leader. Then one log entry closes the epoch and opens the next one (<see cref="HandOver"/>). No
/// promises are needed: the old leader's final GTID set names everything that was ever acknowledged (R2 accepts it in place of a quorum).
/// If the followers do not get ready, the old leader stops first, as in a failover.
/// </summary>
public static class SwitchoverPreparation
{
    /// <summary>How many seconds the next leader may lag when the old one stops.</summary>
    private const double MaxLag = 0.05;

    /// <summary>
    /// A next leader that lags by more seconds when the preparation times out is probably applying a large transaction. If the old leader
    /// stopped now, no client could write until that is done.
    /// </summary>
    private const double TooFarBehind = 1;

    /// <summary>If the next leader still lags by more seconds, the switchover is dropped. Otherwise writes stop for that time.</summary>
    private const double LongestPause = 2;

    private const string Draining = "the switchover waits for the transactions of proxies' clients";

    /// <summary>The command that begins a switchover to the target; null: to the best follower.</summary>
    public static StartSwitchover Start(
        ControllerInput input, EpochRecord open, NodeId? target, string reason)
    {
        var plain = new StartSwitchover(open.Number, target, reason);
        var able = OperatorPreferences.Successors(input);
        var hasSuccessor = target is { } named ? able.Contains(named) : able.Count > 0;
        if (!open.Established || !hasSuccessor || !AllAreHeard(input))
        {
            return plain;
        }

        var next = target ?? able[0];
        var ackers = ControllerPolicy.Ackers(input, next);
        var needed = ControllerPolicy.AcksNeeded(ackers);
        // W ackers stay attached to the old leader, the next leader among them. Those that move to the next leader do not acknowledge for
        // the old one.
        var rest = ControllerPolicy.AbleFollowers(input, open)
            .Where(n => n != next)
            .OrderBy(n => input.Reports[n].Status?.LagSeconds ?? double.MaxValue)
            .ThenBy(n => n)
            .ToList();
        var behind = rest.Where(ackers.Contains)
            .Skip(open.AcksNeeded - 1)
            .Take(needed)
            .ToImmutableSortedSet();
        return behind.Count == needed
            ? plain with { Target = next, Chosen = target is null, Behind = behind }
            : plain;
    }

    /// <summary>A follower that has moved to the next leader is connected too, but acknowledges nothing for the present one.</summary>
    public static bool ReceivesFromLeader(ClusterState state, MemberReport report)
    {
        if (report is not { Mysqld: MysqldState.Running, Status: { ReceiverRunning: true } status })
        {
            return false;
        }

        if (state.Switchover is not { Target: { } next } switchover
            || switchover.Epoch != state.Current?.Number)
        {
            return true;
        }

        var nextHost = state.Members.GetValueOrDefault(next)?.Address.Host;
        var hasMoved = switchover.Behind.Contains(report.Node) && status.SourceHost == nextHost;
        return !hasMoved;
    }

    private static bool AllAreHeard(ControllerInput input) => input.State.Members.Keys.All(m => input.ReportOf(m) is not null);

    /// <summary>Decides while the followers get ready.</summary>
    public static ControllerDecision Watch(
        ControllerInput input, EpochRecord open, Switchover switchover)
    {
        var next = switchover.Target!.Value;
        var missing = NotInPlace(input, open, switchover, next).ToImmutableArray();
        var leader = input.ReportOf(open.Leader);
        if (leader?.ClearFor < input.PreparationIndex)
        {
            var clients = new Reason(RequestCodes.ClientsInTheWay, WhyNotClear(leader));
            return ControllerDecision.Wait([clients, .. missing]);
        }

        if (missing.IsEmpty)
        {
            return HandOverTo(input, open, switchover, next);
        }

        return GiveUp(input, open, switchover, next) is { } command
            ? ControllerDecision.Propose(command)
            : ControllerDecision.Wait(missing);
    }

    private static string WhyNotClear(MemberReport leader) => leader switch
    {
        { Clients.IsEmpty: false } => $"the switchover waits for {BlockingSessions.Named(leader.Clients)}",
        { Draining: true } => Draining,
        _ => "the leader checks what its clients are doing, and whether altered tables are compared",
    };

    /// <summary>The followers are in place, so only proxies can still delay the hand-over.</summary>
    private static ControllerDecision HandOverTo(
        ControllerInput input, EpochRecord open, Switchover switchover, NodeId next)
    {
        if (!input.ClientsTold)
        {
            return ControllerDecision.Wait(new Reason(
                RequestCodes.Announcing, "clients begin to log in to the next leader"));
        }

        if (input.Reports[open.Leader].Draining)
        {
            return ControllerDecision.Wait(new Reason(RequestCodes.ClientsInTheWay, Draining));
        }

        var why = switchover.Reason;
        var epoch = ControllerPolicy.NewEpoch(input, open.Number + 1, input.Reports[next], why) with
        {
            FirstSet = GtidSet.Empty,
            FirstSetUnknown = true,
            HandedOver = true,
        };
        return ControllerDecision.Propose(new HandOver(open.Number, why, input.WallClock, epoch));
    }

    /// <summary>Ends the preparation, or the whole switchover. Null: the followers get more time.</summary>
    private static ClusterCommand? GiveUp(
        ControllerInput input, EpochRecord open, Switchover switchover, NodeId next)
    {
        var abandon = new AbandonPreparation(open.Number);
        if (!switchover.Behind.Add(next).All(input.IsRunning))
        {
            return abandon;
        }

        if (!input.PreparationTimedOut)
        {
            return null;
        }

        var status = input.Reports[next].Status;
        var lag = status?.LagSeconds;
        var replicates = status is { ReceiverRunning: true, ApplierRunning: true };
        var appliesLargeTransaction = replicates && lag > TooFarBehind;
        if (!appliesLargeTransaction || switchover.Clients.Force)
        {
            return input.Rules.AbandonSlowPreparation ? abandon : null;
        }

        if (!input.ApplyingTimedOut)
        {
            return null;
        }

        var why = $"{input.NameOf(next)} is still {lag:0.0} s behind{FailoverDelay.Cause(status)},"
            + " and nobody could write until it has applied that; writes continued";
        return lag > LongestPause
            ? new DropSwitchover(open.Number, why) { When = input.WallClock }
            : abandon;
    }

    /// <summary>The next leader of a switchover for which everything is ready; null: there is none yet. Proxies use it as a hint.</summary>
    public static NodeId? Successor(
        ClusterState state, ImmutableSortedDictionary<NodeId, MemberReport> reports)
    {
        if (state.Current is not { Closed: false } open
            || state.Switchover is not { Behind.IsEmpty: false, Target: { } next } switchover
            || switchover.Epoch != open.Number)
        {
            return null;
        }

        var input = InputOfAnyNode(state, reports);
        var waitsForClients = input.ReportOf(open.Leader) is { ClearFor: 0 };
        return waitsForClients || NotInPlace(input, open, switchover, next).Any() ? null : next;
    }

    /// <summary>The follower that a switchover should end with, as far as any node can tell; null: none can lead.</summary>
    public static NodeId? BestFollower(
        ClusterState state, ImmutableSortedDictionary<NodeId, MemberReport> reports)
    {
        var input = InputOfAnyNode(state, reports);
        return OperatorPreferences.Successors(input) is [var best, ..] ? best : null;
    }

    private static ControllerInput InputOfAnyNode(
        ClusterState state, ImmutableSortedDictionary<NodeId, MemberReport> reports) =>
        new() { State = state, Voters = [], Reports = reports, LeaseLapsed = false };

    private static IEnumerable<Reason> NotInPlace(
        ControllerInput input, EpochRecord open, Switchover switchover, NodeId next)
    {
        var place = input.State.Members.GetValueOrDefault(next)?.Address.Host;
        foreach (var node in switchover.Behind)
        {
            var follows = ControllerPolicy.FollowerRefusals(input, open, node).IsEmpty;
            if (!follows || input.Reports[node].Status?.SourceHost != place)
            {
                yield return new Reason(
                    RequestCodes.Placing, $"{input.NameOf(node)} does not follow {input.NameOf(next)} yet");
            }
        }

        if (ControllerPolicy.FollowerRefusals(input, open, next) is [var refusal, ..])
        {
            yield return refusal;
        }
        else if (!(input.Reports[next].Status?.LagSeconds <= MaxLag))
        {
            // Clients would wait until it has applied the rest.
            yield return new Reason(
                RequestCodes.Placing, $"{input.NameOf(next)} has not applied everything yet");
        }

        if (input.ReportOf(open.Leader) is not { Leading: true, Status: { Writable: true } status }
            || status.AttachedAckers < open.AcksNeeded)
        {
            yield return new Reason(
                RequestCodes.Placing,
                "too few followers are attached to the leader to acknowledge its commits until the switchover");
        }
    }

    /// <summary>Why an epoch that was handed over, and is not established, has failed; null: it has not, so far.</summary>
    public static string? Failed(ControllerInput input, EpochRecord open)
    {
        if (input.State.HandingOver() is not { } before)
        {
            return null;
        }

        if (input.ReportOf(open.Leader) is { Leading: true } next && next.RoleEpoch == open.Number)
        {
            return null;
        }

        var old = input.ReportOf(before.Leader);
        if (old?.Released >= before.Number && old.Final?.Epoch != before.Number)
        {
            return "the old leader was lost before it sent its final GTID set";
        }

        return input.PreparationTimedOut ? "the hand-over took too long" : null;
    }
}
