using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>A histogram of durations. The bounds never change, so sums over nodes and releases stay correct.</summary>
public sealed record TimeHistogram
{
    /// <summary>Upper bounds in milliseconds, inclusive; one more bucket holds everything above.</summary>
    public static readonly ImmutableArray<int> Bounds = [5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000, 60_000];

    public static readonly TimeHistogram Empty = new();

    /// <summary>The number of durations in each bucket, with one more bucket above the last bound.</summary>
    public ImmutableArray<long> Counts { get; private init; } = [.. new long[Bounds.Length + 1]];

    public long SumMilliseconds { get; private init; }

    public long Count => Counts.Sum();

    /// <summary>A negative duration, caused by a wrong clock, counts as zero.</summary>
    public TimeHistogram With(int milliseconds)
    {
        var time = Math.Max(0, milliseconds);
        var found = Bounds.BinarySearch(time);
        var bucket = found >= 0 ? found : ~found;
        return this with { Counts = Counts.SetItem(bucket, Counts[bucket] + 1), SumMilliseconds = SumMilliseconds + time };
    }
}
