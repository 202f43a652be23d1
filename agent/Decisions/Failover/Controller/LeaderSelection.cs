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
    /// <summary>The decision, with the promises and candidates that it is based on.</summary>
    public static SelectionResult Evaluate(ControllerInput input, EpochRecord closed)
    {
        input = StoppedLeader.AsIfStarted(input);
        var promises = Promises(input, closed);
        var candidates = Candidates(input, promises);
        var applied = FullyApplied(input, promises, candidates);
        var applying = candidates.Except(applied);
        var inOrder = Rank(input, closed, applied).Concat(Rank(input, closed, applying));
        return new SelectionResult(
            Decide(input, closed),
            promises.ToImmutableSortedDictionary(p => p.Key, p => p.Value.History),
            [.. inOrder.Select(r => r.Node)]);
    }

    public static ControllerDecision Decide(ControllerInput input, EpochRecord closed)
    {
        input = StoppedLeader.AsIfStarted(input);
        var promises = Promises(input, closed);
        var safe = Choose(input, closed, promises);
        if (input.LossAccepted is not { } chosen)
        {
            return safe;
        }

        // A request for a node that cannot lead must not keep the cluster from a leader that loses nothing.
        var lossy = OpenWithLoss(input, closed, chosen);
        var chosenIsLate = lossy.Proposal is null && input.SuccessorTimedOut;
        var anotherCanLead = safe.Proposal is not null;
        return chosenIsLate && anotherCanLead && input.Rules.LimitAcceptedLoss ? safe : lossy;
    }

    private static ControllerDecision Choose(
        ControllerInput input,
        EpochRecord closed,
        ImmutableSortedDictionary<NodeId, Counted> promises)
    {
        var candidates = Candidates(input, promises);
        if (candidates.Count == 0)
        {
            return ControllerDecision.Wait(MissingPromises(input, promises));
        }

        var applied = FullyApplied(input, promises, candidates);
        if (applied.Count == 0)
        {
            var behind = candidates.Select(r => $"{input.NameOf(r.Node)} has"
                + $" {promises[r.Node].Set.Minus(r.Status!.Executed).Count} transactions to apply{ApplierTrouble(r)}");
            var lacking = promises.Values.Where(p => !Covers(input, promises, p))
                .Select(p => $"{input.NameOf(p.Node)} lacks commits that may have been acknowledged");
            return ControllerDecision.Wait(new Reason(
                ReasonCodes.Applying, $"the next leader applies what it received: {string.Join("; ", behind.Concat(lacking))}"));
        }

        var best = Rank(input, closed, applied).First();
        var awaited = StoppedLeader.WaitsForOthers(input, best, candidates)
            ?? WaitForPromise(input, closed, promises, best)
            ?? WaitForApply(input, closed, candidates, best);
        if (awaited is not null)
        {
            return ControllerDecision.Wait(awaited);
        }

        var next = ControllerPolicy.NewEpoch(input, closed.Number + 1, best, closed.CloseReason);
        return ControllerDecision.Propose(new OpenEpoch(next));
    }

    private static List<MemberReport> Candidates(
        ControllerInput input, ImmutableSortedDictionary<NodeId, Counted> promises) =>
    [
        .. promises.Values
            .Where(promise => Covers(input, promises, promise))
            .Select(promise => input.Reports[promise.Node])
            .Where(report => !Soundness.Differs(input, report)),
    ];

    private static List<MemberReport> FullyApplied(
        ControllerInput input,
        ImmutableSortedDictionary<NodeId, Counted> promises,
        List<MemberReport> candidates) =>
        candidates.FindAll(r =>
            r.Status!.Executed.Contains(promises[r.Node].Set) || !input.Rules.ApplyBeforeOpening);

    /// <summary>Ranks candidates, best first. All of them are safe, so the keys are only preferences. False sorts before true.</summary>
    private static IEnumerable<MemberReport> Rank(
        ControllerInput input, EpochRecord closed, IEnumerable<MemberReport> reports) =>
        reports.OrderBy(StoppedLeader.Is) // a running mysqld before one that has to be started
            .ThenByDescending(r => r.Node == Wanted(input, closed)) // the target of a switchover or of a requested failover
            .ThenBy(r => r.Checks is { HasUnprovedIds: true }) // a node that need not set a table aside
            .ThenBy(r => r.Node == input.State.Leaving?.Node) // a node that stays a voter
            .ThenBy(r => OperatorPreferences.Rank(input, r.Node)) // a node that is neither tagged nofailover nor in maintenance
            .ThenBy(r => r.DiskFull || r.Unguarded) // a node with disk space and a guard
            .ThenBy(r => LeaderReachability.IsOutOfReach(input, r.Node)) // a node that enough ackers can reach
            .ThenBy(r => OperatorPreferences.Order(input, r.Node)) // the last leader's series, then the highest priority
            .ThenBy(r => PurgedForOthers(input, r)) // the fewest voters that would have to be cloned
            .ThenByDescending(r => ErrantsHeld(input, r)) // the most errant transactions, which may include XA outcomes
            .ThenBy(r => (r.Status!.LagSeconds ?? 0) + (r.Status.LoadsCache ? 1 : 0)) // the least lag; a cold cache counts as a second
            .ThenBy(r => r.Node == closed.Leader) // any other node before the old leader
            .ThenBy(r => r.Node); // the lowest id, so that the choice is deterministic

    /// <summary>A promise that counts.</summary>
    /// <param name="History">The part of the set that the next leader has to hold: all but errant transactions.</param>
    /// <param name="Whole">
    /// The set is proof of what the node acknowledged. Otherwise it proves only what the node committed as leader.
    /// </param>
    private sealed record Counted(NodeId Node, GtidSet Set, GtidSet History, bool Whole);

    private static ImmutableSortedDictionary<NodeId, Counted> Promises(
        ControllerInput input, EpochRecord closed)
    {
        var errant = ErrantOf(input);
        var counted = ImmutableSortedDictionary.CreateBuilder<NodeId, Counted>();
        foreach (var report in input.Reports.Values.Where(r => MayCount(input, r)))
        {
            var promise = report.StandingPromise(closed.Number);
            if (promise is null || !Counts(input, closed, report.Node, promise))
            {
                continue;
            }

            var history = promise.Set.Minus(errant);
            var isWhole = IsWhole(input, promise);
            counted.Add(report.Node, new Counted(report.Node, promise.Set, history, isWhole));
        }

        return counted.ToImmutable();
    }

    private static bool MayCount(ControllerInput input, MemberReport report)
    {
        var hasServer = report.Mysqld == MysqldState.Running || StoppedLeader.Is(report);
        var dataIsKnown = hasServer && report.Status is not null;
        return input.Voters.Contains(report.Node) && dataIsKnown && HasReleasedItsEpochs(report);
    }

    private static bool IsWhole(ControllerInput input, Promise promise) =>
        promise.AckHistory == AckHistory.Complete || !input.Rules.RequireCompleteAckHistory;

    /// <summary>
    /// Safety condition: the node never led, or the mysqld that led its last epoch is dead or read-only for good. Otherwise that mysqld
    /// could still commit transactions that the node's promise does not include.
    /// </summary>
    private static bool HasReleasedItsEpochs(MemberReport report) => report.Led <= report.Released;

    private static GtidSet ErrantOf(ControllerInput input) =>
        input.Rules.IgnoreErrants ? Errants.Known(input.Reports.Values) : GtidSet.Empty;

    /// <summary>
    /// Whether a promise counts. After a reboot a former leader's promise still proves its own commits, because they are in its binary log,
    /// which is synced.
    /// </summary>
    private static bool Counts(
        ControllerInput input, EpochRecord closed, NodeId node, Promise promise)
    {
        var keptItsLog = promise.AckHistory == AckHistory.InDoubt && input.Rules.TrustLeadersLog;
        return IsWhole(input, promise) || (keptItsLog && Witnesses(input, closed).Contains(node));
    }

    /// <summary>
    /// The nodes whose own binary log proves what was acknowledged: the leader and, after a hand-over that was never completed, also the
    /// leaders before it.
    /// </summary>
    private static IEnumerable<NodeId> Witnesses(ControllerInput input, EpochRecord closed) =>
        closed.FirstSetUnknown && input.Rules.TrustOlderLeadersLog
        ? input.State.EpochsToCover().Select(e => e.Leader)
        : [closed.Leader];

    private static bool Covers(
        ControllerInput input,
        ImmutableSortedDictionary<NodeId, Counted> promises,
        Counted candidate)
    {
        var held = promises.Values.Where(p => candidate.Set.Contains(p.History))
            .ToImmutableSortedDictionary(p => p.Node, p => p.Whole);
        foreach (var epoch in input.State.EpochsToCover())
        {
            // When its epoch began, the leader had applied every commit acknowledged before, and its own commits are in its synced binary
            // log.
            if (held.ContainsKey(epoch.Leader))
            {
                if (!epoch.FirstSetUnknown || !input.Rules.ProveHandOver)
                {
                    return true;
                }

                // After a hand-over the epoch may never have begun: its leader proves only the commits of this epoch.
                continue;
            }

            // The data that the first leader brought was committed before there was a cluster, so no acker had acknowledged it.
            var lacksAdoptedData = epoch.Number == 1 && !candidate.Set.Contains(epoch.FirstSet);
            if (lacksAdoptedData && input.Rules.CoverAdoptedData)
            {
                return false;
            }

            if (epoch.Ackers.Count(a => held.GetValueOrDefault(a)) < epoch.PromisesNeeded)
            {
                return false;
            }

            if (!input.Rules.CoverUnestablishedEpochs)
            {
                return true;
            }
        }

        return true;
    }

    private static IEnumerable<Reason> MissingPromises(
        ControllerInput input, ImmutableSortedDictionary<NodeId, Counted> promises)
    {
        foreach (var holder in promises.Values.Where(p => Covers(input, promises, p)))
        {
            yield return new Reason(
                ReasonCodes.OnlyDiffering,
                $"{input.NameOf(holder.Node)} has received every commit, but data would be"
                    + $" lost if it led: {input.Reports[holder.Node].Defect?.What}");
        }

        foreach (var epoch in input.State.EpochsToCover())
        {
            var have = epoch.Ackers.Count(a => promises.GetValueOrDefault(a) is { Whole: true });
            if (have >= epoch.PromisesNeeded || promises.ContainsKey(epoch.Leader))
            {
                continue;
            }

            var missing = epoch.Ackers.Where(a => !promises.ContainsKey(a)).ToList();
            yield return MissingNodesText.NoLeader(input, epoch, epoch.PromisesNeeded - have, missing);
        }
    }

    private static string WhyNotReady(ControllerInput input, NodeId node) =>
        input.ReportOf(node) switch
        {
            null => "it is not heard",
            { Mysqld: not MysqldState.Running } down =>
                $"its mysqld is {down.Mysqld.ToString().ToLowerInvariant()}",
            { Status.AllApplied: false } => "it still applies what it received",
            var r when !HasReleasedItsEpochs(r) => "the mysqld with which it led may still run",
            _ => "it has not promised yet",
        };

    /// <summary>
    /// Waits for the promise of the node that should lead next. Without this, the old leader of a switchover would often lead again,
    /// because it promises as early as any other node.
    /// </summary>
    private static Reason? WaitForPromise(
        ControllerInput input,
        EpochRecord closed,
        ImmutableSortedDictionary<NodeId, Counted> promises,
        MemberReport best)
    {
        if (input.PreferredTimedOut)
        {
            return null;
        }

        var late = PreferredTo(input, closed, best.Node)
            .Where(n => !promises.ContainsKey(n) && input.IsRunning(n))
            .Select(n => (NodeId?)n)
            .FirstOrDefault();
        return late is { } node
            ? new Reason(
                ReasonCodes.WaitingForWanted, $"{input.NameOf(node)} should lead, but has not promised yet")
            : null;
    }

    /// <summary>The nodes of the closed epoch that should lead rather than the best candidate so far.</summary>
    private static IEnumerable<NodeId> PreferredTo(
        ControllerInput input, EpochRecord closed, NodeId best)
    {
        var others = closed.Ackers.Add(closed.Leader).Remove(best);
        if (Wanted(input, closed) is { } wanted)
        {
            return others.Where(n => n == wanted);
        }

        if (Unwanted(input, best) is not null)
        {
            return others.Where(n => Unwanted(input, n) is null);
        }

        var isSwitchover = input.State.Switchover?.Epoch == closed.Number;
        return isSwitchover && best == closed.Leader ? others : [];
    }

    /// <summary>
    /// R13: a node that operators do not want could lead at once, and another one can as soon as it has applied what it holds.
    /// </summary>
    private static Reason? WaitForApply(
        ControllerInput input, EpochRecord closed, List<MemberReport> candidates, MemberReport best)
    {
        var mayWait = !input.PreferredTimedOut && Wanted(input, closed) is null;
        if (!mayWait || Unwanted(input, best.Node) is not { } why)
        {
            return null;
        }

        var better =
            candidates.Find(c => Unwanted(input, c.Node) is null && c.Status!.ApplierRunning);
        return better is not null
            ? new Reason(
                ReasonCodes.Applying,
                $"{input.NameOf(better.Node)} should lead,"
                    + $" but still applies what it received; {why.Text}")
            : null;
    }

    private static Reason? Unwanted(ControllerInput input, NodeId node) =>
        OperatorPreferences.AgainstLeading(input, node) ?? MixedSeries.OtherThanLeader(input, node);

    private static string ApplierTrouble(MemberReport report) => report.Status switch
    {
        _ when BlockingSessions.InTheWayOf(report) is { Length: > 0 } blocking => $", blocked by {blocking}",
        { Applying: not null } status => $", among them {status.ApplyingWithWait()}",
        null or { ApplierRunning: true } => "",
        { ApplierError: "" } => " and its applier does not run",
        { ApplierError: var error } => $" and its applier does not run: {error}",
    };

    private static NodeId? Wanted(ControllerInput input, EpochRecord closed) =>
        input.State.Switchover is { } switchover && switchover.Epoch == closed.Number
            ? switchover.Target ?? input.Preferred ?? Announced(input, closed)
            : input.Preferred;

    private static NodeId? Announced(ControllerInput input, EpochRecord closed) =>
        input.ReportOf(closed.Leader)?.Announced is { } next && Unwanted(input, next) is null
            ? next
            : null;

    /// <summary>
    /// How many of the other members would have to be cloned, because the candidate has purged binary logs that they need (R2).
    /// </summary>
    private static int PurgedForOthers(ControllerInput input, MemberReport candidate) =>
        input.Reports.Values
            .Where(r => r.Node != candidate.Node && input.Voters.Contains(r.Node))
            .Count(r => r.Status is { } s && !s.Holds.Contains(candidate.Status!.Purged));

    /// <summary>A leader that lacks the end of an XA transaction shows it as prepared again, until it has committed that end.</summary>
    private static long ErrantsHeld(ControllerInput input, MemberReport candidate) =>
        input.Rules.PreferHolderOfErrants
            ? candidate.Status!.Holds.Common(ErrantOf(input)).Count
            : 0;

    private static ControllerDecision OpenWithLoss(
        ControllerInput input, EpochRecord closed, NodeId chosen)
    {
        var report = input.ReportOf(chosen);
        if (report is null || !CanLeadWithLoss(report, closed))
        {
            return ControllerDecision.Wait(new Reason(
                ReasonCodes.WaitingForChosen,
                $"{input.NameOf(chosen)}, chosen by an operator, cannot lead yet:"
                    + $" {WhyNotReady(input, chosen)}"));
        }

        var why = $"{EpochCause.AcceptedLoss.Phrase} of what {input.NameOf(chosen)} does not hold";
        var next = ControllerPolicy.NewEpoch(input, closed.Number + 1, report, why);
        return ControllerDecision.Propose(new OpenEpoch(next));
    }

    /// <summary>The operator gives up only what the node lacks or cannot apply. It still has to leave the old epoch.</summary>
    internal static bool CanLeadWithLoss(MemberReport report, EpochRecord closed)
    {
        if (report is not { Mysqld: MysqldState.Running, Status: { } status })
        {
            return false;
        }

        var appliedWhatItCan = status.AllApplied || ApplierPolicy.HasFailed(status);
        var hasPromised = report.StandingPromise(closed.Number) is not null;
        return appliedWhatItCan && hasPromised && HasReleasedItsEpochs(report);
    }
}
