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
    private const string AllowedLag = "pass a time, not a size: seconds or a number with a unit, "
        + "at most a day, once: 5, 0.5, 5s, 500ms, 2m";

    private static readonly TimeSpan LongestLag = TimeSpan.FromDays(1);

    /// <summary>Different names for the same check.</summary>
    private static readonly string[] Leader = ["/leader", "/primary", "/master", "/read-write"];

    private static readonly string[] Follower = ["/follower", "/replica"];

    public static void Map(IEndpointRouteBuilder routes, IClusterPort port)
    {
        Check(["/health"], HealthChecks.HealthCheckFailures);
        Check(Leader, HealthChecks.LeaderCheckFailures);
        Check(["/sessions"], (view, _) => HealthChecks.SessionFailures(view));
        // SinceStep is read after the view, because reading the view makes a working loop take a step.
        Check(["/liveness"], (view, _) => HealthChecks.LivenessFailures(view, port.SinceStep, port.Lease));
        CheckWithLag(Follower, (view, _, lag) => HealthChecks.FollowerCheckFailures(view, lag));
        CheckWithLag(["/read-only"], HealthChecks.ReaderCheckFailures);
        CheckWithLag(["/readiness"], HealthChecks.ReadinessFailures);
        // Patroni's own example uses OPTIONS without a path. GET / returns the list of resources.
        Route("/", [HttpMethods.Options], context => Answer(context, port, HealthChecks.LeaderCheckFailures));

        void Check(string[] paths, HealthCheck check)
        {
            foreach (var path in paths)
            {
                Route(path, Answers.Checking, context => AnswerPlain(context, path, port, check));
            }
        }

        void CheckWithLag(string[] paths, LagCheck check)
        {
            foreach (var path in paths)
            {
                Route(path, Answers.Checking, context => AnswerWithLag(context, path, port, check));
            }
        }

        void Route(string path, string[] methods, RequestDelegate answer) =>
            _ = routes.MapMethods(path, methods, answer).WithMetadata(new NeedOf(Need.Check));
    }

    private static Task AnswerPlain(HttpContext context, string path, IClusterPort port, HealthCheck check)
    {
        if (UnknownKey(context) is { } key)
        {
            var detail = $"{path} has no parameter '{key}'; it takes no parameters";
            return context.ProblemAsync(400, "bad-query", detail);
        }

        return Answer(context, port, check);
    }

    private static Task AnswerWithLag(HttpContext context, string path, IClusterPort port, LagCheck check)
    {
        if (UnknownKey(context, "lag") is { } key)
        {
            var detail = $"{path} has no parameter '{key}'; allowed: lag, a time like 5s";
            return context.ProblemAsync(400, "bad-query", detail);
        }

        var given = context.Request.Query["lag"];
        var limit = given.Count == 1 ? LagIn(given[0]!) : null;
        if (given.Count > 0 && limit is null)
        {
            var shown = PlainText.OneLine(given.ToString());
            var detail = $"lag: '{shown}' is not allowed; {AllowedLag}";
            return context.ProblemAsync(400, "bad-lag", detail);
        }

        return Answer(
            context,
            port,
            (view, leaseLeft) => check(view, leaseLeft, limit).AddRange(StandbyLag.Failures(view, limit, DateTimeOffset.UtcNow)));
    }

    private static string? UnknownKey(HttpContext context, params string[] known) =>
        context.Request.Query.Keys
            .Where(key => !known.Contains(key, StringComparer.OrdinalIgnoreCase))
            .Select(PlainText.OneLine)
            .FirstOrDefault();

    /// <summary>Null: it is no time, or too long.</summary>
    private static TimeSpan? LagIn(string text)
    {
        if (DurationText.TryParse(text, out var lag))
        {
            return lag <= LongestLag ? lag : null;
        }

        // At most a day here too: Patroni's lag=1048576 is a number of bytes, and taken as seconds it would allow any lag.
        var isNumber = double.TryParse(
            text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds);
        return isNumber && seconds <= LongestLag.TotalSeconds ? TimeSpan.FromSeconds(seconds) : null;
    }

    private static Task Answer(HttpContext context, IClusterPort port, HealthCheck check)
    {
        // The lease is read before the view. In the other order, an old view could be combined with a new lease.
        var leaseLeft = port.LeaseLeft;
        var view = port.View;
        var reasons = check(view, leaseLeft);
        var document = DutyDocument.Of(context.Fit(view), context.Fit(reasons));
        var status = reasons.IsEmpty ? 200 : 503;
        return context.JsonAsync(document, ApiJson.Default.DutyDocument, status);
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
internal sealed record LeaderDocument(
    string MemberId, int Number, string Name, string Ip, int MysqlPort, int HttpGatewayPort)
{
    /// <summary>Null: there is no leader, or this node does not know its address yet.</summary>
    public static LeaderDocument? Of(ClusterView view)
    {
        if (view is not { EpochOpen: true, Leader: { } id } || view.Member(id) is not { } leader)
        {
            return null;
        }

        var address = leader.Address;
        return new LeaderDocument(
            id.Hex, leader.Number, leader.Name, address.Host, address.MysqlPort, address.HttpPort);
    }
}

/// <summary>A reason: a code that never changes, and a sentence.</summary>
internal sealed record ReasonDocument(string Code, string Text)
{
    public static ImmutableArray<ReasonDocument> Of(ImmutableArray<Reason> reasons) =>
        [.. reasons.Distinct().Select(r => new ReasonDocument(r.Code, r.Text))];
}
