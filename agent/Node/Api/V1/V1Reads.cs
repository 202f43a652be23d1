using System.Collections.Immutable;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>The operations under <c>/v1</c> that this node answers from what it knows.</summary>
internal static class V1Reads
{
    private static readonly V1Parameter After = new(
        "after",
        "Only events with a greater id; for streams, the header Last-Event-ID does the same",
        """{"type":"integer","minimum":0}""");

    private static readonly Dictionary<int, string> NotFounded =
        new() { [503] = "not-founded: this node is not in a cluster yet" };

    private static readonly Dictionary<int, string> NoStream =
        new() { [503] = "too-many-streams: this node cannot serve more streams now" };

    public static readonly ImmutableArray<V1Operation> All =
    [
        Query(
            "getCluster", "/v1/cluster",
            "Everything that this node knows about the cluster",
            answer: nameof(ClusterView),
            command: "status",
            read: Json(api => CheckedView.Of(api.Port), ViewJson.Default.ClusterView)),
        Query(
            "listMembers", "/v1/members",
            "The members",
            answer: nameof(MemberView) + "[]",
            command: "census",
            read: Json(api => api.Port.View.Members, ViewJson.Default.ImmutableArrayMemberView)),
        Query(
            "getMember", "/v1/members/{member}",
            "One member",
            answer: nameof(MemberView),
            command: "role",
            read: MemberAsync) with { Problems = V1Operation.NoMember },
        Query(
            "listServices", "/v1/services",
            "The service groups of the ring, as reported by gossip",
            answer: nameof(GroupView) + "[]",
            command: "services",
            read: Json(api => api.Port.View.Groups, ViewJson.Default.ImmutableArrayGroupView)),
        Query(
            "getHistory", "/v1/history",
            "The epochs, oldest first: leader, time, and reason for the change",
            answer: nameof(EpochView) + "[]",
            command: "history",
            read: Json(api => api.Port.View.History, ViewJson.Default.ImmutableArrayEpochView)),
        Query(
            "getExplanation", "/v1/explain",
            "Who leads and why, and what would happen if the leader failed now",
            answer: nameof(Explanation),
            command: "explain",
            read: ExplainEndpoint.AnswerAsync) with { AlsoAs = ["text/plain"], Problems = NotFounded },
        Query(
            "getAudit", "/v1/audit",
            "The requests of operators, oldest first: who, when, from where, and the result",
            answer: nameof(AuditView) + "[]",
            command: "history",
            read: Json(api => api.Port.View.Audit, ViewJson.Default.ImmutableArrayAuditView)),
        Query(
            "getConfig", "/v1/config",
            "The settings of mysqld for all nodes, and how far each node has applied them",
            answer: nameof(ConfigurationView),
            command: "config",
            read: Json(
                api => api.Port.View.Configuration ?? new ConfigurationView(),
                ViewJson.Default.ConfigurationView)),
        Query(
            "getRollingRestart", "/v1/restart",
            "The rolling restart in progress, or the last one: its steps and its result",
            answer: nameof(RollingView),
            command: "restart-mysqld --rolling",
            read: Json(
                api => api.Port.View.Rolling ?? new RollingView(),
                ViewJson.Default.RollingView)),
        Query(
            "getTrends", "/v1/trends",
            "Load and space in the last hour, day or week, as seen by this node",
            answer: nameof(Trend) + "[]",
            command: null,
            read: TrendsEndpoint.AnswerAsync) with { Query = [TrendsEndpoint.Range] },
        Query(
            "getConnect", "/v1/connect",
            "The name of the application's account, the CA certificate that verifies the servers, and a string for each driver",
            answer: nameof(ConnectView),
            command: null,
            read: Json(api => api.Options.Connect().WithDrivers(api.Port.View, DateTimeOffset.UtcNow), ViewJson.Default.ConnectView)),
        Query(
            "getEvents", "/v1/events",
            "Events, as this node learned of them: the stored ones, or a continuous stream",
            answer: nameof(ClusterEvent) + "[]",
            command: null,
            read: (api, context) => api.Events.AnswerAsync(context))
            with { Query = [After], AlsoAs = [EventsEndpoint.Stream], Problems = NoStream },
        Query(
            "getReport", "/v1/report",
            "This node's settings and logs, without secrets and values of rows",
            answer: nameof(NodeReport),
            command: "report",
            read: ReportEndpoint.AnswerAsync) with { Query = [ReportEndpoint.Since], Need = Need.Admin },
        Query(
            "getOpenApi", "/v1/openapi.json",
            "The OpenAPI description of this API",
            answer: null,
            command: null,
            read: (_, context) =>
                context.BytesAsync(OpenApiDocument.Bytes, "application/json; charset=utf-8"))
            with { Need = Need.Nothing },
    ];

    private static Func<V1Endpoints, HttpContext, Task> Json<T>(
        Func<V1Endpoints, T> value, JsonTypeInfo<T> type) =>
        (api, context) => context.JsonAsync(value(api), type);

    private static Task MemberAsync(V1Endpoints api, HttpContext context) =>
        api.MemberAsync(context, member => context.JsonAsync(member, ViewJson.Default.MemberView));

    private static V1Operation Query(
        string id,
        string path,
        string summary,
        string? answer,
        string? command,
        Func<V1Endpoints, HttpContext, Task> read) => new()
        {
            Id = id,
            Method = HttpMethods.Get,
            Path = path,
            Summary = summary,
            Answer = answer,
            Command = command,
            Read = read,
        };
}
