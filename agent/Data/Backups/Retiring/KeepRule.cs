namespace MySqlHa.Backups;

/// <summary>Which base copies outlive the retention time. They have no log, so each restores its own moment only.</summary>
/// <param name="Weeks">Keeps the first copy of this week and of this many earlier weeks; 0: none. Weeks begin on Monday, in UTC.</param>
/// <param name="Months">The same for calendar months.</param>
public readonly record struct KeepRule(int Weeks, int Months)
{
    /// <summary>Returns the ids of the copies to keep.</summary>
    /// <param name="copies">The ids of all copies, oldest first.</param>
    /// <param name="now">The present time.</param>
    public IEnumerable<string> Of(IEnumerable<string> copies, DateTimeOffset now)
    {
        return Firsts(Weeks, WeekOf).Union(Firsts(Months, MonthOf));

        IEnumerable<string> Firsts(int count, Func<DateTime, int> periodOf)
        {
            if (count <= 0)
            {
                return [];
            }

            var oldest = periodOf(now.UtcDateTime) - count;
            return copies.GroupBy(id => periodOf(BaseCopies.TimeOf(id)?.UtcDateTime ?? default))
                .Where(period => period.Key >= oldest)
                .Select(period => period.First());
        }
    }

    /// <summary>Returns each part of the rule that keeps this copy, and the time from which <see cref="Of"/> leaves it out.</summary>
    internal IEnumerable<(string Why, DateTimeOffset Until)> EndsOf(string id, IEnumerable<string> copies)
    {
        if (BaseCopies.TimeOf(id) is not { UtcDateTime: var time })
        {
            yield break;
        }

        if (new KeepRule(Weeks, 0).Of(copies, time).Contains(id))
        {
            yield return ("weekly", DateTimeOffset.MinValue.AddDays(7 * (WeekOf(time) + Weeks + 1)));
        }

        if (new KeepRule(0, Months).Of(copies, time).Contains(id))
        {
            yield return ("monthly", new DateTimeOffset(time.Year, time.Month, 1, 0, 0, 0, TimeSpan.Zero).AddMonths(Months + 1));
        }
    }

    /// <summary>The first day of the calendar was a Monday.</summary>
    private static int WeekOf(DateTime time) => DateOnly.FromDateTime(time).DayNumber / 7;

    private static int MonthOf(DateTime time) => (time.Year * 12) + time.Month;
}
