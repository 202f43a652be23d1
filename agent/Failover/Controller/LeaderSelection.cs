using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Chooses the next leader after an epoch was closed. An acknowledged commit is on the epoch's leader and on W of its ackers, so any
/// |ackers| − W + 1 ackers include one that holds it. A candidate that holds the promised sets of that many ackers therefore has every
/// acknowledged commit. Because these ackers promised, no commit can be acknowledged afterwards (I2).
/// </summary>
internal static class LeaderSelection
{
    /// <summary>The beginning of the reason of an epoch that may lack acknowledged commits. All versions store it so.</summary>
    public const string AcceptedLoss = "an operator accepted the loss";

    /// <summary>The decision, with the promises and candidates that it is based on.</summary>
    public static SelectionResult Evaluate(ControllerInput seen, EpochRecord closed)
    {
        seen = StoppedLeader.Seen(seen);
        var promises = Promises(seen, closed);
        var candidates = Candidates(seen, promises);
        var applied = FullyApplied(seen, promises, candidates);
        return new SelectionResult(
            Decide(seen, closed),
            promises.ToImmutableSortedDictionary(p => p.Key, p => p.Value.History),
            [.. Rank(seen, closed, applied).Concat(Rank(seen, closed, [.. candidates.Except(applied)])).Select(r => r.Node)]);
    }

    public static ControllerDecision Decide(ControllerInput seen, EpochRecord closed)
    {
        seen = StoppedLeader.Seen(seen);
        var promises = Promises(seen, closed);
        var safe = Choose(seen, closed, promises);
        if (seen.LossAccepted is not { } chosen)
        {
            return safe;
        }

        var lossy = OpenWithLoss(seen, closed, chosen);
        return lossy.Proposal is null && safe.Proposal is not null && seen.SuccessorTimedOut && seen.Rules.LimitAcceptedLoss ? safe : lossy;
    }

    private static ControllerDecision Choose(ControllerInput seen, EpochRecord closed, ImmutableSortedDictionary<NodeId, Counted> promises)
    {
        var candidates = Candidates(seen, promises);
        if (candidates.Count == 0)
        {
            return ControllerDecision.Wait(MissingPromises(seen, promises));
        }

        var applied = FullyApplied(seen, promises, candidates);
        if (applied.Count == 0)
        {
            var behind = candidates.Select(r => $"{seen.State.NameOf(r.Node)} has"
                + $" {promises[r.Node].Set.Minus(r.Status!.Executed).Count} transactions to apply{ApplierTrouble(r)}");
            return ControllerDecision.Wait(
                new Reason("applying", $"the next leader applies what it received: {string.Join("; ", behind)}"));
        }

        var best = Rank(seen, closed, applied).First();
        if ((StoppedLeader.WaitsForOthers(seen, best, candidates) ?? WaitForPromise(seen, closed, promises, best)
            ?? WaitForApply(seen, closed, candidates, best)) is { } awaited)
        {
            return ControllerDecision.Wait(awaited);
        }

        return ControllerDecision.Propose(new OpenEpoch(ControllerPolicy.NewEpoch(seen, closed.Number + 1, best, closed.CloseReason)));
    }

    private static List<MemberReport> Candidates(ControllerInput seen, ImmutableSortedDictionary<NodeId, Counted> promises) =>
        [.. promises.Values.Where(p => Covers(seen, promises, p)).Select(p => seen.Reports[p.Node]).Where(
            r => !Soundness.Differs(seen, r))];

    private static List<MemberReport> FullyApplied(
        ControllerInput seen, ImmutableSortedDictionary<NodeId, Counted> promises, List<MemberReport> candidates) =>
        [.. candidates.Where(r => r.Status!.Executed.Contains(promises[r.Node].Set) || !seen.Rules.ApplyBeforeOpening)];

    /// <summary>Ranks candidates, best first. All of them are safe, so the keys are only preferences. False sorts before true.</summary>
    private static IEnumerable<MemberReport> Rank(ControllerInput seen, EpochRecord closed, IEnumerable<MemberReport> reports) =>
        reports.OrderBy(StoppedLeader.Is) // a running mysqld before one that has to be started
            .ThenByDescending(r => r.Node == Wanted(seen, closed)) // the target of a switchover or of a requested failover
            .ThenBy(r => r.Node == seen.State.Leaving?.Node) // a node that stays a voter
            .ThenBy(r => OperatorPreferences.Rank(seen, r.Node)) // a node that is neither tagged nofailover nor in maintenance
            .ThenBy(r => r.DiskFull || r.Unguarded) // a node with disk space and a guard
            .ThenBy(r => LeaderReachability.IsOutOfReach(seen, r.Node)) // a node that enough ackers can reach
            .ThenBy(r => OperatorPreferences.Order(seen, r.Node)) // the last leader's series, then the highest priority
            .ThenBy(r => PurgedForOthers(seen, r)) // the fewest voters that would have to be cloned
            .ThenByDescending(r => ErrantsHeld(seen, r)) // the most errant transactions, which may include XA outcomes
            .ThenBy(r => (r.Status!.LagSeconds ?? 0) + (r.Status.LoadsCache ? 1 : 0)) // the least lag; a cold cache counts as a second
            .ThenBy(r => r.Node == closed.Leader) // any other node before the old leader
            .ThenBy(r => r.Node); // the lowest id, so that the choice is deterministic

    /// <summary>A promise that counts.</summary>
    /// <param name="History">The part of the set that the next leader has to hold: all but errant transactions.</param>
    /// <param name="Whole">
    /// The set is proof of what the node acknowledged. Otherwise it proves only what the node committed as leader.
    /// </param>
    private sealed record Counted(NodeId Node, GtidSet Set, GtidSet History, bool Whole);

    private static ImmutableSortedDictionary<NodeId, Counted> Promises(ControllerInput seen, EpochRecord closed)
    {
        var errant = ErrantOf(seen);
        return seen.Reports.Values
            .Where(r => seen.Voters.Contains(r.Node) && r.Status is not null && (r.Mysqld == MysqldState.Running || StoppedLeader.Is(r)))
            .Where(HasReleasedItsEpochs)
            .Select(r => (r.Node, Promise: r.StandingPromise(closed.Number)))
            .Where(p => p.Promise is { } promise && Counts(seen, closed, p.Node, promise))
            .ToImmutableSortedDictionary(p => p.Node, p => new Counted(
                p.Node, p.Promise!.Set, p.Promise.Set.Minus(errant),
                p.Promise.AckHistory == AckHistory.Complete || !seen.Rules.RequireCompleteAckHistory));
    }

    /// <summary>
    /// Safety condition: the node never led, or the mysqld that led its last epoch is dead or read-only for good. Otherwise that mysqld
    /// could still commit transactions that the node's promise does not include.
    /// </summary>
    private static bool HasReleasedItsEpochs(MemberReport report) => report.Led <= report.Released;

    private static GtidSet ErrantOf(ControllerInput seen) => seen.Rules.IgnoreErrants ? Errants.Known(seen.Reports.Values) : GtidSet.Empty;

    /// <summary>
    /// Whether a promise counts. After a reboot a former leader's promise still proves its own commits, because they are in its binary log,
    /// which is synced.
    /// </summary>
    private static bool Counts(ControllerInput seen, EpochRecord closed, NodeId node, Promise promise) =>
        promise.AckHistory == AckHistory.Complete
        || (promise.AckHistory == AckHistory.InDoubt && seen.Rules.TrustLeadersLog && Witnesses(seen, closed).Contains(node))
        || !seen.Rules.RequireCompleteAckHistory;

    /// <summary>
    /// The nodes whose own binary log proves what was acknowledged: the leader and, after a hand-over that was never completed, also the
    /// leaders before it.
    /// </summary>
    private static IEnumerable<NodeId> Witnesses(ControllerInput seen, EpochRecord closed) =>
        closed.FirstSetUnknown && seen.Rules.TrustOlderLeadersLog
        ? seen.State.EpochsToCover().Select(e => e.Leader)
        : [closed.Leader];

    private static bool Covers(ControllerInput seen, ImmutableSortedDictionary<NodeId, Counted> promises, Counted candidate)
    {
        var held = promises.Values.Where(p => candidate.Set.Contains(p.History)).ToImmutableSortedDictionary(p => p.Node, p => p.Whole);
        foreach (var epoch in seen.State.EpochsToCover())
        {
            // When its epoch began, the leader had applied every commit acknowledged before, and its own commits are in its synced binary
            // log.
            if (held.ContainsKey(epoch.Leader))
            {
                if (!epoch.FirstSetUnknown || !seen.Rules.ProveHandOver)
                {
                    return true;
                }

                // After a hand-over the epoch may never have begun: its leader proves only the commits of this epoch.
                continue;
            }

            // The data that the first leader brought was committed before there was a cluster, so no acker had acknowledged it.
            if (epoch.Number == 1 && !candidate.Set.Contains(epoch.FirstSet) && seen.Rules.CoverAdoptedData)
            {
                return false;
            }

            if (epoch.Ackers.Count(a => held.GetValueOrDefault(a)) < epoch.PromisesNeeded - (seen.Rules.RequireAllPromises ? 0 : 1))
            {
                return false;
            }

            if (!seen.Rules.CoverUnestablishedEpochs)
            {
                return true;
            }
        }

        return true;
    }

    private static IEnumerable<Reason> MissingPromises(ControllerInput seen, ImmutableSortedDictionary<NodeId, Counted> promises)
    {
        foreach (var holder in promises.Values.Where(p => Covers(seen, promises, p)))
        {
            yield return new Reason("only-differing", $"{seen.State.NameOf(holder.Node)} has received every commit, but data would be"
                + $" lost if it led: {seen.Reports[holder.Node].Defect?.What}");
        }

        foreach (var epoch in seen.State.EpochsToCover())
        {
            var have = epoch.Ackers.Count(a => promises.TryGetValue(a, out var promise) && promise.Whole);
            if (have >= epoch.PromisesNeeded || promises.ContainsKey(epoch.Leader))
            {
                continue;
            }

            yield return Missing.NoLeader(seen, epoch, epoch.PromisesNeeded - have, [.. epoch.Ackers.Where(a => !promises.ContainsKey(a))]);
        }
    }

    private static string WhyNotReady(ControllerInput seen, NodeId node) => seen.Reports.GetValueOrDefault(node) switch
    {
        null => "it is not heard",
        { Mysqld: not MysqldState.Running } down => $"its mysqld is {down.Mysqld.ToString().ToLowerInvariant()}",
        { Status.AllApplied: false } => "it still applies what it received",
        var r when !HasReleasedItsEpochs(r) => "the mysqld with which it led may still run",
        _ => "it has not promised yet",
    };

    /// <summary>
    /// Waits for the promise of the node that should lead next. Without this, the old leader of a switchover would often lead again,
    /// because it promises as early as any other node.
    /// </summary>
    private static Reason? WaitForPromise(
        ControllerInput seen, EpochRecord closed, ImmutableSortedDictionary<NodeId, Counted> promises, MemberReport best)
    {
        var wanted = Wanted(seen, closed);
        var unwanted = wanted is null && Unwanted(seen, best.Node) is not null;
        var inPlace = wanted is null ? best.Node != closed.Leader || seen.State.Switchover?.Epoch != closed.Number : best.Node == wanted;
        if ((inPlace && !unwanted) || seen.PreferredTimedOut)
        {
            return null;
        }

        var late = closed.Ackers.Add(closed.Leader)
            .Where(n => unwanted ? Unwanted(seen, n) is null : wanted is null ? n != closed.Leader : n == wanted)
            .Where(n => !promises.ContainsKey(n) && seen.Reports.GetValueOrDefault(n) is { Mysqld: MysqldState.Running })
            .Select(n => (NodeId?)n).FirstOrDefault();
        return late is { } node
            ? new Reason("waiting-for-wanted", $"{seen.State.NameOf(node)} should lead, but has not promised yet")
            : null;
    }

    /// <summary>
    /// R13: a node that operators do not want could lead at once, and another one can as soon as it has applied what it holds.
    /// </summary>
    private static Reason? WaitForApply(ControllerInput seen, EpochRecord closed, List<MemberReport> candidates, MemberReport best) =>
        !seen.PreferredTimedOut && Wanted(seen, closed) is null && Unwanted(seen, best.Node) is { } why
        && candidates.Find(c => Unwanted(seen, c.Node) is null && c.Status!.ApplierRunning) is { } better
            ? new Reason("applying", $"{seen.State.NameOf(better.Node)} should lead, but still applies what it received; {why.Text}")
            : null;

    private static Reason? Unwanted(ControllerInput seen, NodeId node) =>
        OperatorPreferences.AgainstLeading(seen, node) ?? MixedSeries.OtherThanLeader(seen, node);

    private static string ApplierTrouble(MemberReport report) =>
        Readers.InTheWayOf(report) is { Length: > 0 } blocking ? $", blocked by {blocking}"
        : report.Status is { Applying: { } statement } ? $", among them {statement}"
        : report.Status is not { ApplierRunning: false } s ? ""
        : " and its applier does not run" + (s.ApplierError.Length > 0 ? $": {s.ApplierError}" : "");

    private static NodeId? Wanted(ControllerInput seen, EpochRecord closed) =>
        seen.State.Switchover is { } s && s.Epoch == closed.Number ? s.Target ?? seen.Preferred ?? Announced(seen, closed) : seen.Preferred;

    private static NodeId? Announced(ControllerInput seen, EpochRecord closed) =>
        seen.Reports.GetValueOrDefault(closed.Leader)?.Announced is { } next && Unwanted(seen, next) is null ? next : null;

    /// <summary>
    /// How many of the other members would have to be cloned, because the candidate has purged binary logs that they need (R2).
    /// </summary>
    private static int PurgedForOthers(ControllerInput seen, MemberReport candidate) =>
        seen.Reports.Values.Count(r => r.Node != candidate.Node && seen.Voters.Contains(r.Node)
            && r.Status is { } s && !s.Holds.Contains(candidate.Status!.Purged));

    /// <summary>A leader that lacks the end of an XA transaction shows it as prepared again, until it has committed that end.</summary>
    private static long ErrantsHeld(ControllerInput seen, MemberReport candidate) =>
        seen.Rules.PreferHolderOfErrants ? candidate.Status!.Holds.Common(ErrantOf(seen)).Count : 0;

    private static ControllerDecision OpenWithLoss(ControllerInput seen, EpochRecord closed, NodeId chosen)
    {
        var report = seen.Reports.GetValueOrDefault(chosen);
        return report is { Mysqld: MysqldState.Running, Status: { } status } && (status.AllApplied || ApplierPolicy.HasFailed(status))
            && report.StandingPromise(closed.Number) is not null && HasReleasedItsEpochs(report)
            ? ControllerDecision.Propose(new OpenEpoch(ControllerPolicy.NewEpoch(
                seen, closed.Number + 1, report, $"{AcceptedLoss} of what {seen.State.NameOf(chosen)} does not hold")))
            : ControllerDecision.Wait(new Reason(
                "waiting-for-chosen", $"{seen.State.NameOf(chosen)}, chosen by an operator, cannot lead yet: {WhyNotReady(seen, chosen)}"));
    }
}
