using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MySqlHa.Api;

/// <summary><c>/metrics</c> for Prometheus.</summary>
internal static class MetricsEndpoint
{
    private const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    public static void Map(IEndpointRouteBuilder routes, IClusterPort port) =>
        _ = routes.MapMethods("/metrics", Answers.Reading, context => AnswerAsync(context, port));

    private static Task AnswerAsync(HttpContext context, IClusterPort port)
    {
        var leaseLeft = port.LeaseLeft;
        var text = Metrics.Of(CheckedView.Of(port), leaseLeft, port.Lease);
        return context.BytesAsync(Encoding.UTF8.GetBytes(text), ContentType);
    }
}
