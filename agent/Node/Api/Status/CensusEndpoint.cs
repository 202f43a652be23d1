using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MySqlHa.Api;

/// <summary><c>/census</c>: JSON for programs; for browsers, a page that shows the same and updates itself.</summary>
internal static class CensusEndpoint
{
    public static void Map(IEndpointRouteBuilder routes, IClusterPort port, Access access) =>
        _ = routes.MapMethods("/census", Answers.Reading, context => AnswerAsync(context, port, access))
            .WithMetadata(new NeedOf(Need.CheckedByHandler, IsOfCensus: true));

    private static async Task AnswerAsync(HttpContext context, IClusterPort port, Access access)
    {
        context.Response.Headers.Vary = "Accept";
        if (!Browser.AcceptsHtml(context.Request))
        {
            var caller = await access.CallerAsync(context, changes: false);
            if (caller is not null)
            {
                var census = Census.Of(port.View, context.Fit);
                await context.JsonAsync(census, ApiJson.Default.CensusDocument);
            }

            return;
        }

        // The page itself contains nothing about the cluster, so it needs no token.
        context.Response.Headers.ContentSecurityPolicy = CensusPage.ContentSecurityPolicy;
        context.Response.Headers["Referrer-Policy"] = "no-referrer";
        await context.BytesAsync(CensusPage.Html, "text/html; charset=utf-8");
    }
}
