using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Page;

namespace MySqlHa.Tests.Units.Api.Page;

/// <summary>A request that the page sent to <c>/v1</c>.</summary>
internal sealed record PageRequest(string Method, string Path, string Body, string Token);

/// <summary>How the proxy delivers events.</summary>
internal enum EventDelivery
{
    Stream,

    /// <summary>The node has no room for another stream, so the page has to poll.</summary>
    List,
}

/// <summary>
/// A proxy in front of a real API with a given view. Forwards everything except <c>/v1</c>, which the test answers. Can also drop requests.
/// </summary>
internal sealed class PageProxy : IAsyncDisposable
{
    public const string Host = Chromium.Host;

    /// <summary>The operator token that the proxy accepts.</summary>
    public const string Token = "a-token-of-the-test";

    private readonly WebApplication _app;

    private PageProxy(WebApplication app, RunningApi api) => (_app, Api) = (app, api);

    public RunningApi Api { get; }

    public Uri Address => new($"http://{Host}:{new Uri(_app.Urls.First()).Port}");

    public EventDelivery Events { get; set; }

    /// <summary>The response of <c>/v1/trends</c> for each range.</summary>
    public Dictionary<string, ImmutableArray<Trend>> Trends { get; } = [];

    /// <summary>If true, connections are accepted and then aborted without a response.</summary>
    public bool Silent { get; set; }

    public List<PageRequest> Requests { get; } = [];

    /// <summary>The requests that had the token and were not dry runs.</summary>
    public IReadOnlyList<PageRequest> Done
    {
        get
        {
            lock (Requests)
            {
                return [.. Requests.Where(
                    a => a.Token == $"Bearer {Token}" && !a.Body.Contains("\"dryRun\":true", StringComparison.Ordinal))];
            }
        }
    }

    /// <summary>Returns the status and body for an authorised request or a dry run.</summary>
    public Func<PageRequest, (int Status, string Body)> Answer { get; set; } = asked =>
        (200, asked.Body.Contains("\"dryRun\":true", StringComparison.Ordinal)
            ? Reply("done", "can-switch-over", "nothing is in the way: db2 would lead epoch 8. Nothing was changed")
            : Reply("done", "switched", "db2 (127.0.61.2) leads epoch 8"));

    /// <summary>Responses wait until this task completes.</summary>
    public Task Delay { get; set; } = Task.CompletedTask;

    public static string Reply(string outcome, string code, string text) =>
        $$$"""{"outcome":"{{{outcome}}}","reason":{"code":"{{{code}}}","text":"{{{text}}}"}}""";

    public static async Task<PageProxy> StartAsync(ClusterView view)
    {
        var api = await RunningApi.StartAsync(view);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        _ = builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Parse(Host), 0));
        _ = builder.Services.AddRoutingCore();
        var app = builder.Build();
        var door = new PageProxy(app, api);
        app.Run(door.HandleAsync);
        await app.StartAsync();
        return door;
    }

    public void Publish(params ClusterEvent[] events) => ((EventHistory)Api.Events).Add(DateTimeOffset.UtcNow, events);

    public async ValueTask DisposeAsync()
    {
        using (var now = new CancellationTokenSource(0))
        {
            await _app.StopAsync(now.Token);
        }

        await _app.DisposeAsync();
        await Api.DisposeAsync();
    }

    private async Task HandleAsync(HttpContext context)
    {
        if (Silent)
        {
            context.Abort();
            return;
        }

        var path = context.Request.Path.Value!;
        if (path == "/v1/events")
        {
            await SendEventsAsync(context);
        }
        else if (path == "/v1/trends")
        {
            var points = Trends.GetValueOrDefault(context.Request.Query["range"].ToString(), []);
            await WriteAsync(context, 200, "application/json", JsonSerializer.Serialize(points, ViewJson.Default.ImmutableArrayTrend));
        }
        else if (path.StartsWith("/v1/", StringComparison.Ordinal) && path != "/v1/connect")
        {
            await HandleV1Async(context, path);
        }
        else
        {
            await ForwardAsync(context);
        }
    }

    private async Task HandleV1Async(HttpContext context, string path)
    {
        using var reader = new StreamReader(context.Request.Body);
        var asked = new PageRequest(
            context.Request.Method, path, await reader.ReadToEndAsync(), context.Request.Headers.Authorization.ToString());
        lock (Requests)
        {
            Requests.Add(asked);
        }

        await Delay;
        var dryRun = asked.Body.Contains("\"dryRun\":true", StringComparison.Ordinal);
        if (!dryRun && asked.Token != $"Bearer {Token}")
        {
            var missing = asked.Token.Length == 0;
            await ProblemAsync(context, 401, missing ? "token-missing" : "token-unknown",
                missing ? "a change needs a token of role admin" : "this node does not know the token: send a valid one");
            return;
        }

        var (status, body) = Answer(asked);
        await WriteAsync(context, status, "application/json", body);
    }

    private async Task SendEventsAsync(HttpContext context)
    {
        var streams = context.Request.Headers.Accept == "text/event-stream";
        if (streams && Events == EventDelivery.List)
        {
            context.Response.StatusCode = 503;
            return;
        }

        if (!streams)
        {
            var kept = Api.Events.After(Number(context.Request.Query["after"])).Select(ToJson);
            await WriteAsync(context, 200, "application/json", $"[{string.Join(',', kept)}]");
            return;
        }

        context.Response.ContentType = "text/event-stream";
        var last = Number(context.Request.Headers["Last-Event-ID"]);
        try
        {
            await context.Response.WriteAsync("retry: 1000\n\n", context.RequestAborted);
            while (true)
            {
                foreach (var one in await Api.Events.WaitAsync(last, context.RequestAborted))
                {
                    last = one.Id;
                    await context.Response.WriteAsync($"id: {one.Id}\nevent: {one.Code}\ndata: {ToJson(one)}\n\n", context.RequestAborted);
                }

                await context.Response.Body.FlushAsync(context.RequestAborted);
            }
        }
        catch (OperationCanceledException)
        {
            // The page is gone.
        }
    }

    private static long Number(IEnumerable<string?> given) => long.Parse(given.FirstOrDefault() ?? "0", CultureInfo.InvariantCulture);

    private static string ToJson(ClusterEvent one) => JsonSerializer.Serialize(one, ViewJson.Default.ClusterEvent);

    private async Task ForwardAsync(HttpContext context)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, context.Request.Path + context.Request.QueryString);
        _ = request.Headers.TryAddWithoutValidation("Accept", context.Request.Headers.Accept.ToString());
        using var answer = await Api.Client.SendAsync(request, context.RequestAborted);
        context.Response.StatusCode = (int)answer.StatusCode;
        foreach (var (name, values) in answer.Headers.Concat(answer.Content.Headers))
        {
            context.Response.Headers[name] = values.ToArray();
        }

        _ = context.Response.Headers.Remove("Transfer-Encoding");
        await answer.Content.CopyToAsync(context.Response.Body, context.RequestAborted);
    }

    private static Task ProblemAsync(HttpContext context, int status, string code, string detail) =>
        WriteAsync(context, status, "application/problem+json", $$"""{"status":{{status}},"code":"{{code}}","detail":"{{detail}}"}""");

    private static async Task WriteAsync(HttpContext context, int status, string type, string body)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = type;
        await context.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(body), context.RequestAborted);
    }
}
