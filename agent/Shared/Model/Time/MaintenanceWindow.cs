using System.Diagnostics.CodeAnalysis;
using System.Globalization;

// The cloud stack compiles this file too, so that it refuses a window before any machine gets it.
#if CLOUD_STACK
namespace MySqlHa.Infra.Plan;
#else
namespace MySqlHa.Model;
#endif

/// <summary>A weekly time in UTC in which machines may be rebooted, written as for RDS: <c>sun:03:00-sun:04:00</c>.</summary>
/// <param name="Start">Counted from the beginning of Sunday.</param>
public sealed record MaintenanceWindow(TimeSpan Start, TimeSpan Length)
{
    private const string Example = "sun:03:00-sun:04:00";
    private const string TimeFormat = @"hh\:mm";
    private static readonly string[] Days = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];
    private static readonly TimeSpan Week = TimeSpan.FromDays(7);
    private static readonly TimeSpan Shortest = TimeSpan.FromMinutes(30);

    /// <summary>With its two times swapped, a window would cover almost the whole week.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromHours(24);

    /// <param name="problem">Continues a sentence that begins with the text, and ends with an instruction.</param>
    public static bool TryParse(string text, [NotNullWhen(true)] out MaintenanceWindow? window, out string problem)
    {
        window = null;
        if (text.Split('-', StringSplitOptions.TrimEntries) is not [var from, var to]
            || TimeOfWeek(from) is not { } start || TimeOfWeek(to) is not { } end)
        {
            problem = $"is not a weekly window; write day and time in UTC, like {Example}";
            return false;
        }

        var length = WithinWeek(end - start);
        if (length < Shortest || length > Longest)
        {
            problem = $"lasts {(int)length.TotalMinutes} minutes; choose 30 minutes to 24 hours, like {Example}";
            return false;
        }

        window = new MaintenanceWindow(start, length);
        problem = "";
        return true;
    }

    /// <summary>When the window that contains this time opened; null: it is closed then.</summary>
    public DateTimeOffset? OpenSince(DateTimeOffset time)
    {
        var utc = time.ToUniversalTime();
        var timeOfWeek = TimeSpan.FromDays((int)utc.DayOfWeek) + utc.TimeOfDay;
        var sinceStart = WithinWeek(timeOfWeek - Start);
        return sinceStart < Length ? utc - sinceStart : null;
    }

    public override string ToString() => $"{Written(Start)}-{Written(WithinWeek(Start + Length))}";

    private static string Written(TimeSpan time) => $"{Days[time.Days]}:{time.ToString(TimeFormat, CultureInfo.InvariantCulture)}";

    private static TimeSpan WithinWeek(TimeSpan time) => TimeSpan.FromTicks((time + Week).Ticks % Week.Ticks);

    private static TimeSpan? TimeOfWeek(string text)
    {
        if (text.Split(':', 2) is not [var name, var clock])
        {
            return null;
        }

        var day = Array.FindIndex(Days, known => known.Equals(name, StringComparison.OrdinalIgnoreCase));
        var isTime = TimeSpan.TryParseExact(clock, TimeFormat, CultureInfo.InvariantCulture, out var time);
        return day >= 0 && isTime ? TimeSpan.FromDays(day) + time : null;
    }
}
