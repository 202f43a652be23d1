using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// R27: a follower that is far behind may be the only one that has received the last commits of a closed epoch. It could lead only after
/// its whole backlog. So a follower that has applied everything else fetches those commits from its relay log, and promises again.
/// </summary>
/// <param name="Holder">The follower that is behind.</param>
/// <param name="Missing">What only it has received.</param>
public sealed record LastCommits(long Epoch, NodeId Holder, GtidSet Missing)
{
    /// <summary>The most bytes that are fetched at a time, and so of one transaction. They have to fit into one message.</summary>
    public const int MostBytes = 4 << 20;

    /// <summary>What this node should fetch now; null: nothing.</summary>
    public static LastCommits? ToFetch(MysqldInput input)
    {
        if (input.State.Current is not { } closed || !NeedsEveryPromise(closed) || !IsReadyToLead(input, closed))
        {
            return null;
        }

        var errant = Errants.Known(input.Reports.Values);
        var own = input.Local.Promise!.Set.Minus(errant);
        foreach (var holder in closed.Ackers.Remove(input.Self).Select(input.ReportOf))
        {
            if (holder?.StandingPromise(closed.Number) is not { AckHistory: AckHistory.Complete } promise || holder.Status is null)
            {
                continue;
            }

            // With these commits, this node has exactly the history with which the holder would lead.
            var missing = promise.Set.Minus(errant).Minus(own);
            var continuesOwn = promise.Set.Contains(own) && !missing.IsEmpty;
            var isBehind = !holder.Status.Executed.Contains(own) && holder.Status.Executed.Common(missing).IsEmpty;
            if (continuesOwn && isBehind)
            {
                return new LastCommits(closed.Number, holder.Node, missing);
            }
        }

        return null;
    }

    /// <summary>
    /// Then every next leader holds these commits. Otherwise the others can choose one without the holder, and a node that had fetched its
    /// commits would have to be cloned too.
    /// </summary>
    private static bool NeedsEveryPromise(EpochRecord epoch) =>
        epoch is { Closed: true, Established: true } && epoch.PromisesNeeded == epoch.Ackers.Count;

    private static bool IsReadyToLead(MysqldInput input, EpochRecord closed)
    {
        if (input.Mysqld is not { State: MysqldState.Running, Role: MysqldRole.Promised, Busy: false, Status: { } status })
        {
            return false;
        }

        if (input.Local.Promise is not { AckHistory: AckHistory.Complete } promise)
        {
            return false;
        }

        var hasPromised = promise.Epoch == closed.Number && promise.BootId == input.BootId && closed.Ackers.Contains(input.Self);
        var isWanted = !input.State.Maintenance.ContainsKey(input.Self) && !OperatorPreferences.Tags(input.State, input.Self).NoFailover;
        return hasPromised && isWanted && input.Local.Defect is null && status.Executed.Contains(promise.Set);
    }
}
