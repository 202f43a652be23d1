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
            return context.ProblemAsync(503, "not-founded", NotYet(v1.Port.View));
        }

        var asksForText = Browser.AcceptsHtml(context.Request) || context.Request.Accepts("text/plain");
        if (!asksForText)
        {
            return context.JsonAsync(explained, ViewJson.Default.Explanation);
        }

        var text = context.Fit(ExplanationText.Of(explained));
        return context.BytesAsync(Encoding.UTF8.GetBytes(text), "text/plain; charset=utf-8");
    }

    private static string NotYet(ClusterView view)
    {
        var why = view.Reasons is [var first, ..] ? $": {PlainText.OneLine(first.Text)}" : "";
        return $"This node is not in a cluster yet{why}.";
    }
}
