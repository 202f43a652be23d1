using System.Collections.Immutable;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary><c>/services</c> as in Habitat: the one service that this node runs, and its health.</summary>
internal static class ServicesEndpoints
{
    public static void Map(IEndpointRouteBuilder routes, IClusterPort port)
    {
        const string OfGroup = "/services/{service}/{group}";
        _ = routes.MapMethods("/services", Answers.Reading, context => ListAsync(context, port.View));
        _ = routes.MapMethods(OfGroup, Answers.Reading, InOwnGroup(port, ServiceAsync));
        _ = routes.MapMethods($"{OfGroup}/health", Answers.Checking, InOwnGroup(port, HealthAsync))
            .WithMetadata(new NeedOf(Need.Check));
    }

    private static Task ListAsync(HttpContext context, ClusterView view) =>
        context.JsonAsync([ServiceDocument.Of(view)], ApiJson.Default.ServiceDocumentArray);

    private static Task ServiceAsync(HttpContext context, ClusterView view) =>
        context.JsonAsync(ServiceDocument.Of(view), ApiJson.Default.ServiceDocument);

    private static Task HealthAsync(HttpContext context, ClusterView view)
    {
        var health = ServiceHealthDocument.Of(context.Fit(view));
        return context.JsonAsync(health, ApiJson.Default.ServiceHealthDocument, StatusOf(view));
    }

    /// <summary>Answers only if the path names this node's service group.</summary>
    private static RequestDelegate InOwnGroup(
        IClusterPort port, Func<HttpContext, ClusterView, Task> answer) => context =>
    {
        var view = port.View;
        var path = context.Request.RouteValues;
        var asked = $"{path["service"]}.{path["group"]}";
        if (asked == view.ServiceGroup.ToString())
        {
            return answer(context, view);
        }

        if (view.Groups.FirstOrDefault(g => g.Group.ToString() == asked) is { } other)
        {
            return context.ProblemAsync(404, "other-group", WhereOf(view, other));
        }

        var detail = PlainText.OneLine($"This node runs {view.ServiceGroup}, not {asked}.");
        return context.ProblemAsync(404, "no-such-service", detail);
    };

    private static string WhereOf(ClusterView view, GroupView other)
    {
        var member = other.Members.FirstOrDefault(m => m.Id == other.Leader)
            ?? other.Members.FirstOrDefault(m => m.Liveness == MemberLiveness.Alive);
        var inRing = $"This node runs {view.ServiceGroup}; {other.Group} is in this ring";
        return member is null
            ? $"{inRing}, but has no live member."
            : $"{inRing}: ask {member.Name} at {member.Address.Host}:{member.Address.HttpPort}.";
    }

    /// <summary>The same status codes as in Habitat.</summary>
    private static int StatusOf(ClusterView view) => view.Member(view.Self)?.Health switch
    {
        MemberHealth.Ok or MemberHealth.Warning => 200,
        MemberHealth.Critical => 503,
        _ => 500,
    };
}

/// <summary>The service of this node.</summary>
internal sealed record ServiceDocument
{
    public required string ServiceGroup { get; init; }
    public required CensusPackage Pkg { get; init; }
    public required string Topology { get; init; }
    public required string HealthCheck { get; init; }
    public required string LastElectionStatus { get; init; }
    public required ServiceProcess Process { get; init; }
    public required CensusSystem Sys { get; init; }
    public required CensusExports Cfg { get; init; }

    public static ServiceDocument Of(ClusterView view)
    {
        var me = view.Member(view.Self) ?? Placeholder(view.Self);
        var member = Census.MemberOf(view, me);
        int? pid = me.MysqldPid == 0 ? null : me.MysqldPid;
        var state = me.Mysqld == MysqldState.Running ? "up" : "down";
        return new ServiceDocument
        {
            ServiceGroup = view.ServiceGroup.ToString(),
            Pkg = member.Pkg,
            Topology = view.Standalone ? "standalone" : "leader",
            HealthCheck = WireNames.Of(me.Health),
            LastElectionStatus = WireNames.OfHabitat(view.Election),
            Process = new ServiceProcess(pid, state),
            Sys = member.Sys,
            Cfg = member.Cfg,
        };
    }

    /// <summary>This node, before it is a member of a cluster.</summary>
    private static MemberView Placeholder(NodeId self) => new()
    {
        Number = 0,
        Id = self,
        Name = "",
        Address = new NodeAddress(""),
        Liveness = MemberLiveness.Alive,
        Voter = false,
    };
}

internal sealed record ServiceProcess(int? Pid, string State);

/// <summary>Habitat's answer to a health check: a word in capitals, and the output of the check.</summary>
internal sealed record ServiceHealthDocument(
    string Status, string Stdout, string Stderr, ImmutableArray<ReasonDocument> Reasons)
{
    public static ServiceHealthDocument Of(ClusterView view)
    {
        var me = view.Member(view.Self);
        var problems = me?.Problems ?? [];
        return new ServiceHealthDocument(
            (me?.Health ?? MemberHealth.Unknown).ToString().ToUpperInvariant(),
            string.Concat(problems.Select(p => p.Text + "\n")),
            "",
            ReasonDocument.Of(problems));
    }
}
