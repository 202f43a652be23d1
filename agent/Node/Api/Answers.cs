using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>Writes the API's responses: JSON that is never cached, and errors as RFC 9457 problems.</summary>
internal static class Answers
{
    public static readonly string[] Reading = [HttpMethods.Get, HttpMethods.Head];

    /// <summary>Load balancers use any of these methods, and look only at the status code.</summary>
    public static readonly string[] Checking = [HttpMethods.Get, HttpMethods.Head, HttpMethods.Options];

    /// <summary>For callers without a token: the same documents, without quoted text (<see cref="Quoted"/>).</summary>
    private static readonly ViewJson ViewForAll = new(ForAll(ViewJson.Default.Options));

    private static readonly ApiJson ApiForAll = new(ForAll(ApiJson.Default.Options));

    public static Task JsonAsync<T>(
        this HttpContext context, T value, JsonTypeInfo<T> type, int status = 200)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(value, context.Fit(type));
        return context.BytesAsync(body, "application/json; charset=utf-8", status);
    }

    /// <summary>Marks the request as authenticated, so that the response may contain quoted text.</summary>
    public static void ShowQuotations(this HttpContext context) => context.Items[typeof(Quoted)] = true;

    public static void HideDetailsWithoutToken(this HttpContext context) =>
        context.Items[typeof(PublicView)] = true;

    /// <summary>The part of the view that this caller may see in the census and in health checks.</summary>
    public static ClusterView Fit(this HttpContext context, ClusterView view) =>
        context.HidesDetails() ? PublicView.Of(view) : view;

    public static ImmutableArray<Reason> Fit(this HttpContext context, ImmutableArray<Reason> reasons) =>
        context.HidesDetails() ? PublicView.Of(reasons) : reasons;

    public static string Fit(this HttpContext context, string text) =>
        context.IsAuthenticated() ? text : Quoted.Without(text);

    public static JsonTypeInfo<T> Fit<T>(this HttpContext context, JsonTypeInfo<T> type)
    {
        if (context.IsAuthenticated())
        {
            return type;
        }

        JsonSerializerContext forAll = type.OriginatingResolver is ApiJson ? ApiForAll : ViewForAll;
        return (JsonTypeInfo<T>)forAll.GetTypeInfo(typeof(T))!;
    }

    public static Task ProblemAsync(this HttpContext context, int status, string code, string detail)
    {
        var problem = new ProblemDocument("about:blank", Title(status), status, detail, code);
        return context.ProblemAsync(problem, ApiJson.Default.ProblemDocument);
    }

    /// <summary>Whether the header Accept names exactly this type; a wildcard does not count.</summary>
    public static bool Accepts(this HttpRequest request, string mediaType)
    {
        var accepted = request.GetTypedHeaders().Accept;
        return accepted.Any(a => a.MediaType.Equals(mediaType, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>
    /// Writes the outcome of a request: 200 if done; a problem if refused (409) or unknown (504), which also has the members of the answer.
    /// </summary>
    public static Task OutcomeAsync(this HttpContext context, OperatorAnswer answer)
    {
        if (answer.Outcome == OperatorOutcome.Done)
        {
            return context.JsonAsync(answer, ViewJson.Default.OperatorAnswer);
        }

        var reason = answer.Reason;
        var status = answer.Outcome == OperatorOutcome.Refused ? 409 : 504;
        var problem = new OutcomeProblem(
            "about:blank", Title(status), status, reason.Text, reason.Code, answer.Outcome, reason)
        {
            Findings = answer.Findings,
            Job = answer.Job,
            Promotion = answer.Promotion,
        };
        return context.ProblemAsync(problem, ApiJson.Default.OutcomeProblem);
    }

    public static async Task BytesAsync(
        this HttpContext context, byte[] body, string contentType, int status = 200)
    {
        var response = context.Response;
        response.StatusCode = status;
        response.ContentType = contentType;
        response.ContentLength = body.Length;
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
        if (HttpMethods.IsOptions(context.Request.Method))
        {
            response.Headers.Allow = string.Join(", ", Checking);
        }

        if (!HttpMethods.IsHead(context.Request.Method))
        {
            await response.Body.WriteAsync(body, context.RequestAborted);
        }
    }

    /// <summary>Adds a body to the errors of routing (unknown path or method), and turns exceptions into responses.</summary>
    public static async Task CompleteAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            await next(context);
        }
        catch (BadHttpRequestException e) when (!context.Response.HasStarted)
        {
            await context.ProblemAsync(e.StatusCode, "bad-request", e.Message);
            return;
        }

        var response = context.Response;
        if (response.HasStarted)
        {
            return;
        }

        var request = context.Request;
        if (response is { StatusCode: StatusCodes.Status404NotFound, ContentType: null })
        {
            var detail = $"{request.Path} does not exist; GET / lists all resources.";
            await context.ProblemAsync(404, "no-such-resource", detail);
        }
        else if (response.StatusCode == StatusCodes.Status405MethodNotAllowed)
        {
            var allowed = response.Headers.Allow;
            var detail = $"{request.Path} does not support {request.Method}; use {allowed}.";
            await context.ProblemAsync(405, "no-such-method", detail);
        }
    }

    private static Task ProblemAsync<T>(this HttpContext context, T problem, JsonTypeInfo<T> type)
        where T : ProblemDocument
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(problem, context.Fit(type));
        return context.BytesAsync(body, "application/problem+json", problem.Status);
    }

    private static bool HidesDetails(this HttpContext context) =>
        context.Items.ContainsKey(typeof(PublicView)) && !context.IsAuthenticated();

    private static bool IsAuthenticated(this HttpContext context) =>
        context.Items.ContainsKey(typeof(Quoted));

    private static JsonSerializerOptions ForAll(JsonSerializerOptions options) =>
        new(options) { Converters = { new Quoted.LeftOut() } };

    private static string Title(int status) => status switch
    {
        400 => "Bad request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not found",
        405 => "Method not allowed",
        413 => "Too large",
        415 => "Unsupported media type",
        503 => "Not available",
        504 => "Outcome unknown",
        _ => "Refused",
    };
}

/// <summary>A problem as in RFC 9457, with a code of ours that never changes.</summary>
internal record ProblemDocument(string Type, string Title, int Status, string Detail, string Code);

/// <summary>
/// The problem for a request that was refused, or whose outcome is unknown. <paramref name="Outcome"/> and <paramref name="Reason"/> are
/// the members of <see cref="OperatorAnswer"/>, so that clients can read both documents in the same way.
/// </summary>
internal sealed record OutcomeProblem(
    string Type,
    string Title,
    int Status,
    string Detail,
    string Code,
    [property: JsonConverter(typeof(CamelCaseEnum<OperatorOutcome>))] OperatorOutcome Outcome,
    Reason Reason)
    : ProblemDocument(Type, Title, Status, Detail, Code)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LinkFindings? Findings { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobProgress? Job { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PromotionView? Promotion { get; init; }
}
