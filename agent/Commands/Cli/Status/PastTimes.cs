using System.Globalization;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// The times of 'queries --since' and '--until'. Unlike those of a restore they may lack an offset: they change nothing, and the answer
/// names the zone.
/// </summary>
internal sealed class PastTimes(DateTimeOffset now, TimeZoneInfo zone)
{
    public const string Allowed = "a time of this computer, like 02:50 or '2026-03-01 02:50', one with an offset, or an age like 2h";

    private static readonly string[] Clock = ["H:mm", "H:mm:ss"];
    private static readonly string[] Dated =
        ["yyyy-MM-dd", "yyyy-MM-dd H:mm", "yyyy-MM-dd H:mm:ss", "yyyy-MM-ddTH:mm", "yyyy-MM-ddTH:mm:ss"];

    /// <summary>
    /// A time of day is the last such moment. With both ends, the end is the first such moment after the beginning, or the beginning the
    /// last one before the end. Throws <see cref="ClientException"/>.
    /// </summary>
    public (DateTimeOffset? Since, DateTimeOffset? Until) SpanOf(string? since, string? until)
    {
        var end = Read("--until", until, latest: now);
        var begin = Read("--since", since, latest: IsClock(until) ? now : end ?? now);
        end = IsClock(until) && begin is { } from ? Read("--until", until, latest: from.AddDays(1)) : end;
        return begin >= end || begin >= now
            ? throw new ClientException(
                ExitCodes.Usage, $"--since: '{PlainText.OneLine(since!)}' is not before the end of the span; pass an earlier time")
            : (begin, end);
    }

    private static bool IsClock(string? text) => ClockIn(text) is not null;

    private static TimeOnly? ClockIn(string? text) =>
        TimeOnly.TryParseExact(text, Clock, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time) ? time : null;

    private DateTimeOffset? Read(string option, string? text, DateTimeOffset latest)
    {
        if (text is null)
        {
            return null;
        }

        var time = Parse(text, latest < now.AddDays(1) ? latest : now.AddDays(1));
        return time?.Year is >= 2000 and < 3000
            ? time
            : throw new ClientException(ExitCodes.Usage, $"{option}: '{PlainText.OneLine(text)}' is not a time; pass {Allowed}");
    }

    private DateTimeOffset? Parse(string text, DateTimeOffset latest)
    {
        if (ClockIn(text) is { } clock)
        {
            var sameDay = DateOnly.FromDateTime(TimeZoneInfo.ConvertTime(latest, zone).DateTime).ToDateTime(clock);
            return InZone(sameDay) <= latest ? InZone(sameDay) : InZone(sameDay.AddDays(-1));
        }

        if (DateTime.TryParseExact(text, Dated, CultureInfo.InvariantCulture, DateTimeStyles.None, out var local))
        {
            return local.Year is > 1 and < 9999 ? InZone(local) : null;
        }

        return DurationText.TryParse(text, out var age) ? now - age : TypedTime.Parse(text, now);
    }

    private DateTimeOffset InZone(DateTime local) => new(local, zone.GetUtcOffset(local));
}
