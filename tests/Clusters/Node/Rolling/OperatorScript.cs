using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using MySqlHa.Sessions;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Clusters.Rolling;

/// <summary>
/// Commands and requests of a script, with the program that the nodes have at the time. The first node leads, the second makes
/// the base copy, and the last one goes down.
/// </summary>
internal sealed class OperatorScript(IReadOnlyList<InstalledNode> nodes, string home) : IDisposable
{
    private static readonly string[] Checks = ["/health", "/leader", "/follower", "/read-only", "/readiness", "/liveness"];
    private static readonly string[] Documents = ["/census", "/v1/members", "/v1/members/9", "/v1/explain", "/v1/config", "/v1/history"];
    private readonly HttpClient _http = new(new SocketsHttpHandler { SslOptions = Authorities.Verifying("", _ => true) });
    private ScriptResults _results = new();
    private string _condition = "";

    private InstalledNode Leader => nodes[0];

    public async Task ConfigureAsync()
    {
        _ = Directory.CreateDirectory($"{home}/backups");
        _ = await Leader.TypeAsync($"mysqlha backup key new --out {home}/backup.key");
        var token = await Leader.TypeAsync(
            $"umask 077; mysqlha token new --name script --role admin 2>note && tail -n 1 note >{home}/tokens");
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token.Trim());
        foreach (var node in nodes)
        {
            node.Configure(
                "memory: small", $"api: {{tokens: {home}/tokens}}", $"backup: {{to: {home}/backups, key: {home}/backup.key, rate: 50}}");
        }
    }

    /// <param name="loseLastNode">Leaves the last node down, and the first one as the leader.</param>
    public async Task<ScriptResults> RunAsync(Func<Task> loseLastNode)
    {
        _results = new ScriptResults();
        _condition = "healthy";
        await TypeAsync("wait", "role", "no-such-command", "queries --json", "config set sync_binlog=0 --json");
        await ReadAsync();
        await TypeAsync("user add tool --for exporter --json", "user list --json", "config set long_query_time=3 --json");
        await BackUpAsync();
        await RestoreAsync();

        _condition = "again";
        await TypeAsync("user add tool --for exporter --json", "config set long_query_time=3 --json");
        var (status, text) = await SendAsync(HttpMethod.Patch, "/v1/config", """{"set": {"long_query_time": "3"}}""");
        _results.Add("again: PATCH /v1/config", $"{status} {JsonNode.Parse(text)!["outcome"]}");

        _condition = "node down";
        await loseLastNode();
        await TypeAsync("wait --timeout 2s", "switchover --to 3 --json", "queries 2 --json");
        await RequestAsync(HttpMethod.Post, "/v1/switchover", """{"to": "3"}""");
        await ReadAsync();
        await TypeAsync("backup list --json", "user remove tool --yes --json", "config unset long_query_time --json");
        return _results;
    }

    public void Dispose() => _http.Dispose();

    public async Task LoseLastNodeAsync()
    {
        await nodes[^1].Agent.KillAsync();
        foreach (var node in nodes.SkipLast(1))
        {
            await node.Agent.UntilAsync("the last node is dead, and there is a controller", async () =>
            {
                var view = await node.Agent.ViewAsync();
                var lost = view.GetProperty("members")[2];
                return lost.GetProperty("liveness").ValueEquals("confirmed") && lost.GetProperty("mysqld").ValueEquals("unknown")
                    && view.GetProperty("election").ValueEquals("finished");
            }, within: 60);
        }
    }

    /// <summary>A follower has a warning while it catches up, in every version. Only lasting conditions can be compared.</summary>
    private async Task ReadAsync()
    {
        await Leader.Agent.UntilAsync("no member has a warning", async () =>
        {
            var members = (await Leader.Agent.ViewAsync()).GetProperty("members").EnumerateArray();
            return !members.Any(member => member.GetProperty("health").ValueEquals("warning"));
        }, within: 15);
        await TypeAsync("status --json");
        foreach (var path in Checks.Concat(Documents))
        {
            await RequestAsync(HttpMethod.Get, path);
        }

        foreach (var path in Checks)
        {
            using var answer = await _http.GetAsync(new Uri($"https://{nodes[1].Agent.Host}:9631{path}"));
            _results.Add($"{_condition}: GET {path} of a follower", (int)answer.StatusCode);
        }
    }

    private async Task BackUpAsync()
    {
        var asked = DateTimeOffset.MinValue;
        var done = (Exit: 0, Output: "", Errors: "");
        await Leader.Agent.UntilAsync("the node is not busy with backups of its own", async () =>
        {
            if ((await nodes[1].SelfAsync()).GetProperty("activity").GetString() != "")
            {
                return false;
            }

            asked = DateTimeOffset.UtcNow;
            done = await Leader.TryAsync("mysqlha backup now --node 2 --json");
            return !done.Output.Contains("backup-runs", StringComparison.Ordinal);
        }, within: 180);
        var returned = DateTimeOffset.UtcNow;
        Assert.True(done.Exit == 0, done.Output + done.Errors);
        Record("backup now --json", done);

        JsonNode? copy = null;
        await Leader.Agent.UntilAsync("the copy is complete", async () =>
        {
            await Task.Delay(500);
            var (_, list) = await SendAsync(HttpMethod.Post, "/v1/members/2/backups/list", "{}");
            copy = JsonNode.Parse(list)!["backups"]?["copies"]!.AsArray()
                .FirstOrDefault(c => (DateTimeOffset)c!["ended"]! > asked && $"{c["node"]}" == $"n{nodes[1].Agent.Last}");
            return copy is not null;
        }, within: 180);
        _results.Add($"{_condition}: backup now: returns with the copy complete", (DateTimeOffset)copy!["ended"]! < returned);
    }

    private async Task RestoreAsync()
    {
        var restore = $"mysqlha restore --backups {home}/backups --key {home}/backup.key --mysqld {MysqldOnThisMachine.Mysqld}"
            + $" --data {home}/restored";
        Record("restore to a time before the backups", await Leader.TryAsync($"{restore} --to 2001-01-01T00:00:00Z"));
        _results.AddJson("restore --json", await Leader.TypeAsync($"{restore} --to latest --json"));
        Directory.Delete($"{home}/restored", recursive: true);
    }

    private async Task TypeAsync(params string[] commands)
    {
        foreach (var command in commands)
        {
            Record(command, await Leader.TryAsync($"mysqlha {command} --address {Leader.Agent.Host}"));
        }
    }

    private void Record(string command, (int Exit, string Output, string Errors) result)
    {
        _results.Add($"{_condition}: {command}: exit", result.Exit);
        if (command.EndsWith("--json", StringComparison.Ordinal) && (result.Exit == 0 || result.Output.Length > 0))
        {
            _results.AddJson($"{_condition}: {command}", result.Output);
        }
    }

    private async Task RequestAsync(HttpMethod method, string path, string? body = null)
    {
        var (status, text) = await SendAsync(method, path, body);
        _results.Add($"{_condition}: {method} {path}: status", status);
        _results.AddJson($"{_condition}: {method} {path}", text);
    }

    private async Task<(int Status, string Text)> SendAsync(HttpMethod method, string path, string? body)
    {
        using var request = new HttpRequestMessage(method, $"https://{Leader.Agent.Host}:9631{path}");
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using var answer = await _http.SendAsync(request);
        return ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }
}
