using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R19: the leader tells whether a connection to an earlier leader has committed. Only tests switch a rule off.</summary>
public sealed record OutcomeRule
{
    public static readonly OutcomeRule Rules = new();

    /// <summary>A mysqld that leads again without a restart may still be running the command.</summary>
    public bool RequireRestart { get; init; } = true;

    /// <summary>A transaction that is in no kept log may be the one in question.</summary>
    public bool RequireEveryTransaction { get; init; } = true;

    /// <summary>Null: only the leader of a later, established epoch can answer.</summary>
    /// <param name="serverAge">The time since this node's mysqld was started.</param>
    /// <param name="connectionOf">The connection that committed the questioned server's transaction of this number; null: unknown.</param>
    public CommitOutcome? Answer(
        ClusterState state, NodeId self, Timing timing, TimeSpan serverAge, OutcomeQuestion question, Func<long, uint?> connectionOf)
    {
        if (state.Current is not { Established: true } current || current.Leader != self || current.Number <= question.Epoch)
        {
            return null;
        }

        // If the server has led in between, it may have been restarted, and have given the connection's id to another client.
        var between = state.Epochs.Where(e => e.Number > question.Epoch && e.Number < current.Number).ToList();
        var idIsAmbiguous = between.Count < current.Number - question.Epoch - 1 || between.Any(e => e.ServerUuid == question.ServerUuid);
        // A restart after the epoch was closed proves nothing: the command may have been committed in this very epoch.
        var restarted = !current.Closed && serverAge < question.Age * (1 - (2 * timing.ClockDrift));
        var mayStillRun = current.ServerUuid == question.ServerUuid && !restarted;
        var last = current.FirstSet.UnbrokenEnd(question.ServerUuid);
        if (idIsAmbiguous || (mayStillRun && RequireRestart) || current.FirstSetUnknown || !current.FirstSet.Contains(question.Executed)
            || question.Executed.UnbrokenEnd(question.ServerUuid) is null || !(question.Mark <= last))
        {
            return CommitOutcome.Unknown;
        }

        for (var number = last.Value; number > question.Mark; number--)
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
