using System.Globalization;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>The time zone of a server's machine. MySQL tells only an abbreviation, so it is known by its offsets.</summary>
/// <param name="Offsets">In minutes, for each week of this year.</param>
internal sealed record SystemZone(string Offsets)
{
    public const string Keyword = "SYSTEM";

    private static readonly DateTime NewYear =
        new(DateTime.UtcNow.Year, 1, 1, 12, 0, 0, DateTimeKind.Utc);

    private static readonly DateTime[] Weeks =
        [.. Enumerable.Range(0, 53).Select(week => NewYear.AddDays(7 * week))];

    public static async Task<SystemZone> OfAsync(TableReader server)
    {
        var offsets = Weeks.Select(
            week => $"TIMESTAMPDIFF(MINUTE, '{week:s}', CONVERT_TZ('{week:s}', '+00:00', '{Keyword}'))");
        var row = await server.RowAsync(
            $"SELECT CONCAT_WS(',', {string.Join(", ", offsets)}) AS offsets");
        return new SystemZone(row.First);
    }

    /// <summary>A value of time_zone with the same offsets.</summary>
    public string Name()
    {
        var offsets = Offsets.Split(',')
            .Select(
                minutes => TimeSpan.FromMinutes(int.Parse(minutes, CultureInfo.InvariantCulture)))
            .ToList();
        var hasSummerTime = offsets.Distinct().Count() > 1;
        var named = hasSummerTime
            ? TimeZoneInfo.GetSystemTimeZones(skipSorting: true)
                .Where(zone => Weeks.Select(zone.GetUtcOffset).SequenceEqual(offsets))
            : [];
        return named.Select(zone => zone.Id).Max(StringComparer.Ordinal)
            ?? $@"{(offsets[0] < TimeSpan.Zero ? '-' : '+')}{offsets[0]:hh\:mm}";
    }
}
