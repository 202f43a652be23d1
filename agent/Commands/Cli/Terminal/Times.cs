using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Parses durations in options: <c>30s</c>, <c>5m</c>; a plain number means seconds.</summary>
internal static class Times
{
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
