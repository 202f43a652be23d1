using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// A crashed leader that promised with its mysqld down, as the controller sees it: it can lead, but it has to be started for that.
/// </summary>
internal static class StoppedLeader
{
    // In seconds: about as long as a start of mysqld takes.
    private const double FarBehind = 10;

    public static bool Is(MemberReport report) =>
        report is { Mysqld: not MysqldState.Running, AtRest: not null };

    /// <summary>Treats the transactions in the stopped server's binary log as executed, because its start commits all of them.</summary>
    public static ControllerInput AsIfStarted(ControllerInput input)
    {
        if (!input.Reports.Values.Any(Is))
        {
            return input;
        }

        var started = input.Reports.Where(r => Is(r.Value))
            .Select(r => KeyValuePair.Create(r.Key, AsIfStarted(r.Value)));
        return input with { Reports = input.Reports.SetItems(started) };
    }

    /// <summary>
    /// Waits if another node may be able to lead soon, without a start of mysqld. Null: none can, or they had their time, or they lag so
    /// much that the old leader is back sooner.
    /// </summary>
    public static Reason? WaitsForOthers(
        ControllerInput input, MemberReport best, IEnumerable<MemberReport> candidates)
    {
        if (!Is(best) || input.SuccessorTimedOut)
        {
            return null;
        }

        var otherwise =
            $"if that takes too long, {input.NameOf(best.Node)} is started and leads again";
        var running = candidates.Where(c => !Is(c)).ToList();
        if (running.Count > 0)
        {
            return running.TrueForAll(c => c.Status!.LagSeconds > FarBehind)
                ? null
                : new Reason(ReasonCodes.Applying, $"other nodes apply what they received; {otherwise}");
        }

        return input.State.EpochsToCover().All(epoch => AckersMayCover(input, epoch))
            ? new Reason(ReasonCodes.WaitingForPromises, $"other nodes are about to promise; {otherwise}")
            : null;
    }

    /// <summary>
    /// The leader was chosen for the transactions in its binary log, but its mysqld takes long to start, and other nodes can lead by now.
    /// If they do, the old leader has to be cloned, so it gets some time first.
    /// </summary>
    public static string? StartsTooLong(ControllerInput input, EpochRecord open)
    {
        if (!input.StartTimedOut || open.Established || !input.Rules.ReplaceSlowStarters)
        {
            return null;
        }

        var leader = input.ReportOf(open.Leader);
        var isDown = leader?.Mysqld is MysqldState.Starting or MysqldState.Stopped;
        var othersCanLead = input.State.EpochsToCover()
            .All(epoch => AckersMayCover(input, epoch) || MayPromise(input, epoch.Leader));
        return isDown && othersCanLead
            ? "the leader's mysqld takes too long to start, and other nodes can lead"
            : null;
    }

    private static bool AckersMayCover(ControllerInput input, EpochRecord epoch) =>
        epoch.Ackers.Count(acker => MayPromise(input, acker)) >= epoch.PromisesNeeded;

    private static bool MayPromise(ControllerInput input, NodeId node) =>
        input.ReportOf(node)?.MayPromise() == true;

    private static MemberReport AsIfStarted(MemberReport report) => report with
    {
        Status = new MysqldStatus
        {
            ServerUuid = report.AtRest!.ServerUuid,
            Executed = report.AtRest.Holds,
        },
    };
}
