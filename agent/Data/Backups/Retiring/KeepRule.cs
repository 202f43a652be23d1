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
        // The first day of the calendar was a Monday.
        return Firsts(Weeks, at => DateOnly.FromDateTime(at).DayNumber / 7).Union(Firsts(Months, at => (at.Year * 12) + at.Month));

        IEnumerable<string> Firsts(int count, Func<DateTime, int> period) => copies
            .GroupBy(id => period(BaseCopies.TimeOf(id)?.UtcDateTime ?? default))
            .Where(all => count > 0 && all.Key >= period(now.UtcDateTime) - count).Select(all => all.First());
    }
}
