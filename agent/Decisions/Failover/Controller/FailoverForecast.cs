using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Answers "what if the leader were lost now?" with <see cref="LeaderSelection"/> itself. It assumes that the epoch is closed, that the
/// leader is silent, and that every node that can promise has promised what it last reported to hold. It changes nothing.
/// </summary>
public static class FailoverForecast
{
    // Reasons that prevent a valid promise. Everything else that is wrong with a follower only delays it.
    private static readonly ReasonCode[] Blocking = [ReasonCodes.NotHeard, ReasonCodes.MysqldDown, ReasonCodes.InDoubt];

    /// <param name="input">The controller's observations. Other members can make them too, because they hear the same reports.</param>
    /// <param name="alone">Why this node's answer is incomplete: it reaches no controller. Null: it does.</param>
    public static Explanation Of(ControllerInput input, Reason? alone = null)
    {
        ImmutableArray<Reason> ownLimits = alone is null ? [] : [alone];
        return input.State.Current switch
        {
            null => new Explanation
            {
                Epoch = 0,
                Why = new Reason(ReasonCodes.NoEpoch, "no leader was chosen yet"),
                Loss = Nothing(0),
                Obstacles = [.. ownLimits, .. ControllerPolicy.Decide(input).Reasons],
            },
            { Closed: true } closed => Closed(input, closed, ownLimits),
            { } open => Open(input, open, ownLimits),
        };
    }

    private static Explanation Closed(
        ControllerInput input, EpochRecord closed, ImmutableArray<Reason> ownLimits)
    {
        var judged = Evaluate(input, closed, input);
        return judged with
        {
            Why = new Reason(
                ReasonCodes.NoLeader,
                $"there is no leader: epoch {closed.Number} is closed ({closed.CloseReason})"),
            Obstacles = [.. ownLimits, .. judged.Obstacles],
        };
    }

    private static Explanation Open(
        ControllerInput input, EpochRecord open, ImmutableArray<Reason> ownLimits)
    {
        var lost = IfLost(input, open);
        var judged = Evaluate(lost, lost.State.Current!, input);
        var obstacles = ownLimits.Concat(ObstaclesIfLost(input, open, lost, judged));
        return judged with
        {
            Loss = SingleVoterRules.Of(input) is null
                ? judged.Loss
                : new Reason(
                    ReasonCodes.LossOfAll,
                    "nothing if it crashes: it leads again with all its data."
                        + " Everything if its disk is lost: no other node is certain to have the data"),
            Leader = open.Leader,
            Why = WhyItLeads(input, open, alone: ownLimits.Length > 0),
            Since = At(open),
            Delay = FailoverDelay.Of(input, open),
            Before = Predecessor(input)?.Leader,
            Obstacles = [.. obstacles.Distinct()], // several epochs may wait for the same nodes
        };
    }

    private static List<Reason> ObstaclesIfLost(
        ControllerInput input, EpochRecord open, ControllerInput lost, Explanation judged)
    {
        var obstacles = new List<Reason>();
        if (input.State.Paused)
        {
            obstacles.Add(new Reason(ReasonCodes.Paused, "automatic failover is paused"));
        }

        var left = input.Voters.Count(lost.Reports.ContainsKey);
        var majority = (input.Voters.Count / 2) + 1;
        if (SingleVoterRules.Of(input) is { } onlyVoter)
        {
            obstacles.Add(onlyVoter);
        }
        else
        {
            if (left < majority)
            {
                obstacles.Add(new Reason(
                    ReasonCodes.NoQuorumLeft,
                    $"without {input.NameOf(open.Leader)}, {left} of {input.Voters.Count} voters"
                        + $" are reachable, and {majority} are needed to decide anything"));
            }

            obstacles.AddRange(judged.Obstacles.Select(o => WhileLeading(input, open, o)));
        }

        var couldChooseLeader = judged.Obstacles.IsEmpty && left >= majority;
        if (couldChooseLeader && !MissingNodesText.CouldFailOver(input, open))
        {
            obstacles.Add(new Reason(
                ReasonCodes.NoAckersLeft,
                "too few nodes could acknowledge the next leader's commits: "
                    + MissingNodesText.Describe(input, MissingNodesText.Unable(input, open))));
        }

        return obstacles;
    }

    /// <summary>While there is a leader, the text names only what the other nodes lack now.</summary>
    private static Reason WhileLeading(ControllerInput input, EpochRecord open, Reason obstacle) =>
        obstacle.Is(ReasonCodes.WaitingForPromises)
        && MissingNodesText.Unable(input, open) is { Count: > 0 } unable
            ? obstacle with { Text = MissingNodesText.Describe(input, unable) }
            : obstacle;

    private static Reason WhyItLeads(ControllerInput input, EpochRecord open, bool alone)
    {
        var before = "";
        if (Predecessor(input) is { } earlier)
        {
            var who = earlier.Leader == open.Leader
                ? "the same node"
                : input.NameOf(earlier.Leader);
            before = $"; before it {who} led epoch {earlier.Number}";
        }

        var since = TimeText.Of(At(open));
        var name = input.NameOf(open.Leader);
        var doubt = alone ? "as far as this node knows " : "";
        var text = $"{doubt}{name} leads epoch {open.Number} since {since} ({open.OpenReason})";
        var unproven = open.Established ? "" : "; no commit of it was acknowledged yet";
        return new Reason(ReasonCodes.Leads, text + before + unproven);
    }

    private static EpochRecord? Predecessor(ControllerInput input) =>
        input.State.Epochs.Length > 1 ? input.State.Epochs[^2] : null;

    private static DateTimeOffset At(EpochRecord epoch) =>
        DateTimeOffset.FromUnixTimeMilliseconds(epoch.OpenedAt);

    private static ControllerInput IfLost(ControllerInput input, EpochRecord open) => input with
    {
        State = input.State with
        {
            Epochs = input.State.Epochs.Replace(
                open, open with { Closed = true, CloseReason = "the leader is lost" }),
            Switchover = null,
        },
        Reports = input.Reports.Remove(open.Leader)
            .ToImmutableSortedDictionary(r => r.Key, r => HavingPromised(r.Value, open)),
        FailoverAsked = "",
        LossAccepted = null,
        Preferred = null,
        PreferredTimedOut = true,
    };

    private static MemberReport HavingPromised(MemberReport report, EpochRecord open)
    {
        if (report is not { Mysqld: MysqldState.Running, Status: { } status }
            || report.StandingPromise(open.Number) is not null)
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

    /// <param name="input">The observations with the epoch closed, and with promises, real or assumed.</param>
    /// <param name="known">The observations as they are.</param>
    private static Explanation Evaluate(
        ControllerInput input, EpochRecord closed, ControllerInput known)
    {
        var judgement = LeaderSelection.Evaluate(input, closed);
        var next = judgement.Decision.Proposal is OpenEpoch open
            ? open.Epoch.Leader
            : (NodeId?)null;
        var everything = known.Reports.Values.Where(r => r.Status is not null)
            .Aggregate(GtidSet.Empty, (all, r) => all.Union(r.Status!.Holds))
            .Minus(Errants.Known(known.Reports.Values));
        var nextReport = next is { } node ? known.ReportOf(node) : null;
        var obstacles = judgement.Decision.Reasons;
        if (nextReport is { Unguarded: true })
        {
            obstacles = obstacles.Add(new Reason(
                ReasonCodes.Unguarded,
                $"{known.NameOf(next!.Value)} has no guard, so it does not become leader"));
        }

        return new Explanation
        {
            Epoch = closed.Number,
            Why = new Reason(ReasonCodes.NoLeader, ""),
            Next = next,
            NextBehindSeconds = nextReport?.Status?.LagSeconds,
            Loss = next is null
                ? new Reason(
                    ReasonCodes.LossUnknown,
                    "nothing by itself, because the cluster would wait."
                        + " A node that is made leader all the same"
                        + " (failover --to N --accept-data-loss) leads without the commits that it lacks")
                : Nothing(known.ReportOf(closed.Leader)?.Status?.WaitingSessions ?? 0),
            Obstacles = obstacles,
            PromisesNeeded = closed.PromisesNeeded,
            PromisesPossible = closed.Ackers.Count(judgement.Promisers.ContainsKey),
            Members = [.. known.State.Members.Keys.Select(m => Member(known, closed, judgement, everything, m))],
        };
    }

    private static Reason Nothing(int waiting) => new(
        ReasonCodes.NothingAcknowledged,
        "no commit that was confirmed to a client" + waiting switch
        {
            0 => "",
            1 => "; 1 commit that waits for an acknowledgement may be lost,"
                + " but it was not confirmed to its client",
            _ => $"; {waiting} commits that wait for an acknowledgement may be lost,"
                + " but they were not confirmed to their clients",
        });

    private static ExplainedMember Member(
        ControllerInput known,
        EpochRecord closed,
        SelectionResult judgement,
        GtidSet everything,
        NodeId node)
    {
        var name = known.NameOf(node);
        var info = known.State.Members[node];
        var status = known.ReportOf(node)?.Status;
        var over = known.State.Current!.Closed;
        var leads = !over && node == closed.Leader;
        var rank = leads ? 0 : judgement.InOrder.IndexOf(node) + 1;
        // A node that has promised receives nothing, as it should.
        var wrong = leads ? [] : ControllerPolicy.FollowerRefusals(known, closed, node)
            .Where(r => !over || !r.Is(ReasonCodes.NotAttached, ReasonCodes.NotReceiving))
            .ToList();
        ImmutableArray<Reason> reasons = [];
        if (leads)
        {
            reasons = [new Reason(ReasonCodes.Leads, $"{name} leads")];
        }
        else if (rank == 0)
        {
            reasons = [.. WhyNot(known, judgement, node, wrong)];
        }

        var delays = wrong.Where(r => !r.Is(Blocking));
        return new ExplainedMember
        {
            Id = node,
            Name = info.Name,
            Address = info.Address.Host,
            Rank = rank,
            CouldPromise = !leads && judgement.Promisers.ContainsKey(node),
            Missing = status is null ? null : everything.Minus(status.Holds).Count,
            ToApply = status is null ? null : status.Received.Minus(status.Executed).Count,
            Reasons = reasons,
            Remarks = [.. delays, .. Remarks(known, closed, node)],
        };
    }

    private static IEnumerable<Reason> Remarks(
        ControllerInput known, EpochRecord closed, NodeId node)
    {
        var name = known.NameOf(node);
        var report = known.ReportOf(node);
        if (BlockingSessions.InTheWayOf(report) is { Length: > 0 } blocking)
        {
            yield return new Reason(
                ReasonCodes.ApplierBlocked,
                $"the applier of {name} is blocked by {blocking};"
                    + $" what blocks it is ended when {name} has to lead");
        }

        foreach (var delay in FailoverDelay.Remarks(name, report?.Status, closed.Ackers.Contains(node)))
        {
            yield return delay;
        }

        if (OperatorPreferences.AgainstLeading(known, node) is { } unwanted)
        {
            yield return unwanted;
        }

        if (known.State.Leaving?.Node == node)
        {
            yield return new Reason(ReasonCodes.Leaving, $"{name} is leaving");
        }

        var isVotingFollower = known.Voters.Contains(node) && node != closed.Leader;
        if (isVotingFollower && !closed.Ackers.Contains(node))
        {
            yield return new Reason(
                ReasonCodes.NotAnAcker,
                $"{name} is not an acker of epoch {closed.Number},"
                    + " so its promise proves nothing about that epoch");
        }
    }

    private static IEnumerable<Reason> WhyNot(
        ControllerInput known,
        SelectionResult judgement,
        NodeId node,
        IReadOnlyCollection<Reason> wrong)
    {
        var name = known.NameOf(node);
        var blocking = wrong.Where(r => r.Is(Blocking)).ToList();
        if (!known.Voters.Contains(node))
        {
            yield return new Reason(
                ReasonCodes.NotAVoter, $"{name} does not vote, so its acknowledgements do not count");
        }

        foreach (var reason in blocking)
        {
            yield return reason;
        }

        if (known.ReportOf(node) is { } report && report.Led > report.Released)
        {
            yield return new Reason(
                ReasonCodes.NotFenced,
                $"{name} led epoch {report.Led},"
                    + " and it is not certain that its mysqld of that time has ended");
        }

        if (!judgement.Promisers.TryGetValue(node, out var mine))
        {
            if (blocking.Count == 0 && known.Voters.Contains(node) && known.State.Current!.Closed)
            {
                yield return new Reason(ReasonCodes.NoPromise, $"{name} has not promised yet");
            }

            yield break;
        }

        var fuller = judgement.Promisers.Where(p => !mine.Contains(p.Value))
            .Select(p => (p.Key, Count: p.Value.Minus(mine).Count))
            .ToList();
        foreach (var (other, count) in fuller)
        {
            var what = count == 1 ? "1 transaction" : $"{count} transactions";
            yield return new Reason(
                ReasonCodes.HoldsLess, $"{known.NameOf(other)} holds {what} that {name} lacks");
        }

        if (fuller.Count == 0)
        {
            IEnumerable<Reason> reasons = judgement.Decision.Reasons;
            if (known.State.Current is { Closed: false } open)
            {
                reasons = reasons.Select(r => WhileLeading(known, open, r));
            }

            foreach (var reason in reasons.Distinct())
            {
                yield return reason;
            }
        }
    }
}
