using Microsoft.AspNetCore.Http;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary><c>/v1/trends</c>: the points of the page's charts.</summary>
internal static class TrendsEndpoint
{
    public static readonly V1Parameter Range = new(
        "range",
        "An hour (the default) has a point for every ten seconds, "
        + "a day and a week for every five minutes",
        """{"type":"string","enum":["hour","day","week"]}""");

    public static Task AnswerAsync(V1Endpoints endpoints, HttpContext context)
    {
        var isGiven = context.Request.Query.TryGetValue(Range.Name, out var given);
        var range = isGiven ? given.ToString() : "hour";
        var hours = range switch { "hour" => 1, "day" => 24, "week" => 7 * 24, _ => 0 };
        if (hours == 0)
        {
            var detail = $"range '{PlainText.OneLine(range)}' is unknown: use hour, day or week";
            return context.ProblemAsync(400, "bad-query", detail);
        }

        var points = endpoints.Options.Trends(TimeSpan.FromHours(hours));
        return context.JsonAsync(points, ViewJson.Default.ImmutableArrayTrend);
    }
}
