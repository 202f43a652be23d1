namespace MySqlHa.Backups;

/// <summary>Adds up the progress of several workers, and reports it in order.</summary>
internal sealed class ProgressSum(IProgress<CopyProgress> progress, CopyStep step, long total)
{
    private readonly Lock _gate = new();
    private long _done;

    public void Add(long done)
    {
        lock (_gate)
        {
            _done += done;
            progress.Report(new CopyProgress(step, _done, total));
        }
    }
}
