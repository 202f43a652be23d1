using System.Globalization;
using System.Text.RegularExpressions;

namespace MySqlHa.Backups;

/// <summary>Reads times as people type them, and as MySQL and other programs print them. The time zone is never guessed.</summary>
public static partial class TypedTime
{
    public const string Allowed = "a time with its offset, like '2026-03-01 14:20 UTC'"
        + " or 2026-03-01T15:20:05+01:00; now; or '10m ago'";

    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    public static bool LacksOffset(string text) =>
        Parse($"{text}Z", DateTimeOffset.UtcNow) is not null;

    /// <summary>Null: the text is no time.</summary>
    public static DateTimeOffset? Parse(string text, DateTimeOffset now)
    {
        text = text.Trim().Trim('\'', '"');
        if (Relative().Match(text) is { Success: true, Groups: var ago })
        {
            var unit = ago["unit"].Value.ToUpperInvariant() switch
            {
                ['S', ..] => 1,
                ['M', ..] => 60,
                ['H', ..] => 3600,
                _ => 86400L,
            };
            var count = int.Parse($"0{ago["count"]}", CultureInfo.InvariantCulture);
            return now.AddSeconds(-unit * count);
        }

        if (Absolute().Match(text) is not { Success: true, Groups: var part })
        {
            return null;
        }

        var fraction = part["fraction"].Value.PadRight(7, '0')[..7];
        var offset = $"{part["sign"].Value.PadLeft(1, '+')}{Two("hours")}:{Two("minutes")}";
        var full = $"{part["day"]} {part["minute"]}:{Two("second")}.{fraction}{offset}";
        const string Format = "yyyy-MM-dd H:mm:ss.fffffffzzz";
        var isTime = DateTimeOffset.TryParseExact(
            full, Format, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time);
        return isTime ? time : null;

        string Two(string name) => part[name].Value.PadLeft(2, '0');
    }

    [GeneratedRegex(@"\A(?:now|(?<count>[0-9]{1,5})\s*(?<unit>[smhd]|(?:sec|second|min|minute|hour|day)s?)\s+ago)\z", Options)]
    private static partial Regex Relative();

    [GeneratedRegex(@"\A(?<day>[0-9]{4}-[0-9]{2}-[0-9]{2})(?:T|\s+)(?<minute>[0-9]{1,2}:[0-9]{2})"
        + @"(?::(?<second>[0-9]{2})(?:[.,](?<fraction>[0-9]{1,12}))?)?\s*"
        + @"(?:Z|UTC|GMT|(?:UTC|GMT)?(?<sign>[+-])(?<hours>[0-9]{1,2})(?::?(?<minutes>[0-9]{2}))?(?:\s+[A-Z]{3,5})?)\z", Options)]
    private static partial Regex Absolute();
}
