using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Finds the statements that take much more time than a day earlier.</summary>
internal static class DayComparison
{
    private const int Factor = 3;

    /// <summary>A statement has to gain this share of the time of all, and a second. Smaller ones come and go by chance.</summary>
    private const double LeastShare = 0.05;
    private const double LeastMilliseconds = 1000;

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>
    /// A short span is compared with the same minutes and with the hour around them, and the costlier counts. So neither a nightly job nor
    /// one that began a little later is news.
    /// </summary>
    /// <param name="totalsOf">Sums up another span.</param>
    public static DayBefore Of(
        SpanTotals now, DateTimeOffset since, DateTimeOffset until, int most, Func<DateTimeOffset, DateTimeOffset, SpanTotals> totalsOf)
    {
        var length = until - since;
        if (length > Day + (2 * HistorySlice.Period))
        {
            return new DayBefore([], "the span is longer than a day");
        }

        if (now.Watched <= TimeSpan.Zero)
        {
            return new DayBefore([], "too little is known of this span");
        }

        TimeSpan[] margins = length < Hour ? [TimeSpan.Zero, (Hour - length) / 2] : [TimeSpan.Zero];
        var earlier = margins.Select(margin => totalsOf(since - Day - margin, until - Day + margin))
            .Where(totals => totals.Watched >= length / 2 && totals.Watched > TimeSpan.Zero).ToList();
        if (earlier.Count == 0)
        {
            return new DayBefore([], "too little is known of that time");
        }

        var grown =
            from kind in now.Statements
            let before = earlier.Select(totals => Scaled(totals, kind.Key)).MaxBy(one => one?.Milliseconds ?? 0)
            let usual = before?.Milliseconds ?? 0
            let gain = kind.Value.Milliseconds - usual
            where kind.Value.Milliseconds >= Factor * usual && gain >= Math.Max(LeastMilliseconds, LeastShare * now.Milliseconds)
            orderby gain descending
            select new GrownStatement(kind.Value, before);
        return new DayBefore([.. grown.Take(most)], NotCompared: null);

        PastStatement? Scaled(SpanTotals totals, (string?, string) kind) => totals.Statements.GetValueOrDefault(kind) is { } one
            ? one with { Milliseconds = one.Milliseconds * (now.Watched / totals.Watched) }
            : null;
    }
}
