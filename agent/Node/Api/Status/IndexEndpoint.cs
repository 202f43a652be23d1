using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MySqlHa.Api;

/// <summary><c>/</c>: redirects browsers to the census, and returns the list of resources to programs.</summary>
internal static class IndexEndpoint
{
    public static readonly IndexDocument Document = new("mysqlha", new Dictionary<string, string>
    {
        ["/census"] = "members, leader, election and epoch in Habitat's terms; a page for browsers",
        ["/services"] = "the service of this node",
        ["/services/mysql/{group}"] = "the service of one service group",
        ["/services/mysql/{group}/health"] =
            "health with Habitat's status codes: 200, 503 critical, 500 unknown",
        ["/health"] = "200 while this node is a healthy leader or follower, else 503",
        ["/leader"] =
            "200 on the leader while it is writable (or read-only for a link) and has a "
            + "lease, else 503",
        ["/follower"] = "200 on a healthy follower, else 503; ?lag=5s limits its lag",
        ["/primary"] =
            "same as /leader, for load balancers; also /master, /read-write, and OPTIONS /",
        ["/replica"] = "same as /follower, for load balancers",
        ["/read-only"] =
            "200 on the leader and on healthy followers, else 503; ?lag=5s limits a follower's lag",
        ["/readiness"] = "same as /read-only, but a follower also has to receive from the leader",
        ["/sessions"] = "200 if this node's session proxy should get new clients, else 503",
        ["/liveness"] = "200 while the agent itself works, whatever mysqld does, else 503",
        ["/raft/status"] = "term, role, log positions",
        ["/history"] = "the epochs: leader, time, and reason for the change",
        ["/explain"] =
            "who leads and why, who would lead next, and what prevents a failover; "
            + "as text with Accept: text/plain",
        ["/metrics"] = "for Prometheus",
        ["/view"] = "everything, for the command line",
        ["/operator"] = "POST: requests of the command line; programs use /v1",
        ["/proxy"] = "the WebSocket of session proxies, with a token of role proxy",
        ["/v1/openapi.json"] = "OpenAPI description of everything under /v1",
        ["/v1/cluster"] =
            "same as /view; also /v1/members, /v1/members/{member}, /v1/history, /v1/explain",
        ["/v1/audit"] = "requests of operators: who, when, from where, and the result",
        ["/v1/events"] = "events; as a stream with Accept: text/event-stream",
        ["/v1/switchover"] =
            "POST, DELETE, with an admin's token; also /v1/failover, /v1/step-down, /v1/pause, "
            + "/v1/voters, /v1/drill",
    });

    public static void Map(IEndpointRouteBuilder routes) => _ = routes
        .MapMethods("/", Answers.Reading, AnswerAsync)
        .WithMetadata(new NeedOf(Need.Nothing, IsOfCensus: true));

    private static Task AnswerAsync(HttpContext context)
    {
        context.Response.Headers.Vary = "Accept";
        if (!Browser.AcceptsHtml(context.Request))
        {
            return context.JsonAsync(Document, ApiJson.Default.IndexDocument);
        }

        context.Response.Redirect("/census");
        return Task.CompletedTask;
    }
}

internal sealed record IndexDocument(string Product, IReadOnlyDictionary<string, string> Resources);

/// <summary>Recognises browsers: they accept <c>text/html</c>, whereas programs and curl do not ask for it.</summary>
internal static class Browser
{
    public static bool AcceptsHtml(HttpRequest request) => request.Accepts("text/html");
}
