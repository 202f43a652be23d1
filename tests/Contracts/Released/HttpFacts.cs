using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>Every HTTP response of a node: status, headers that clients rely on, and the value types in the body.</summary>
internal sealed class HttpFacts(RunningApi api)
{
    private static readonly string[] Headers =
        ["Content-Type", "Cache-Control", "Allow", "Location", "Vary", "WWW-Authenticate", "Retry-After"];

    /// <summary>Values for the required properties of request bodies.</summary>
    private static readonly JsonObject Values = new()
    {
        ["count"] = 3, ["address"] = "127.0.61.9", ["votes"] = true, ["forMilliseconds"] = 60_000, ["node"] = SampleCluster.Id2.Hex,
        ["host"] = "127.0.61.9", ["port"] = 9638,
    };

    private readonly List<string> _facts = [];

    public static async Task<IEnumerable<string>> OfAsync(Release release)
    {
        var view = SampleView.Of(release);
        await using var api = await RunningApi.StartAsync(view, host: "127.0.61.40");
        api.EventLog.Add(
            DateTimeOffset.UnixEpoch, [new ClusterEvent("epoch-opened", "db1 leads", EventScope.Cluster, SampleCluster.Id1, 7)]);
        var facts = new HttpFacts(api);
        await facts.ReadAsync();
        await facts.AskAsync();
        api.View = view.WithoutLeader();
        foreach (var path in (string[])["/health", "/leader", "/follower", "/read-only", "/readiness"])
        {
            await facts.RecordAsync(HttpMethod.Get, path, "without a leader");
        }

        return facts._facts;
    }

    private async Task ReadAsync()
    {
        using var index = JsonDocument.Parse((await api.SendAsync(HttpMethod.Get, "/")).Body);
        var listed = index.RootElement.GetProperty("resources").EnumerateObject().Select(p => p.Name);
        var reading = V1.All.Where(o => o.Ask is null).Select(o => o.Path);
        foreach (var path in listed.Concat(reading).Append("/").Append("/nothing-there").Distinct().Where(p => p != "/operator"))
        {
            var one = path.Replace("{group}", "production", StringComparison.Ordinal).Replace("{member}", "db2", StringComparison.Ordinal);
            await RecordAsync(HttpMethod.Get, one, "");
        }

        await RecordAsync(HttpMethod.Options, "/", "");
        await RecordAsync(HttpMethod.Get, "/", "from a browser", accept: "text/html");
        await RecordAsync(HttpMethod.Get, "/census", "from a browser", accept: "text/html");
        await RecordAsync(HttpMethod.Get, "/explain", "for people", accept: "text/plain");
        await RecordAsync(HttpMethod.Get, "/replica?lag=1x", "");
        await RecordAsync(HttpMethod.Put, "/census", "");
    }

    private async Task AskAsync()
    {
        foreach (var operation in V1.All.Where(o => o.Ask is not null))
        {
            var needed = operation.Body!.Where(b => b.Needed).Select(b => KeyValuePair.Create(b.Name, Values[b.Name]?.DeepClone()));
            var path = operation.Path.Replace("{member}", "db2", StringComparison.Ordinal);
            await RecordAsync(new HttpMethod(operation.Method), path, "", body: new JsonObject(needed).ToJsonString());
        }

        const string pause = """{"verb":"pause","paused":true,"seenEpoch":0}""";
        await RecordAsync(HttpMethod.Post, "/operator", "", body: pause);
        await RecordAsync(HttpMethod.Post, "/operator", "not understood", body: """{"verb":"nothing"}""");
        await RecordAsync(HttpMethod.Post, "/operator", "no JSON", body: "a=1", media: "text/plain");
        foreach (var (outcome, name) in new[] { (OperatorOutcome.Refused, "refused"), (OperatorOutcome.Unknown, "outcome unknown") })
        {
            api.Answer = new OperatorAnswer(outcome, new Reason("paused", "it is"));
            await RecordAsync(HttpMethod.Post, "/operator", name, body: pause);
            await RecordAsync(HttpMethod.Put, "/v1/pause", name, body: "{}");
        }

        var token = api.Client.DefaultRequestHeaders.Authorization;
        api.Client.DefaultRequestHeaders.Authorization = null;
        await RecordAsync(HttpMethod.Put, "/v1/pause", "without a token", body: "{}");
        api.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", "mhr_another");
        await RecordAsync(HttpMethod.Put, "/v1/pause", "with a wrong token", body: "{}");
        api.Client.DefaultRequestHeaders.Authorization = token;
    }

    /// <summary>Records one response. Bodies under /v1 are skipped, because the facts of the OpenAPI document cover them.</summary>
    private async Task RecordAsync(
        HttpMethod method, string path, string when, string? accept = null, string? body = null,
        string media = "application/json")
    {
        using var request = new HttpRequestMessage(method, path);
        if (accept is not null)
        {
            _ = request.Headers.TryAddWithoutValidation("Accept", accept);
        }

        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, media);
        using var answer = await api.Client.SendAsync(request);
        var subject = $"{method} {path}{(when.Length > 0 ? $", {when}" : "")}";
        _facts.Add(Facts.Of(subject, (int)answer.StatusCode));
        foreach (var header in Headers)
        {
            if (answer.Headers.TryGetValues(header, out var values) || answer.Content.Headers.TryGetValues(header, out values))
            {
                _facts.Add(Facts.Of($"{subject}, {header}", string.Join(", ", values)));
            }
        }

        if (answer.Content.Headers.ContentType?.MediaType?.EndsWith("json", StringComparison.Ordinal) == true)
        {
            var json = JsonNode.Parse(await answer.Content.ReadAsStringAsync());
            _facts.AddRange(path.StartsWith("/v1", StringComparison.Ordinal) ? [] : Facts.Shape(subject, json));
            if (json is JsonObject problem && problem["code"] is { } code)
            {
                _facts.Add(Facts.Of($"{subject}, code", code));
            }
        }
    }
}
