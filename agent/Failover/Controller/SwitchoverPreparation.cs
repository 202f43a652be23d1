using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// R8: a switchover that interrupts writes only for a moment. Before it, as many followers as the next leader needs are attached to it,
/// while the others acknowledge for the old leader. Then one log entry closes the epoch and opens the next one (<see cref="HandOver"/>). No
/// promises are needed: the old leader's final GTID set names everything that was ever acknowledged (R2 accepts it in place of a quorum).
/// If the followers do not get ready, the old leader stops first, as in a failover.
/// </summary>
internal static class SwitchoverPreparation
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
    public static StartSwitchover Start(ControllerInput seen, EpochRecord open, NodeId? target, string reason)
    {
        var plain = new StartSwitchover(open.Number, target, reason);
        var able = OperatorPreferences.Successors(seen);
        if (!open.Established || able.Count == 0 || (target is { } named && !able.Contains(named)) || !AllUnderstand(seen))
        {
            return plain;
        }

        var next = target ?? able[0];
        var ackers = ControllerPolicy.Ackers(seen, next);
        var needed = ControllerPolicy.AcksNeeded(seen, ackers);
        // W ackers stay attached to the old leader, the next leader among them. Those that move to the next leader do not acknowledge for
        // the old one.
        var rest = ControllerPolicy.AbleFollowers(seen, open).Where(n => n != next)
            .OrderBy(n => seen.Reports[n].Status?.LagSeconds ?? double.MaxValue).ThenBy(n => n).ToList();
        var behind = rest.Where(ackers.Contains).Skip(open.AcksNeeded - 1).Take(needed).ToImmutableSortedSet();
        return behind.Count == needed ? plain with { Target = next, Chosen = target is null, Behind = behind } : plain;
    }

    /// <summary>A follower that has moved to the next leader is connected too, but acknowledges nothing for the present one.</summary>
    public static bool ReceivesFromLeader(ClusterState state, MemberReport report) =>
        report is { Mysqld: MysqldState.Running, Status: { ReceiverRunning: true } status }
        && !(state.Switchover is { Target: { } next } switchover && switchover.Epoch == state.Current?.Number
            && switchover.Behind.Contains(report.Node) && state.Members.GetValueOrDefault(next)?.Address.Host == status.SourceHost);

    /// <summary>Whether all agents understand hand-overs. An agent that cannot read the log entry would stop.</summary>
    private static bool AllUnderstand(ControllerInput seen) =>
        seen.State.Members.Keys.All(m => seen.Reports.GetValueOrDefault(m)?.Understands >= MemberReport.HandOvers);

    /// <summary>Decides while the followers get ready.</summary>
    public static ControllerDecision Watch(ControllerInput seen, EpochRecord open, Switchover switchover)
    {
        var next = switchover.Target!.Value;
        var missing = NotInPlace(seen, open, switchover, next).ToImmutableArray();
        if (seen.Reports.GetValueOrDefault(open.Leader) is { ClearFor: { } clear } leader && clear < seen.PreparationIndex)
        {
            return ControllerDecision.Wait([new Reason("clients-in-the-way", !leader.Clients.IsEmpty
                ? $"the switchover waits for {Readers.Named(leader.Clients)}"
                : leader.Draining ? Draining
                : "the leader checks what its clients are doing, and whether altered tables are compared"), .. missing]);
        }

        if (missing.IsEmpty && !seen.ClientsTold)
        {
            return ControllerDecision.Wait(new Reason("announcing", "clients begin to log in to the next leader"));
        }

        if (missing.IsEmpty && seen.Reports[open.Leader].Draining)
        {
            return ControllerDecision.Wait(new Reason("clients-in-the-way", Draining));
        }

        if (missing.IsEmpty)
        {
            var record = ControllerPolicy.NewEpoch(seen, open.Number + 1, seen.Reports[next], switchover.Reason) with
            {
                FirstSet = GtidSet.Empty,
                FirstSetUnknown = true,
                HandedOver = true,
            };
            return ControllerDecision.Propose(new HandOver(open.Number, switchover.Reason, seen.WallClock, record));
        }

        var hopeless = switchover.Behind.Add(next).Any(n => seen.Reports.GetValueOrDefault(n) is not { Mysqld: MysqldState.Running });
        if (!hopeless && seen.PreparationTimedOut && !switchover.Clients.Force
            && seen.Reports[next].Status is { ReceiverRunning: true, ApplierRunning: true, LagSeconds: > TooFarBehind and var lag })
        {
            var why = $"{seen.State.NameOf(next)} is still {lag:0.0} s behind, and nobody could write until it has applied that;"
                + " writes continued";
            return !seen.ApplyingTimedOut ? ControllerDecision.Wait(missing)
                : ControllerDecision.Propose(lag > LongestPause
                    ? new DropSwitchover(open.Number, why) { When = seen.WallClock }
                    : new AbandonPreparation(open.Number));
        }

        return hopeless || (seen.PreparationTimedOut && seen.Rules.AbandonSlowPreparation)
            ? ControllerDecision.Propose(new AbandonPreparation(open.Number))
            : ControllerDecision.Wait(missing);
    }

    /// <summary>The next leader of a switchover for which everything is ready; null: there is none yet. Proxies use it as a hint.</summary>
    public static NodeId? Successor(ClusterState state, ImmutableSortedDictionary<NodeId, MemberReport> reports)
    {
        if (state is not { Current: { Closed: false } open, Switchover: { Behind.IsEmpty: false, Target: { } next } switchover }
            || switchover.Epoch != open.Number)
        {
            return null;
        }

        var seen = new ControllerInput { State = state, Voters = [], Reports = reports, LeaseLapsed = false };
        return reports.GetValueOrDefault(open.Leader) is { ClearFor: 0 } || NotInPlace(seen, open, switchover, next).Any() ? null : next;
    }

    /// <summary>The follower that a switchover should end with, as far as any node can tell; null: none can lead.</summary>
    public static NodeId? BestFollower(ClusterState state, ImmutableSortedDictionary<NodeId, MemberReport> reports)
    {
        var seen = new ControllerInput { State = state, Voters = [], Reports = reports, LeaseLapsed = false };
        return OperatorPreferences.Successors(seen) is [var best, ..] ? best : null;
    }

    private static IEnumerable<Reason> NotInPlace(ControllerInput seen, EpochRecord open, Switchover switchover, NodeId next)
    {
        var place = seen.State.Members.GetValueOrDefault(next)?.Address.Host;
        foreach (var node in switchover.Behind)
        {
            if (!ControllerPolicy.FollowerRefusals(seen, open, node).IsEmpty || seen.Reports[node].Status?.SourceHost != place)
            {
                yield return new Reason("placing", $"{seen.State.NameOf(node)} does not follow {seen.State.NameOf(next)} yet");
            }
        }

        if (ControllerPolicy.FollowerRefusals(seen, open, next) is [var refusal, ..])
        {
            yield return refusal;
        }
        else if (!(seen.Reports[next].Status?.LagSeconds <= MaxLag))
        {
            // Clients would wait until it has applied the rest.
            yield return new Reason("placing", $"{seen.State.NameOf(next)} has not applied everything yet");
        }

        if (seen.Reports.GetValueOrDefault(open.Leader) is not { Leading: true, Status: { Writable: true } status }
            || status.AttachedAckers < open.AcksNeeded)
        {
            yield return new Reason(
                "placing", "too few followers are attached to the leader to acknowledge its commits until the switchover");
        }
    }

    /// <summary>Why an epoch that was handed over, and is not established, has failed; null: it has not, so far.</summary>
    public static string? Failed(ControllerInput seen, EpochRecord open)
    {
        if (seen.State.HandingOver() is not { } before)
        {
            return null;
        }

        var old = seen.Reports.GetValueOrDefault(before.Leader);
        var began = seen.Reports.GetValueOrDefault(open.Leader) is { Leading: true } next && next.RoleEpoch == open.Number;
        return began ? null
            : old?.Released >= before.Number && old.Final?.Epoch != before.Number
                ? "the old leader was lost before it sent its final GTID set"
            : seen.PreparationTimedOut ? "the hand-over took too long"
            : null;
    }
}
