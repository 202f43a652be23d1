using System.Collections.Concurrent;
using System.Globalization;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>A time zone of a server. MySQL tells only an abbreviation of its machine's zone, so a zone is known by its offsets.</summary>
/// <param name="Offsets">In minutes, for every second week in the range of TIMESTAMP.</param>
public sealed record ZoneOffsets(string Offsets)
{
    public const string Keyword = "SYSTEM";

    private const int Days = 14;
    private const int Samples = 1770;
    private static readonly DateTime First = new(1970, 1, 3, 12, 0, 0, DateTimeKind.Utc);
    private static readonly ConcurrentDictionary<string, string[]> NamesByOffsets = [];
    private static readonly ConcurrentDictionary<string, ZoneOffsets?> OffsetsByName = [];

    /// <summary>The query for the zone that SYSTEM means.</summary>
    public static string OfSystem { get; } = QueryOf($"'{Keyword}'");

    /// <summary>The query for the zone with which sessions begin.</summary>
    public static string OfSessions { get; } = QueryOf("@@global.time_zone");

    /// <summary>The zones with these offsets. Two machines may have other releases of the rules, so the nearest ones count.</summary>
    private string[] Names => NamesByOffsets.GetOrAdd(Offsets, offsets =>
    {
        var minutes = Array.ConvertAll(offsets.Split(','), text => int.Parse(text, CultureInfo.InvariantCulture));
        if (minutes.Distinct().Count() == 1)
        {
            return [$@"{(minutes[0] < 0 ? '-' : '+')}{TimeSpan.FromMinutes(minutes[0]):hh\:mm}"];
        }

        var nearest = TimeZoneInfo.GetSystemTimeZones(skipSorting: true)
            .GroupBy(zone => MinutesOf(zone).Where((offset, sample) => offset != minutes[sample]).Count(), zone => zone.Id)
            .MinBy(zones => zones.Key);
        return nearest?.Key <= Samples / 4 ? [.. nearest.OrderDescending(StringComparer.Ordinal)] : [];
    });

    public static ZoneOffsets Of(Row row) => new(row.First);

    /// <summary>A value for time_zone and system_time_zone; null: this machine knows no such zone.</summary>
    public string? Name() => Names.FirstOrDefault();

    public bool IsLike(ZoneOffsets other) => Offsets == other.Offsets || Names.Intersect(other.Names).Any();

    /// <summary>Whether a server in the zone of this name or offset has these offsets.</summary>
    public bool Fits(string zone) => Names.Contains(zone) || (OffsetsByName.GetOrAdd(zone, Named) is { } known && IsLike(known));

    private static ZoneOffsets? Named(string zone) =>
        TimeZoneInfo.TryFindSystemTimeZoneById(zone, out var known) ? new ZoneOffsets(string.Join(',', MinutesOf(known))) : null;

    private static IEnumerable<int> MinutesOf(TimeZoneInfo zone) =>
        Enumerable.Range(0, Samples).Select(sample => (int)zone.GetUtcOffset(First.AddDays(Days * sample)).TotalMinutes);

    private static string QueryOf(string zone) => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        SELECT /*+ SET_VAR(group_concat_max_len = 20000) */
          GROUP_CONCAT(TIMESTAMPDIFF(MINUTE, utc, CONVERT_TZ(utc, '+00:00', {zone})) ORDER BY utc) AS offsets
        FROM (SELECT TIMESTAMP '{First:yyyy-MM-dd HH:mm:ss}' + INTERVAL (n - 1) * {Days} DAY AS utc
          FROM JSON_TABLE(CONCAT('[', REPEAT('0,', {Samples - 1}), '0]'), '$[*]' COLUMNS (n FOR ORDINALITY)) AS numbers) AS samples
        """);
}
