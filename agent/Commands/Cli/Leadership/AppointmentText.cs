using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// A time as people write it. The cluster counts a duration by its own clock. A time of day means the next one in this machine's time zone.
/// Any other time must include its offset from UTC, so that it is unambiguous.
/// </summary>
/// <param name="At">Null: it is a duration.</param>
/// <param name="In">Milliseconds from now; null: it is a time.</param>
internal sealed partial record AppointmentText(DateTimeOffset? At, long? In)
{
    public const string Allowed = "allowed: +15m, +1h30m, +90s; "
        + "14:00 or 14:00:30 (the next one, local time); "
        + "2026-03-01T14:00Z or 2026-03-01T14:00:00+01:00";

    private static readonly TimeSpan Longest = TimeSpan.FromDays(31);

    private static readonly string[] Units = ["d", "h", "m", "s"];
    private static readonly string[] Clocks = ["H:mm", "H:mm:ss"];
    private static readonly string[] Formats =
    [
        .. from blank in new[] { "'T'", "' '" }
           from time in new[] { "HH:mm", "HH:mm:ss", "HH:mm:ss.FFF" }
           select $"yyyy-MM-dd{blank}{time}zzz",
    ];

    /// <summary>Null: the text is not a valid time, or the time has passed; <paramref name="why"/> tells which.</summary>
    public static AppointmentText? Parse(
        string text, DateTimeOffset now, TimeZoneInfo zone, out string why)
    {
        why = "";
        var given = text.Trim();
        if (Span().Match(given) is { Success: true } span)
        {
            return After(span, text, out why);
        }

        var culture = CultureInfo.InvariantCulture;
        if (TimeOnly.TryParseExact(given, Clocks, culture, DateTimeStyles.None, out var clock))
        {
            return Next(clock, now, zone, text, out why);
        }

        var written = given.EndsWith('Z') || given.EndsWith('z') ? $"{given[..^1]}+00:00" : given;
        if (!DateTimeOffset.TryParseExact(written, Formats, culture, DateTimeStyles.None, out var at))
        {
            var lack = WithoutOffset().IsMatch(given) ? " without its offset from UTC, or Z" : "";
            why = $"'{text}' is not a valid time{lack}; {Allowed}";
            return null;
        }

        if (at <= now)
        {
            why = $"'{text}' is in the past: it is {TimeText.Of(now)} now";
            return null;
        }

        return new AppointmentText(at, null);
    }

    private static AppointmentText? After(Match span, string text, out string why)
    {
        var time = Units.Aggregate(TimeSpan.Zero, (sum, unit) => sum + Part(span, unit));
        if (time <= TimeSpan.Zero)
        {
            why = $"'{text}' is not a valid time: it must be in the future; {Allowed}";
            return null;
        }

        if (time > Longest)
        {
            why = $"'{text}' is more than {Longest.TotalDays:0} days away; choose an earlier time";
            return null;
        }

        why = "";
        return new AppointmentText(null, (long)time.TotalMilliseconds);
    }

    private static AppointmentText? Next(
        TimeOnly clock, DateTimeOffset now, TimeZoneInfo zone, string text, out string why)
    {
        var here = TimeZoneInfo.ConvertTime(now, zone).DateTime;
        var today = DateTime.SpecifyKind(here.Date + clock.ToTimeSpan(), DateTimeKind.Unspecified);
        foreach (var day in new[] { today, today.AddDays(1) })
        {
            if (zone.IsInvalidTime(day))
            {
                why = $"'{text}' does not exist on {day:yyyy-MM-dd}, when local clocks go forward; "
                    + $"{Allowed}";
                return null;
            }

            // If the time occurs twice on that day, this takes the first one, which has the larger offset.
            var offset = zone.IsAmbiguousTime(day)
                ? zone.GetAmbiguousTimeOffsets(day).Max()
                : zone.GetUtcOffset(day);
            var at = new DateTimeOffset(day, offset);
            if (at > now)
            {
                why = "";
                return new AppointmentText(at, null);
            }
        }

        why = $"'{text}' does not occur within a day; {Allowed}";
        return null;
    }

    private static TimeSpan Part(Match span, string unit) =>
        span.Groups[unit].Success
            ? int.Parse(span.Groups[unit].ValueSpan, CultureInfo.InvariantCulture) * (unit switch
            {
                "d" => TimeSpan.FromDays(1),
                "h" => TimeSpan.FromHours(1),
                "m" => TimeSpan.FromMinutes(1),
                _ => TimeSpan.FromSeconds(1),
            })
            : TimeSpan.Zero;

    [GeneratedRegex(@"\A\+(?=[0-9])((?<d>[0-9]{1,6})d)?((?<h>[0-9]{1,6})h)?((?<m>[0-9]{1,6})m)?((?<s>[0-9]{1,7})s)?\z")]
    private static partial Regex Span();

    [GeneratedRegex(@"\A[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}(:[0-9]{2})?\z")]
    private static partial Regex WithoutOffset();
}
