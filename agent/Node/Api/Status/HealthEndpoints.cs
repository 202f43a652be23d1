using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// Health checks for load balancers: the status code is 200 or 503, and the body has the reasons. They exist under our own names and under
/// Patroni's. GET, HEAD and OPTIONS get the same answer. Unknown parameters or values get a 400, so that a typo cannot remove a limit.
/// </summary>
internal static class HealthEndpoints
{
    /// <summary>Different names for the same check.</summary>
    private static readonly string[] Leader = ["/leader", "/primary", "/master", "/read-write"];

    private static readonly string[] Follower = ["/follower", "/replica"];

    public static void Map(IEndpointRouteBuilder routes, IClusterPort port)
    {
        Map(routes, port, ["/health"], HealthChecks.HealthCheckFailures);
        Map(routes, port, Leader, HealthChecks.LeaderCheckFailures);
        Map(routes, port, ["/sessions"], (view, _) => HealthChecks.SessionFailures(view));
        // SinceStep is read after the view, because reading the view makes a working loop take a step.
        Map(routes, port, ["/liveness"], (view, _) => HealthChecks.LivenessFailures(view, port.SinceStep, port.Lease));
        MapWithLag(routes, port, Follower, (view, _, lag) => HealthChecks.FollowerCheckFailures(view, lag));
        MapWithLag(routes, port, ["/read-only"], HealthChecks.ReaderCheckFailures);
        MapWithLag(routes, port, ["/readiness"], HealthChecks.ReadinessFailures);
        // Patroni's own example uses OPTIONS without a path. GET / returns the list of resources.
        _ = routes.MapMethods("/", [HttpMethods.Options], context => Answer(context, port, HealthChecks.LeaderCheckFailures))
            .WithMetadata(new NeedOf(Need.Check));
    }

    private static void Map(IEndpointRouteBuilder routes, IClusterPort port, string[] paths, HealthCheck check)
    {
        foreach (var path in paths)
        {
            _ = routes.MapMethods(path, Answers.Checking, context => UnknownKey(context) is { } key
                ? context.ProblemAsync(400, "bad-query", $"{path} has no parameter '{key}'; it takes no parameters")
                : Answer(context, port, check)).WithMetadata(new NeedOf(Need.Check));
        }
    }

    private static void MapWithLag(IEndpointRouteBuilder routes, IClusterPort port, string[] paths, LagCheck check)
    {
        foreach (var path in paths)
        {
            _ = routes.MapMethods(path, Answers.Checking, context =>
            {
                if (UnknownKey(context, "lag") is { } key)
                {
                    return context.ProblemAsync(400, "bad-query", $"{path} has no parameter '{key}'; allowed: lag, a time like 5s");
                }

                var given = context.Request.Query["lag"];
                TimeSpan? limit = null;
                if (given.Count > 0)
                {
                    if (given.Count > 1 || !TryLag(given[0]!, out var read))
                    {
                        var shown = PlainText.OneLine(given.ToString());
                        return context.ProblemAsync(400, "bad-lag", $"lag: '{shown}' is not allowed; {AllowedLag}");
                    }

                    limit = read;
                }

                return Answer(context, port, (view, leaseLeft) => check(view, leaseLeft, limit));
            }).WithMetadata(new NeedOf(Need.Check));
        }
    }

    private const string AllowedLag =
        "pass a time, not a size: seconds or a number with a unit, at most a day, once: 5, 0.5, 5s, 500ms, 2m";

    private static string? UnknownKey(HttpContext context, params string[] known) => context.Request.Query.Keys
        .Where(key => !known.Contains(key, StringComparer.OrdinalIgnoreCase)).Select(PlainText.OneLine).FirstOrDefault();

    private static bool TryLag(string text, out TimeSpan lag)
    {
        if (DurationText.TryParse(text, out lag))
        {
            return lag <= TimeSpan.FromDays(1);
        }

        // At most a day here too: Patroni's lag=1048576 is a number of bytes, and taken as seconds it would allow any lag.
        var good = double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
            && seconds <= TimeSpan.FromDays(1).TotalSeconds;
        lag = good ? TimeSpan.FromSeconds(seconds) : default;
        return good;
    }

    private static Task Answer(HttpContext context, IClusterPort port, HealthCheck check)
    {
        // The lease is read before the view. In the other order, an old view could be combined with a new lease.
        var leaseLeft = port.LeaseLeft;
        var view = port.View;
        var reasons = check(view, leaseLeft);
        var document = DutyDocument.Of(context.Fit(view), context.Fit(reasons));
        return context.JsonAsync(document, ApiJson.Default.DutyDocument, reasons.IsEmpty ? 200 : 503);
    }

    /// <summary>Returns why the check fails; empty: it succeeds, with status 200.</summary>
    private delegate ImmutableArray<Reason> HealthCheck(ClusterView view, TimeSpan leaseLeft);

    /// <param name="maxLag">Null: no limit.</param>
    private delegate ImmutableArray<Reason> LagCheck(ClusterView view, TimeSpan leaseLeft, TimeSpan? maxLag);
}

/// <summary>The body of a health check.</summary>
internal sealed record DutyDocument(
    string Status,
    string ServiceGroup,
    string MemberId,
    string Role,
    string Health,
    long Epoch,
    double? LagSeconds,
    LeaderDocument? Leader,
    ImmutableArray<ReasonDocument> Reasons)
{
    /// <summary>Null: this node's machine needs no reboot. The cloud stack reads it here, because it has no token in a preview.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? NeedsRebootSince { get; init; }

    public static DutyDocument Of(ClusterView view, ImmutableArray<Reason> reasons)
    {
        var me = view.Member(view.Self);
        return new DutyDocument(
            reasons.IsEmpty ? "ok" : "unavailable",
            view.ServiceGroup.ToString(),
            view.Self.Hex,
            WireNames.Of(me?.Role ?? MemberRole.None),
            WireNames.Of(me?.Health ?? MemberHealth.Unknown),
            view.Epoch,
            me?.LagSeconds,
            LeaderDocument.Of(view),
            ReasonDocument.Of(reasons))
        {
            NeedsRebootSince = me?.NeedsReboot?.Since,
        };
    }
}

/// <summary>The leader, and the address of its mysqld.</summary>
internal sealed record LeaderDocument(string MemberId, int Number, string Name, string Ip, int MysqlPort, int HttpGatewayPort)
{
    /// <summary>Null: there is no leader, or this node does not know its address yet.</summary>
    public static LeaderDocument? Of(ClusterView view) =>
        view is { EpochOpen: true, Leader: { } id } && view.Member(id) is { } m
            ? new LeaderDocument(id.Hex, m.Number, m.Name, m.Address.Host, m.Address.MysqlPort, m.Address.HttpPort)
            : null;
}

/// <summary>A reason: a code that never changes, and a sentence.</summary>
internal sealed record ReasonDocument(string Code, string Text)
{
    public static ImmutableArray<ReasonDocument> Of(ImmutableArray<Reason> reasons) =>
        [.. reasons.Distinct().Select(r => new ReasonDocument(r.Code, r.Text))];
}
