using System.Net.Http.Headers;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MySqlHa.Api;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Api;

/// <summary>What docs/operation/security.md says about each role of a token.</summary>
public sealed class TokenRightsTests : IDisposable
{
    private static readonly string[] Roles = ["read", "proxy", "admin"];
    private readonly TemporaryDirectory _directory = new();

    public TokenRightsTests() =>
        File.WriteAllLines(_directory.File("tokens"), Roles.Select(role => TokenText.Line(role, role, TokenOf(role))));

    private static IEnumerable<V1Operation> Requests => V1.All.Where(operation => operation.Ask is not null);

    private AccessOptions Options => new() { TokensPath = _directory.File("tokens") };

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(null, 401)]
    [InlineData("read", 403)]
    [InlineData("proxy", 403)]
    public async Task Every_request_needs_an_admin(string? role, int refusal)
    {
        await using var api = await StartAsync(role);
        Assert.NotEmpty(Requests);
        foreach (var operation in Requests)
        {
            Assert.Equal((operation.Id, refusal), (operation.Id, await StatusAsync(api, operation, "{}")));
        }

        Assert.Empty(api.Asked);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("read")]
    [InlineData("proxy")]
    public async Task Readers_may_make_six_dry_runs(string? role)
    {
        await using var api = await StartAsync(role);
        var allowed = new List<string>();
        foreach (var operation in Requests)
        {
            if (await StatusAsync(api, operation, """{"dryRun":true}""") == 200)
            {
                allowed.Add(operation.Id);
            }
        }

        Assert.Equal(
            ["changeConfig", "drill", "removeMember", "rollingReboot", "rollingRestart", "switchover"],
            allowed.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("/v1/users", """{"name":"dumps","for":"backup"}""")]
    [InlineData("/v1/users/password", """{"name":"dumps"}""")]
    [InlineData("/v1/users/rotate", "{}")]
    public async Task An_admin_gets_passwords_and_the_log_does_not(string path, string json)
    {
        const string Password = "S3CRET";
        var log = new RecordedLog();
        await using var node = await StartAsync("admin");
        node.Answer = node.Answer with { User = "dumps", Password = Password };
        var options = new ApiOptions(node.Address.Host, 0) { Access = Options };
        await using var logged = await ApiServer.StartAsync(options, node, log);

        using var body = new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await node.Client.PostAsync(new Uri($"http://{node.Address.Host}:{logged.Port}{path}"), body);

        Assert.Contains(Password, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Contains(node.Answer.Reason.Text, log.All, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, log.All, StringComparison.Ordinal);
        Assert.DoesNotContain(TokenOf("admin"), log.All, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("read", false)]
    [InlineData("proxy", true)]
    [InlineData("admin", true)]
    public async Task A_reader_cannot_act_as_a_proxy(string? role, bool isAdmitted)
    {
        var context = new DefaultHttpContext();
        context.Request.Scheme = "https";
        if (role is not null)
        {
            context.Request.Headers.Authorization = $"Bearer {TokenOf(role)}";
        }

        Assert.Equal(isAdmitted, await new Access(Options, NullLogger.Instance).IsProxyAsync(context));
    }

    [Theory]
    [InlineData("init_file")]
    [InlineData("init_connect")]
    [InlineData("plugin_dir")]
    [InlineData("plugin_load_add")]
    [InlineData("secure_file_priv")]
    [InlineData("general_log_file")]
    [InlineData("slow-query-log-file")]
    public void The_api_refuses_settings_that_load_code_or_redirect_logs(string name) =>
        Assert.False(ClusterWideSettings.IsForAll(name));

    [Fact]
    public void A_refused_caller_is_logged_once_in_ten_minutes()
    {
        var log = new RecordedLog();
        var clock = new FakeTimeProvider();
        var refused = new RefusedCallers(log, clock);

        refused.Note("192.0.2.7", "token-unknown", "no such token");
        clock.Advance(TimeSpan.FromMinutes(9));
        refused.Note("192.0.2.7", "token-unknown", "no such token");
        _ = Assert.Single(log.Lines);

        clock.Advance(TimeSpan.FromMinutes(1));
        refused.Note("192.0.2.7", "token-unknown", "no such token");
        Assert.Equal(2, log.Lines.Count);
        Assert.Equal(3, refused.Count);
    }

    private static string TokenOf(string role) => $"mha_{role}";

    private static async Task<int> StatusAsync(RunningApi api, V1Operation operation, string json)
    {
        var path = operation.Path.Replace("{member}", "db2", StringComparison.Ordinal);
        using var request = new HttpRequestMessage(new HttpMethod(operation.Method), path);
        request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await api.Client.SendAsync(request);
        return (int)response.StatusCode;
    }

    private async Task<RunningApi> StartAsync(string? role)
    {
        var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, Options);
        api.Client.DefaultRequestHeaders.Authorization = role is null ? null : new AuthenticationHeaderValue("Bearer", TokenOf(role));
        return api;
    }
}
