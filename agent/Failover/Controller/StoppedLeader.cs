using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// A crashed leader that promised with its mysqld down, as the controller sees it: it can lead, but it has to be started for that.
/// </summary>
internal static class StoppedLeader
{
    // In seconds: about as long as a start of mysqld takes.
    private const double FarBehind = 10;

    public static bool Is(MemberReport report) => report is { Mysqld: not MysqldState.Running, AtRest: not null };

    /// <summary>Treats the transactions in the stopped server's binary log as executed, because its start commits all of them.</summary>
    public static ControllerInput Seen(ControllerInput seen) => seen.Reports.Values.Any(Is)
        ? seen with
        {
            Reports = seen.Reports.SetItems(
                seen.Reports.Where(r => Is(r.Value)).Select(r => KeyValuePair.Create(r.Key, AsIfStarted(r.Value)))),
        }
        : seen;

    /// <summary>
    /// Waits if another node may be able to lead soon, without a start of mysqld. Null: none can, or they had their time, or they lag so
    /// much that the old leader is back sooner.
    /// </summary>
    public static Reason? WaitsForOthers(ControllerInput seen, MemberReport best, IEnumerable<MemberReport> candidates) =>
        !Is(best) || seen.SuccessorTimedOut ? null
        : candidates.Any(c => !Is(c)) ? candidates.All(c => Is(c) || c.Status!.LagSeconds > FarBehind) ? null
            : new Reason("applying", "other nodes apply what they received; if that takes too long,"
                + $" {seen.State.NameOf(best.Node)} is started and leads again")
        : seen.State.EpochsToCover().All(e => e.Ackers.Count(a => MayPromise(seen, a)) >= e.PromisesNeeded)
            ? new Reason("waiting-for-promises", "other nodes are about to promise; if that takes too long,"
                + $" {seen.State.NameOf(best.Node)} is started and leads again")
        : null;

    /// <summary>
    /// The leader was chosen for the transactions in its binary log, but its mysqld takes long to start, and other nodes can lead by now.
    /// If they do, the old leader has to be cloned, so it gets some time first.
    /// </summary>
    public static string? StartsTooLong(ControllerInput seen, EpochRecord open) =>
        seen.StartTimedOut && !open.Established && seen.Rules.ReplaceSlowStarters
            && seen.Reports.GetValueOrDefault(open.Leader) is { Mysqld: MysqldState.Starting or MysqldState.Stopped }
            && seen.State.EpochsToCover()
                .All(e => e.Ackers.Count(a => MayPromise(seen, a)) >= e.PromisesNeeded || MayPromise(seen, e.Leader))
            ? "the leader's mysqld takes too long to start, and other nodes can lead"
            : null;

    private static bool MayPromise(ControllerInput seen, NodeId node) =>
        seen.Reports.GetValueOrDefault(node)?.MayPromise() == true;

    private static MemberReport AsIfStarted(MemberReport report) => report with
    {
        Status = new MysqldStatus { ServerUuid = report.AtRest!.ServerUuid, Executed = report.AtRest.Holds },
    };
}
