using static System.FormattableString;

namespace MySqlHa.Model;

/// <summary>Moments and durations in messages.</summary>
public static class TimeText
{
    /// <summary>"2026-03-01 14:00:00Z".</summary>
    public static string Of(DateTimeOffset moment) => Invariant($"{moment.UtcDateTime:yyyy-MM-dd HH:mm:ss}Z");

    public static string Of(long unixMilliseconds) => Of(DateTimeOffset.FromUnixTimeMilliseconds(unixMilliseconds));

    /// <summary>In the largest unit of which it has at least two: "90 s", "5 min", "3 h".</summary>
    /// <param name="tenths">Seconds get one decimal.</param>
    public static string Rounded(TimeSpan time, bool tenths = false) => time switch
    {
        { TotalHours: >= 2 } => Invariant($"{time.TotalHours:0} h"),
        { TotalMinutes: >= 2 } => Invariant($"{time.TotalMinutes:0} min"),
        _ => tenths ? Invariant($"{time.TotalSeconds:0.0} s") : Invariant($"{time.TotalSeconds:0} s"),
    };
}
