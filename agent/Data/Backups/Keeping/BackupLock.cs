using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Ensures that a node does only one thing at a time that reads or writes all its data: a base copy, or a proof of the backups. The node's
/// view shows the progress.
/// </summary>
internal sealed class BackupLock(
    IBackupNode node, BackupConditions conditions, TimeSpan pollInterval)
{
    private readonly Lock _gate = new();
    private string? _doing;
    private BackupWork? _work;

    /// <summary>Why the <see cref="BackupSchedule"/> has ended the task; null: it has not.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>What the node is doing, as text; null: nothing.</summary>
    public string? Doing
    {
        get
        {
            lock (_gate)
            {
                return _doing;
            }
        }
    }

    /// <summary>Begins a task. False: another one is under way.</summary>
    /// <param name="kind">See <see cref="BackupWork.Kind"/>; null: other members need not know.</param>
    public bool Take(string what, string? kind = null)
    {
        lock (_gate)
        {
            if (_doing is not null)
            {
                return false;
            }

            _doing = what;
            Obstacle = null;
            node.ReportActivity(what);
            Publish(kind is null ? null : new BackupWork(kind));
            return true;
        }
    }

    /// <summary>Reports the progress of the task. Progress that is reported after its end is ignored.</summary>
    public void Report(string what)
    {
        lock (_gate)
        {
            if (_doing is not null && _doing != what)
            {
                _doing = what;
                node.ReportActivity(what);
            }
        }
    }

    /// <summary>Ends the task.</summary>
    public void End()
    {
        lock (_gate)
        {
            _doing = null;
            node.ReportActivity("");
            Publish(null);
        }

        Heap.Trim();
    }

    /// <summary>If a restore test has the lock, tells the other members whether that keeps this node from a base copy.</summary>
    public void NoteCopy(bool isDue)
    {
        lock (_gate)
        {
            if (_work is { Kind: not BackupWork.Copy } proof)
            {
                DateTimeOffset? since = isDue ? proof.CopyDueSince ?? DateTimeOffset.UtcNow : null;
                Publish(proof with { CopyDueSince = since });
            }
        }
    }

    /// <summary>For a queued proof: returns when no other member makes one.</summary>
    public async Task AwaitOtherProofsAsync(CancellationToken cancellation)
    {
        // The report of a proof that began at the same moment has to arrive first.
        var forReports = pollInterval + TimeSpan.FromSeconds(1);
        var isAlone = node.View is { Standalone: true };
        await Task.Delay(isAlone ? TimeSpan.Zero : forReports, cancellation);
        while (node.View is { } view && BackupSchedule.ProofAhead(view) is { } other)
        {
            Report($"waiting for the proof on {other.Name}");
            await Task.Delay(pollInterval, cancellation);
        }

        lock (_gate)
        {
            Publish(_work! with { Kind = BackupWork.Proof });
        }
    }

    /// <summary>Cancels the task at an <see cref="Obstacle"/>.</summary>
    /// <param name="needsFollower">It is also cancelled when this node becomes the leader or needs a repair.</param>
    public async Task WatchAsync(CancellationTokenSource ends, bool isRequested, bool needsFollower)
    {
        try
        {
            while (!ends.Token.IsCancellationRequested && node.View is { } view && _work is { } work)
            {
                var self = view.Member(view.Self);
                var copiesOtherIds = work.Kind == BackupWork.Copy && self is { Checks.HasUnprovedIds: true };
                var isUnfit = copiesOtherIds || (needsFollower && (node.LeaseRuns() || self is { Defect.OnlyStopWords: false }));
                Obstacle = BackupSchedule.Obstacle(view, work, isRequested, DateTimeOffset.UtcNow);
                if (isUnfit || Obstacle is not null)
                {
                    await ends.CancelAsync();
                }

                await Task.Delay(pollInterval, ends.Token);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The work ended first.
        }
    }

    private void Publish(BackupWork? work)
    {
        if (work != _work)
        {
            _work = work;
            conditions.Update(known => known with { Work = work });
        }
    }
}
