using Microsoft.AspNetCore.Http;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary><c>/v1/report</c>: this node's settings and logs.</summary>
internal static class ReportEndpoint
{
    public static readonly V1Parameter Since = new(
        "since", "How far the logs go back, like 30m; 2h by default, and 31d at most", """{"type":"string"}""");

    public static Task AnswerAsync(V1Endpoints endpoints, HttpContext context)
    {
        var since = context.Request.Query.TryGetValue(Since.Name, out var given) ? given.ToString() : "2h";
        if (!DurationText.TryParse(since, out var period))
        {
            var detail = $"since '{PlainText.OneLine(since)}' is no duration of at most 31d: use one like 2h";
            return context.ProblemAsync(400, "bad-query", detail);
        }

        return context.JsonAsync(endpoints.Options.Report(period), ViewJson.Default.NodeReport);
    }
}
