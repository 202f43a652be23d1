using System.Collections.Immutable;
using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Answers "what if the leader were lost now?" with <see cref="LeaderSelection"/> itself. It assumes that the epoch is closed, that the
/// leader is silent, and that every node that can promise has promised what it last reported to hold. It changes nothing.
/// </summary>
public static class FailoverForecast
{
    // Reasons that prevent a valid promise. Everything else that is wrong with a follower only delays it.
    private static readonly string[] Blocking = ["not-heard", "mysqld-down", "in-doubt"];

    /// <param name="seen">The controller's observations. Other members can make them too, because they hear the same reports.</param>
    /// <param name="alone">Why this node's answer is incomplete: it reaches no controller. Null: it does.</param>
    public static Explanation Of(ControllerInput seen, Reason? alone = null)
    {
        ImmutableArray<Reason> ownLimits = alone is null ? [] : [alone];
        return seen.State.Current switch
        {
            null => new Explanation
            {
                Epoch = 0,
                Why = new Reason("no-epoch", "no leader was chosen yet"),
                Loss = Nothing(0),
                Obstacles = [.. ownLimits, .. ControllerPolicy.Decide(seen).Reasons],
            },
            { Closed: true } closed => Closed(seen, closed, ownLimits),
            { } open => Open(seen, open, ownLimits),
        };
    }

    private static Explanation Closed(ControllerInput seen, EpochRecord closed, ImmutableArray<Reason> ownLimits)
    {
        var judged = Evaluate(seen, closed, seen);
        return judged with
        {
            Why = new Reason("no-leader", $"there is no leader: epoch {closed.Number} is closed ({closed.CloseReason})"),
            Obstacles = [.. ownLimits, .. judged.Obstacles],
        };
    }

    private static Explanation Open(ControllerInput seen, EpochRecord open, ImmutableArray<Reason> ownLimits)
    {
        var lost = IfLost(seen, open);
        var judged = Evaluate(lost, lost.State.Current!, seen);
        var left = seen.Voters.Count(lost.Reports.ContainsKey);
        var majority = (seen.Voters.Count / 2) + 1;
        IEnumerable<Reason> obstacles =
        [
            .. ownLimits,
            .. seen.State.Paused ? [new Reason("paused", "automatic failover is paused")] : Array.Empty<Reason>(),
            .. SingleVoterRules.Of(seen) is { } one ? [one]
                : left < majority
                ? [new Reason("no-quorum-left", $"without {seen.State.NameOf(open.Leader)}, {left} of {seen.Voters.Count} voters"
                    + $" are reachable, and {majority} are needed to decide anything")]
                : Array.Empty<Reason>(),
            .. SingleVoterRules.Of(seen) is null ? judged.Obstacles.Select(o => WhileLeading(seen, open, o)) : [],
            .. judged.Obstacles.IsEmpty && left >= majority && !Missing.CouldFailOver(seen, open)
                ? [new Reason("no-ackers-left", "too few nodes could acknowledge the next leader's commits: "
                    + Missing.Describe(seen, Missing.Unable(seen, open)))]
                : Array.Empty<Reason>(),
        ];
        return judged with
        {
            Loss = SingleVoterRules.Of(seen) is null ? judged.Loss
                : new Reason("loss-of-all", "nothing if it crashes: it leads again with all its data."
                    + " Everything if its disk is lost: no other node is certain to have the data"),
            Leader = open.Leader,
            Why = WhyItLeads(seen, open, alone: ownLimits.Length > 0),
            Since = At(open),
            Before = Predecessor(seen)?.Leader,
            Obstacles = [.. obstacles.Distinct()], // several epochs may wait for the same nodes
        };
    }

    /// <summary>While there is a leader, the text names only what the other nodes lack now.</summary>
    private static Reason WhileLeading(ControllerInput seen, EpochRecord open, Reason obstacle) =>
        obstacle.Code == "waiting-for-promises" && Missing.Unable(seen, open) is { Count: > 0 } unable
            ? obstacle with { Text = Missing.Describe(seen, unable) }
            : obstacle;

    private static Reason WhyItLeads(ControllerInput seen, EpochRecord open, bool alone)
    {
        var before = "";
        if (Predecessor(seen) is { } earlier)
        {
            var who = earlier.Leader == open.Leader ? "the same node" : seen.State.NameOf(earlier.Leader);
            before = $"; before it {who} led epoch {earlier.Number}";
        }

        var since = At(open).UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        var name = seen.State.NameOf(open.Leader);
        return new Reason(
            "leads",
            $"{(alone ? "as far as this node knows " : "")}{name} leads epoch {open.Number} since {since} ({open.OpenReason}){before}"
            + (open.Established ? "" : "; no commit of it was acknowledged yet"));
    }

    private static EpochRecord? Predecessor(ControllerInput seen) =>
        seen.State.Epochs.Length > 1 ? seen.State.Epochs[^2] : null;

    private static DateTimeOffset At(EpochRecord epoch) => DateTimeOffset.FromUnixTimeMilliseconds(epoch.OpenedAt);

    private static ControllerInput IfLost(ControllerInput seen, EpochRecord open) => seen with
    {
        State = seen.State with
        {
            Epochs = seen.State.Epochs.Replace(open, open with { Closed = true, CloseReason = "the leader is lost" }),
            Switchover = null,
        },
        Reports = seen.Reports.Remove(open.Leader).ToImmutableSortedDictionary(r => r.Key, r => HavingPromised(r.Value, open)),
        FailoverAsked = "",
        LossAccepted = null,
        Preferred = null,
        PreferredTimedOut = true,
    };

    private static MemberReport HavingPromised(MemberReport report, EpochRecord open)
    {
        if (report is not { Mysqld: MysqldState.Running, Status: { } status } || report.StandingPromise(open.Number) is not null)
        {
            return report;
        }

        var receipts = report.AckHistoryInDoubt ? AckHistory.InDoubt : AckHistory.Complete;
        return report with
        {
            Promise = new Promise(open.Number, status.Holds, report.BootId, receipts),
            // By then it will have applied what it received, unless its applier has stopped.
            Status = status.ApplierRunning ? status with { Executed = status.Holds } : status,
        };
    }

    /// <param name="seen">The observations with the epoch closed, and with promises, real or assumed.</param>
    /// <param name="known">The observations as they are.</param>
    private static Explanation Evaluate(ControllerInput seen, EpochRecord closed, ControllerInput known)
    {
        var judgement = LeaderSelection.Evaluate(seen, closed);
        var next = judgement.Decision.Proposal is OpenEpoch open ? open.Epoch.Leader : (NodeId?)null;
        var everything = known.Reports.Values.Where(r => r.Status is not null)
            .Aggregate(GtidSet.Empty, (all, r) => all.Union(r.Status!.Holds)).Minus(Errants.Known(known.Reports.Values));
        var unguarded = next is { } first && known.Reports.GetValueOrDefault(first) is { Unguarded: true };
        return new Explanation
        {
            Epoch = closed.Number,
            Why = new Reason("no-leader", ""),
            Next = next,
            NextBehindSeconds = next is { } behind ? known.Reports.GetValueOrDefault(behind)?.Status?.LagSeconds : null,
            Loss = next is null
                ? new Reason("loss-unknown", "nothing by itself, because the cluster would wait. A node that is made leader all the same"
                    + " (failover --to N --accept-data-loss) leads without the commits that it lacks")
                : Nothing(known.Reports.GetValueOrDefault(closed.Leader)?.Status?.WaitingSessions ?? 0),
            Obstacles =
            [
                .. judgement.Decision.Reasons,
                .. unguarded
                    ? [new Reason("unguarded", $"{known.State.NameOf(next!.Value)} has no guard, so it does not become leader")]
                    : Array.Empty<Reason>(),
            ],
            PromisesNeeded = closed.PromisesNeeded,
            PromisesPossible = closed.Ackers.Count(judgement.Promisers.ContainsKey),
            Members = [.. known.State.Members.Keys.Select(m => Member(known, closed, judgement, everything, m))],
        };
    }

    private static Reason Nothing(int waiting) => new(
        "nothing-acknowledged",
        "no commit that was confirmed to a client" + waiting switch
        {
            0 => "",
            1 => "; 1 commit that waits for an acknowledgement may be lost, but it was not confirmed to its client",
            _ => $"; {waiting} commits that wait for an acknowledgement may be lost, but they were not confirmed to their clients",
        });

    private static ExplainedMember Member(
        ControllerInput known, EpochRecord closed, SelectionResult judgement, GtidSet everything, NodeId node)
    {
        var name = known.State.NameOf(node);
        var info = known.State.Members[node];
        var status = known.Reports.GetValueOrDefault(node)?.Status;
        var over = known.State.Current!.Closed;
        var leads = !over && node == closed.Leader;
        var rank = leads ? 0 : judgement.InOrder.IndexOf(node) + 1;
        // A node that has promised receives nothing, as it should.
        var wrong = leads ? [] : ControllerPolicy.FollowerRefusals(known, closed, node)
            .Where(r => !over || r.Code is not ("not-attached" or "not-receiving")).ToList();
        return new ExplainedMember
        {
            Id = node,
            Name = info.Name,
            Address = info.Address.Host,
            Rank = rank,
            CouldPromise = !leads && judgement.Promisers.ContainsKey(node),
            Missing = status is null ? null : everything.Minus(status.Holds).Count,
            ToApply = status is null ? null : status.Received.Minus(status.Executed).Count,
            Reasons = leads ? [new Reason("leads", $"{name} leads")]
                : rank > 0 ? []
                : [.. WhyNot(known, judgement, node, wrong)],
            Remarks =
            [
                .. wrong.Where(r => !Blocking.Contains(r.Code)),
                .. Readers.InTheWayOf(known.Reports.GetValueOrDefault(node)) is { Length: > 0 } blocking
                    ? [new Reason("applier-blocked", $"the applier of {name} is blocked by {blocking};"
                        + $" what blocks it is ended when {name} has to lead")]
                    : Array.Empty<Reason>(),
                .. status?.Applying is { } statement
                    ? [new Reason("applying", $"{name} is applying {statement}, and can lead only after that")]
                    : Array.Empty<Reason>(),
                .. OperatorPreferences.AgainstLeading(known, node) is { } unwanted ? [unwanted] : Array.Empty<Reason>(),
                .. known.State.Leaving?.Node == node ? [new Reason("leaving", $"{name} is leaving")] : Array.Empty<Reason>(),
                .. leads || closed.Ackers.Contains(node) || !known.Voters.Contains(node) || node == closed.Leader
                    ? Array.Empty<Reason>()
                    : [new Reason(
                        "not-an-acker",
                        $"{name} is not an acker of epoch {closed.Number}, so its promise proves nothing about that epoch")],
            ],
        };
    }

    private static IEnumerable<Reason> WhyNot(
        ControllerInput known, SelectionResult judgement, NodeId node, IReadOnlyCollection<Reason> wrong)
    {
        var name = known.State.NameOf(node);
        var blocking = wrong.Where(r => Blocking.Contains(r.Code)).ToList();
        if (!known.Voters.Contains(node))
        {
            yield return new Reason("not-a-voter", $"{name} does not vote, so its acknowledgements do not count");
        }

        foreach (var reason in blocking)
        {
            yield return reason;
        }

        if (known.Reports.GetValueOrDefault(node) is { } report && report.Led > report.Released)
        {
            yield return new Reason(
                "not-fenced", $"{name} led epoch {report.Led}, and it is not certain that its mysqld of that time has ended");
        }

        if (!judgement.Promisers.TryGetValue(node, out var mine))
        {
            if (blocking.Count == 0 && known.Voters.Contains(node) && known.State.Current!.Closed)
            {
                yield return new Reason("no-promise", $"{name} has not promised yet");
            }

            yield break;
        }

        var fuller = judgement.Promisers.Where(p => !mine.Contains(p.Value))
            .Select(p => (p.Key, Count: p.Value.Minus(mine).Count)).ToList();
        foreach (var (other, count) in fuller)
        {
            var what = count == 1 ? "1 transaction" : $"{count} transactions";
            yield return new Reason("holds-less", $"{known.State.NameOf(other)} holds {what} that {name} lacks");
        }

        if (fuller.Count == 0)
        {
            foreach (var reason in judgement.Decision.Reasons
                .Select(r => known.State.Current is { Closed: false } open ? WhileLeading(known, open, r) : r).Distinct())
            {
                yield return reason;
            }
        }
    }
}
