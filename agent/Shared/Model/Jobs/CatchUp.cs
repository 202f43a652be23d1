namespace MySqlHa.Model;

/// <summary>
/// The progress of a node that is behind. Applied transactions count only until it has what the leader had when it connected. After
/// that its lag has to fall, because a follower that is slower than its leader never catches up.
/// </summary>
/// <param name="applier">Reads the work of the applier's threads.</param>
public sealed class CatchUp(Func<ProcessWork> applier)
{
    /// <summary>A follower that keeps up lags by less.</summary>
    private const double LeastLagSeconds = 1;

    /// <summary>The lag has to fall by this much, because it also varies with the length of transactions.</summary>
    private const double LeastGainSeconds = 5;

    private long? _executed;
    private double _highestLag;
    private long _gains;
    private long? _applierBytes;
    private long _transactionBytes;

    /// <summary>The phase in which each applied transaction counts; null: the member is not in it.</summary>
    public static JobProgress? AfterConnecting(MemberView member) =>
        member is { Role: MemberRole.Follower, LagSeconds: null } ? new JobProgress("catching up", member.Executed.Count) : null;

    /// <summary>Call it about once a second. Null: the node is not behind.</summary>
    public JobProgress? Observe(MemberView self)
    {
        var hasApplied = self.Executed.Count != _executed;
        _executed = self.Executed.Count;
        NoteLag(self.LagSeconds ?? 0);

        var connecting = AfterConnecting(self);
        var isBehind = self.ApplierRunning && (connecting is not null || self.LagSeconds > LeastLagSeconds);
        if (isBehind && !hasApplied)
        {
            return WithinTransaction();
        }

        _applierBytes = null;
        _transactionBytes = 0;
        return isBehind ? connecting ?? new JobProgress("reducing its lag", _gains) : null;
    }

    private void NoteLag(double seconds)
    {
        var hasGained = seconds <= _highestLag - LeastGainSeconds;
        _gains += hasGained ? 1 : 0;
        _highestLag = hasGained ? seconds : Math.Max(_highestLag, seconds);
    }

    /// <summary>Only increases are added, because the bytes of a thread end with it.</summary>
    private JobProgress WithinTransaction()
    {
        var work = applier();
        _transactionBytes += Math.Max(0, (work.FileBytes - _applierBytes) ?? 0);
        _applierBytes = work.FileBytes;
        var ofTransaction = work.FileBytes is null ? work : work with { FileBytes = _transactionBytes };
        return ofTransaction.AsJob("applying a long transaction");
    }
}
