using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R19: the leader tells whether a connection to an earlier leader has committed. Only tests switch a rule off.</summary>
public sealed record OutcomeRule
{
    public static readonly OutcomeRule Rules = new();

    internal OutcomeRule()
    {
    }

    /// <summary>A mysqld that leads again without a restart may still be running the command.</summary>
    public bool RequireRestart { get; internal init; } = true;

    /// <summary>A transaction that is in no kept log may be the one in question.</summary>
    public bool RequireEveryTransaction { get; internal init; } = true;

    /// <summary>Null: only the leader of a later, established epoch can answer.</summary>
    /// <param name="serverAge">The time since this node's mysqld was started.</param>
    /// <param name="connectionOf">The connection that committed the questioned server's transaction of this number; null: unknown.</param>
    public CommitOutcome? Answer(
        ClusterState state,
        NodeId self,
        Timing timing,
        TimeSpan serverAge,
        OutcomeQuestion question,
        Func<long, uint?> connectionOf)
    {
        if (state.Current is not { Established: true } current
            || current.Leader != self
            || current.Number <= question.Epoch)
        {
            return null;
        }

        // A restart after the epoch was closed proves nothing: the command may have been committed in this very epoch.
        var restarted = !current.Closed && serverAge < question.Age * (1 - (2 * timing.ClockDrift));
        var mayStillRun = current.ServerUuid == question.ServerUuid && !restarted;
        if (IsIdAmbiguous(state, current, question) || (mayStillRun && RequireRestart))
        {
            return CommitOutcome.Unknown;
        }

        if (current.FirstSetUnknown || !current.FirstSet.Contains(question.Executed))
        {
            return CommitOutcome.Unknown;
        }

        var last = current.FirstSet.UnbrokenEnd(question.ServerUuid);
        var hadGaps = question.Executed.UnbrokenEnd(question.ServerUuid) is null;
        if (hadGaps || !(question.Mark <= last))
        {
            return CommitOutcome.Unknown;
        }

        return Search(question, last.Value, connectionOf);
    }

    /// <summary>A server that has led in between may have been restarted, and have given the connection's id to another client.</summary>
    private static bool IsIdAmbiguous(
        ClusterState state, EpochRecord current, OutcomeQuestion question)
    {
        var between = state.Epochs
            .Where(e => e.Number > question.Epoch && e.Number < current.Number)
            .ToList();
        var historyHasGaps = between.Count < current.Number - question.Epoch - 1;
        return historyHasGaps || between.Any(e => e.ServerUuid == question.ServerUuid);
    }

    private CommitOutcome Search(
        OutcomeQuestion question, long last, Func<long, uint?> connectionOf)
    {
        for (var number = last; number > question.Mark; number--)
        {
            var connection = connectionOf(number);
            if (connection == question.Connection)
            {
                return CommitOutcome.Committed;
            }

            if (connection is null && RequireEveryTransaction)
            {
                return CommitOutcome.Unknown;
            }
        }

        return CommitOutcome.NotCommitted;
    }
}
