using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Parses durations in options: <c>30s</c>, <c>5m</c>; a plain number means seconds.</summary>
internal static class Times
{
    /// <summary>For the value of an option that a validator has accepted.</summary>
    public static TimeSpan OrZero(string? text) => TryParse(text, out var time) ? time : default;

    public static bool TryParse(string? text, out TimeSpan time)
    {
        time = default;
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds))
        {
            time = TimeSpan.FromSeconds(seconds);
            return true;
        }

        return text is not null && DurationText.TryParse(text, out time);
    }
}
