using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>
/// Ensures that a node does only one thing at a time that reads or writes all its data: a base copy, or a proof of the backups. The node's
/// view shows the progress.
/// </summary>
internal sealed class BackupTurn(IBackupNode node, TimeSpan pollInterval)
{
    private readonly Lock _gate = new();
    private string? _doing;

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
    public bool Take(string what)
    {
        lock (_gate)
        {
            if (_doing is not null)
            {
                return false;
            }

            _doing = what;
            node.ReportActivity(what);
            return true;
        }
    }

    /// <summary>Reports the progress of the task. Progress that is reported after its end is ignored.</summary>
    public void Report(string what)
    {
        lock (_gate)
        {
            if (_doing is not null)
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
        }

        Heap.Trim();
    }

    /// <summary>Cancels the task when this node becomes the leader or needs a repair; another follower will do it.</summary>
    public async Task EndWhenLeadingAsync(CancellationTokenSource ends)
    {
        try
        {
            while (!ends.IsCancellationRequested)
            {
                if (node.LeaseRuns() || (node.View is { } view && view.Member(view.Self)?.Defect is not null))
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
}
