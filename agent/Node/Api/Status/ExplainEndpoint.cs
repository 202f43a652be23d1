using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// <c>/explain</c>: who leads and why, and what would happen if the leader failed now. JSON, or text if the client accepts that.
/// </summary>
internal static class ExplainEndpoint
{
    public static void Map(IEndpointRouteBuilder routes, V1Endpoints v1) =>
        _ = routes.MapMethods("/explain", Answers.Reading, context => AnswerAsync(v1, context));

    public static Task AnswerAsync(V1Endpoints v1, HttpContext context)
    {
        context.Response.Headers.Vary = "Accept";
        if (v1.Port.View.Explanation is not { } explained)
        {
            return context.ProblemAsync(StatusCodes.Status503ServiceUnavailable, "not-founded", NotYet(v1.Port.View));
        }

        return AsksForText(context.Request)
            ? context.BytesAsync(Encoding.UTF8.GetBytes(context.Fit(ExplanationText.Of(explained))), "text/plain; charset=utf-8")
            : context.JsonAsync(explained, ViewJson.Default.Explanation);
    }

    private static string NotYet(ClusterView view) =>
        $"This node is not in a cluster yet{string.Concat(view.Reasons.Take(1).Select(r => ": " + PlainText.OneLine(r.Text)))}.";

    private static bool AsksForText(HttpRequest request) => Browser.AcceptsHtml(request)
        || request.GetTypedHeaders().Accept.Any(a => a.MediaType.Equals("text/plain", StringComparison.OrdinalIgnoreCase));
}
