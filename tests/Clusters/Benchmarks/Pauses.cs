using System.Diagnostics;

namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>Separates the pause that a switchover causes from the pauses that a busy machine has anyway.</summary>
/// <param name="acknowledged">When each row was acknowledged, as a timestamp of <see cref="Stopwatch"/>, and by which node.</param>
internal sealed class Pauses(IEnumerable<(long At, int Node)> acknowledged)
{
    public const string Change = "change";
    public const string Window = "window";
    public const string Before = "before";
    private readonly List<(long At, int Node)> _rows = [.. acknowledged.Order()];

    /// <summary>
    /// Returns, in seconds:
    /// change: from the old leader's last acknowledgement to another node's first.
    /// window: how long the switchover was observed.
    /// before: the longest pause in the same window one second earlier, cut off at the start of the switchover. InnoDB delays commits once
    /// a second to flush pages, so both windows are equally likely to include a flush.
    /// </summary>
    public IReadOnlyList<(string Kind, double Value)> Of(int leader, long began, long ended)
    {
        var first = _rows.FindIndex(row => row.At > began && row.Node != leader);
        var (from, to) = (began - Stopwatch.Frequency, Math.Min(began, ended - Stopwatch.Frequency));
        var before = _rows.Zip(_rows.Skip(1)).Where(pair => pair.Second.At > from && pair.Second.At <= to)
            .Select(pair => Seconds(pair.First.At, pair.Second.At)).DefaultIfEmpty(Seconds(from, to)).Max();
        return [(Change, Seconds(_rows[first - 1].At, _rows[first].At)), (Window, Seconds(began, ended)), (Before, before)];
    }

    private static double Seconds(long from, long to) => Stopwatch.GetElapsedTime(from, to).TotalSeconds;
}
