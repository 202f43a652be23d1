using System.Collections.Immutable;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using MySqlHa.Cli;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Units.Fuzz;
using Xunit;

namespace MySqlHa.Tests.Units.Api;

/// <summary>Checks every operation under <c>/v1</c> against the OpenAPI document.</summary>
public sealed class V1Tests
{
    // Commands that act on the local machine or only process data that they read.
    private static readonly string[] CliOnly =
    [
        "install", "agent", "guard", "proxy", "stop", "ring", "token", "sandbox", "version", "completion", "dsn", "wait", "top",
        "restore", "restore-schema", "staging-copy", "adopt-check", // used before an agent runs
        "audit", // reads the backups with their key, also without a node
        "stack", // several requests for each step of the cloud stack
        "import", // reads a local file, and writes through SQL
        "undo", // reads the bucket, and writes through SQL
        "promote", // repeats an action of the operation for standbys
        "explain-code", // needs no cluster
        "aws-watch", // works on its own machine
        "election", // queries MySQL: its API is SQL
    ];
    private static readonly string[] Methods = ["get", "post", "put", "delete", "patch"];

    private static readonly ClusterView View = SampleCluster.SeenByLeader with
    {
        Explanation = new Explanation
        {
            Epoch = 7,
            Leader = SampleCluster.Id1,
            Why = new Reason("leads", "db1 leads"),
            Loss = new Reason("nothing", "nothing"),
            Members = [new ExplainedMember { Id = SampleCluster.Id2, Name = "db2", Address = "127.0.61.2", Missing = 3 }],
        },
        Audit =
        [
            new AuditView(1, DateTimeOffset.UnixEpoch, "anna", "admin", "10.0.0.1", "db1", "pause", null, null),
            new AuditView(
                2, DateTimeOffset.UnixEpoch, "ring", "admin", "10.0.0.2", "db2", "resume", OperatorOutcome.Refused, new Reason("a", "b")),
        ],
        Plan = new PlanView(DateTimeOffset.UnixEpoch, null, DateTimeOffset.UnixEpoch, "a switchover"),
        GroupsWhenRead = new Lazy<ImmutableArray<GroupView>>(SampleCluster.Ring),
    };

    [Fact]
    public async Task Every_operation_responds_as_documented()
    {
        await using var api = await StartAsync();
        var document = await api.JsonAsync("/v1/openapi.json");
        var check = new SchemaCheck(document);
        var tried = 0;
        foreach (var (method, path, operation) in Operations(document))
        {
            var place = $"{method} {path}";
            var isRequest = operation.TryGetProperty("requestBody", out _);
            api.Answer = new OperatorAnswer(OperatorOutcome.Done, new Reason("done", "it is"));
            await ExpectAsync(200, BodyOf(method, path));
            if (isRequest)
            {
                api.Answer = new OperatorAnswer(OperatorOutcome.Refused, new Reason("because", "of something"));
                await ExpectAsync(409, BodyOf(method, path));
                api.Answer = new OperatorAnswer(OperatorOutcome.Unknown, new Reason("timed-out", "nobody knows"));
                await ExpectAsync(504, BodyOf(method, path));
                await ExpectAsync(400, """{"nonsense":1}""");
                await ExpectAsync(415, "{}", type: "text/plain");
                await ExpectAsync(413, new string(' ', 20_000));
            }

            await ExpectAsync(400, BodyOf(method, path), query: "?nonsense=1");
            if (path.Contains("{member}", StringComparison.Ordinal))
            {
                await ExpectAsync(404, BodyOf(method, path), member: "nobody");
                await ExpectAsync(404, BodyOf(method, path), member: "2b");
            }

            var security = operation.GetProperty("security").EnumerateArray().ToList();
            if (security.Count > 0)
            {
                await ExpectAsync(401, BodyOf(method, path), token: "unknown");
                var open = security.Any(s => !s.EnumerateObject().Any());
                var asked = isRequest && open ? """{"dryRun":true}""" : BodyOf(method, path);
                api.Answer = new OperatorAnswer(OperatorOutcome.Done, new Reason("done", "it is"));
                await ExpectAsync(open ? 200 : 401, asked, token: "");
            }

            async Task ExpectAsync(
                int status, string body, string member = "db2", string query = "", string token = RunningApi.Token,
                string type = "application/json")
            {
                tried++;
                using var request = new HttpRequestMessage(
                    new HttpMethod(method.ToUpperInvariant()), path.Replace("{member}", member, StringComparison.Ordinal) + query);
                request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
                if (token.Length == 0)
                {
                    _ = request.Headers.Remove("Authorization");
                    api.Client.DefaultRequestHeaders.Authorization = null;
                }

                request.Content = isRequest && body.Length > 0 ? new StringContent(body, Encoding.UTF8, type) : null;
                using var response = await api.Client.SendAsync(request);
                api.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", RunningApi.Token);
                var text = await response.Content.ReadAsStringAsync();
                Assert.True(status == (int)response.StatusCode, $"{place} {body}: {(int)response.StatusCode} instead of {status}: {text}");
                Assert.True(
                    operation.GetProperty("responses").TryGetProperty($"{status}", out var promised),
                    $"{place} does not document status {status}");
                var schema = promised.GetProperty("content").GetProperty(response.Content.Headers.ContentType!.MediaType!)
                    .GetProperty("schema");
                Assert.Empty(check.Validate(schema, JsonElement.Parse(text), place));
            }
        }

        Assert.InRange(tried, 80, 1000);
    }

    [Fact]
    public async Task Undocumented_methods_and_paths_are_refused()
    {
        await using var api = await StartAsync();
        var document = await api.JsonAsync("/v1/openapi.json");
        var described = Operations(document).Select(o => (o.Method, o.Path)).ToHashSet();
        foreach (var path in described.Select(d => d.Path).Distinct().ToList())
        {
            foreach (var method in Methods.Where(m => !described.Contains((m, path))))
            {
                var (status, _, _) = await api.SendAsync(
                    new HttpMethod(method.ToUpperInvariant()), path.Replace("{member}", "2", StringComparison.Ordinal));
                Assert.True(status == 405, $"{method} {path}: {status}");
            }
        }

        Assert.Equal(404, (await api.SendAsync(HttpMethod.Get, "/v1/nonsense")).Status);
        Assert.Empty(api.Asked);
    }

    [Fact]
    public async Task Every_CLI_command_has_an_API_operation()
    {
        await using var api = await StartAsync();
        var twins = Operations(await api.JsonAsync("/v1/openapi.json"))
            .Where(o => o.Operation.TryGetProperty("x-mysqlha-command", out _))
            .Select(o => o.Operation.GetProperty("x-mysqlha-command").GetString()!.Split(' ')[0]);
        var commands = MysqlhaCommand.Build((_, _) => Task.FromResult(0), (_, _) => 0).Subcommands.Select(c => c.Name);
        Assert.Equal(commands.Except(CliOnly).Order(), twins.Distinct().Order());
    }

    [Theory]
    [InlineData("POST", "/v1/switchover", """{"to":"db2","seenEpoch":7}""",
        "SwitchoverRequest { SeenEpoch = 7, To = 2b000000, WaitMilliseconds = , Force = False, WritersOnly = False }")]
    [InlineData("POST", "/v1/switchover", "",
        "SwitchoverRequest { SeenEpoch = 0, To = , WaitMilliseconds = , Force = False, WritersOnly = False }")]
    [InlineData("POST", "/v1/switchover", """{"waitMilliseconds":5,"writersOnly":true}""",
        "SwitchoverRequest { SeenEpoch = 0, To = , WaitMilliseconds = 5, Force = False, WritersOnly = True }")]
    [InlineData("POST", "/v1/step-down", """{"waitMilliseconds":5,"writersOnly":true}""",
        "StepDownRequest { SeenEpoch = 0, WaitMilliseconds = 5, Force = False, WritersOnly = True }")]
    [InlineData("POST", "/v1/switchover", """{"to":"3","dryRun":true}""", "SwitchoverCheckRequest { SeenEpoch = 0, To = 2b300000 }")]
    [InlineData("POST", "/v1/members", """{"address":"10.0.0.14","votes":false}""",
        "AddRequest { SeenEpoch = 0, Host = 10.0.0.14, Port = 9638, Votes = False }")]
    [InlineData("PUT", "/v1/members/2b3/vote", """{"votes":true}""", "VotingRequest { SeenEpoch = 0, Node = 2b300000, Votes = True }")]
    [InlineData("DELETE", "/v1/members/2b3", "", "RemoveRequest { SeenEpoch = 0, Node = 2b300000, DryRun = False }")]
    [InlineData("POST", "/v1/members/127.0.61.2/reinit", """{"seenEpoch":7,"waitMilliseconds":5,"force":true}""",
        "ReinitRequest { SeenEpoch = 7, Node = 2b000000, WaitMilliseconds = 5, Force = True }")]
    [InlineData("POST", "/v1/members/2b3/restart", """{"waitMilliseconds":5}""",
        "RestartRequest { SeenEpoch = 0, Node = 2b300000, InterruptWrites = False, WaitMilliseconds = 5, Force = False }")]
    [InlineData("POST", "/v1/restart", """{"waitMilliseconds":5,"force":true,"writersOnly":true}""",
        "RollingRequest { SeenEpoch = 0, All = False, DryRun = False, WaitMilliseconds = 5, Force = True, WritersOnly = True }")]
    [InlineData("POST", "/v1/reboot", """{"all":true,"timeoutMilliseconds":60000,"waitMilliseconds":5}""",
        "RebootRequest { SeenEpoch = 0, All = True, DryRun = False, InterruptWrites = False, TimeoutMilliseconds = 60000,"
            + " WaitMilliseconds = 5, Force = False }")]
    [InlineData("PUT", "/v1/voters", """{"count":5}""", "VotersRequest { SeenEpoch = 0, Count = 5 }")]
    [InlineData("DELETE", "/v1/pause", "", "PauseRequest { SeenEpoch = 0, Paused = False }")]
    public async Task A_request_reaches_the_cluster(string method, string path, string body, string expected)
    {
        await using var api = await StartAsync();
        Assert.Equal(200, await SendAsync(api, method, path, body));
        Assert.Equal(expected, Assert.Single(api.Asked).ToString());
    }

    [Theory]
    [InlineData("POST", "/v1/switchover", """{"to":"db"}""")]
    [InlineData("POST", "/v1/switchover", """{"to":2}""")]
    [InlineData("POST", "/v1/reboot", """{"timeoutMilliseconds":5}""")]
    [InlineData("POST", "/v1/switchover", """{"verb":"step-down"}""")]
    [InlineData("POST", "/v1/switchover", """{"at":"2099-01-01T00:00Z","inMilliseconds":1}""")]
    [InlineData("POST", "/v1/switchover", """{"at":"2099-01-01T00:00:00"}""")]
    [InlineData("POST", "/v1/switchover", """{"at":"2099-01-01"}""")]
    [InlineData("PUT", "/v1/voters", "")]
    [InlineData("PUT", "/v1/voters", """{"count":4}""")]
    [InlineData("PUT", "/v1/pause", """{"paused":true}""")]
    public async Task An_invalid_request_body_is_refused(string method, string path, string body)
    {
        await using var api = await StartAsync();
        Assert.Equal(400, await SendAsync(api, method, path, body));
        Assert.Empty(api.Asked);
    }

    [Fact]
    public void The_schema_check_detects_violations()
    {
        var doctored = JsonElement.Parse("""
            {"s":{"type":"object","properties":{"a":{"type":["string","null"]},"n":{"$ref":"#/w"}},"required":["a"]},"w":{"enum":["x"]}}
            """);
        var check = new SchemaCheck(doctored);
        string[] Against(string json) => [.. check.Validate(doctored.GetProperty("s"), JsonElement.Parse(json))];
        Assert.Empty(Against("""{"a":null,"n":"x"}"""));
        Assert.Equal("$: a is missing", Assert.Single(Against("{}")));
        Assert.Equal("$: b is not in the schema", Assert.Single(Against("""{"a":"","b":1}""")));
        Assert.Equal("$.a: Number is not [\"string\",\"null\"]", Assert.Single(Against("""{"a":1}""")));
        Assert.Single(Against("""{"a":"","n":"y"}"""));
        Assert.Single(Against("[]"));
    }

    private static async Task<RunningApi> StartAsync()
    {
        var api = await RunningApi.StartAsync(View);
        api.EventLog.Add(
            DateTimeOffset.UnixEpoch, [new ClusterEvent("epoch-opened", "db1 leads", EventScope.Cluster, SampleCluster.Id1, 7)]);
        api.EventLog.Add(DateTimeOffset.UnixEpoch, [new ClusterEvent("started", "it did", EventScope.Node)]);
        return api;
    }

    private static async Task<int> SendAsync(RunningApi api, string method, string path, string body)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        request.Content = body.Length == 0 ? null : new StringContent(body, Encoding.UTF8, new MediaTypeHeaderValue("application/json"));
        using var response = await api.Client.SendAsync(request);
        return (int)response.StatusCode;
    }

    private static string BodyOf(string method, string path) =>
        FileTargets.V1Bodies.FirstOrDefault(b => b.Method.Equals(method, StringComparison.OrdinalIgnoreCase) && b.Path == path).Body ?? "";

    private static IEnumerable<(string Method, string Path, JsonElement Operation)> Operations(JsonElement document) =>
        from path in document.GetProperty("paths").EnumerateObject()
        from operation in path.Value.EnumerateObject()
        select (operation.Name, path.Name, operation.Value);
}
