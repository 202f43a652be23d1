using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>The span that a request for the history gets.</summary>
internal static class PastSpan
{
    /// <summary>Null: the history may have that span.</summary>
    public static string? Refusal(PastQueriesRequest request, DateTimeOffset now)
    {
        var end = EndOf(request, now);
        return end <= now - PastLoad.Kept ? $"the history reaches back to {TimeText.Of(now - PastLoad.Kept)}; ask for a later time"
            : request.Since >= end ? $"{TimeText.Of(request.Since.Value)} is not before {TimeText.Of(end)}; ask for an earlier beginning"
            : null;
    }

    /// <summary>Widened to whole periods, and cut to the time that is kept.</summary>
    public static (DateTimeOffset Since, DateTimeOffset Until) Of(PastQueriesRequest request, DateTimeOffset now)
    {
        var end = EndOf(request, now);
        var period = HistorySlice.Period.Ticks;
        var since = Math.Max((request.Since ?? end.AddHours(-1)).UtcTicks, (now - PastLoad.Kept).UtcTicks) / period * period;
        var until = Math.Min((end.UtcTicks + period - 1) / period * period, now.UtcTicks);
        return (new DateTimeOffset(since, TimeSpan.Zero), new DateTimeOffset(until, TimeSpan.Zero));
    }

    private static DateTimeOffset EndOf(PastQueriesRequest request, DateTimeOffset now) =>
        request.Until is { } until && until < now ? until.ToUniversalTime() : now;
}
