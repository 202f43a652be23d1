namespace MySqlHa.Model;

/// <summary>What the kernel knows about the work of a process.</summary>
/// <param name="FileBytes">All bytes that it has read from files or written to them; null: the kernel does not tell.</param>
/// <param name="IsBusy">One of its threads runs, or waits for a processor or a disk.</param>
public readonly record struct ProcessWork(long? FileBytes, bool IsBusy);

/// <summary>
/// Tells slow work from work that stands still, for a server that has only one job. The job's own counters do not move in every phase:
/// while InnoDB merges the sort files of an index, only the bytes of the process do.
/// </summary>
public sealed record WorkProgress
{
    /// <summary>A waiting server may still write a line to its log. A sort moves at least this much in each step.</summary>
    private const long LeastBytes = 64 << 10;

    /// <summary>
    /// A busy process without any result gets this multiple of the patience. It may sync or delete a huge file, or be in an endless loop.
    /// </summary>
    private const int BusyPatience = 60;

    private string? Counters { get; init; }

    private long? FileBytes { get; init; }

    private TimeSpan SinceAdvance { get; init; }

    /// <summary>The part of <see cref="SinceAdvance"/> in which the process was not busy.</summary>
    private TimeSpan Idle { get; init; }

    /// <param name="elapsed">The time since the last observation.</param>
    /// <param name="counters">The job's own counters; null: the server has not answered.</param>
    public WorkProgress After(TimeSpan elapsed, string? counters, ProcessWork process)
    {
        var countersMoved = counters is not null && counters != Counters;
        var filesMoved = process.FileBytes is { } bytes ? bytes - (FileBytes ?? 0) >= LeastBytes : process.IsBusy;
        if (countersMoved || filesMoved)
        {
            return new WorkProgress { Counters = counters ?? Counters, FileBytes = process.FileBytes };
        }

        return this with { SinceAdvance = SinceAdvance + elapsed, Idle = process.IsBusy ? Idle : Idle + elapsed };
    }

    public bool HasStalled(TimeSpan patience) => Idle > patience || SinceAdvance > patience * BusyPatience;
}
