namespace MySqlHa.Model;

/// <summary>
/// What the kernel knows about the work of a process, or of some of its threads. MySQL's own counters do not move in every phase: while
/// InnoDB merges the sort files of an index, only these bytes do.
/// </summary>
/// <param name="FileBytes">All bytes that it has read from files or written to them; null: the kernel does not tell.</param>
/// <param name="IsBusy">One of the threads runs, or waits for a processor or a disk.</param>
public readonly record struct ProcessWork(long? FileBytes, bool IsBusy)
{
    /// <summary>A waiting server may still write a line to its log. A sort moves at least this much in each step.</summary>
    private const long LeastBytes = 64 << 10;

    public JobProgress AsJob(string phase) => new(phase, FileBytes / LeastBytes) { Busy = IsBusy };

    /// <summary>The answers to questions about its progress count as bytes too. They add up to a step, but never within one look.</summary>
    public bool HasMadeStepSince(ProcessWork lastLook) => FileBytes - lastLook.FileBytes >= LeastBytes;
}
