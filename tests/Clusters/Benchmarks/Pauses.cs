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
    /// In seconds. change: from the last acknowledgement until the first one of another node. window: how long the switchover was watched.
    /// before: the longest pause in that time shifted back by a second, as far as it lies before the switchover. InnoDB flushes pages once
    /// a second and delays commits then, so both times have the same chance to meet that.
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
