using System.Net.Http.Headers;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using Xunit;

namespace MySqlHa.Tests.Units.Api;

/// <summary><c>api.without-token: census</c>, on every route that the server has.</summary>
public sealed partial class CensusOnlyTests
{
    private const string Detail = "D3TAIL";
    private static readonly Reason Sentence = new("unsuitable", $"the table {Detail} differs");
    private static readonly AccessOptions Limited = new() { RingTokens = [RunningApi.Token], CensusOnly = true };

    private static readonly string[] Open =
    [
        "/", "/census", "/health", "/leader", "/primary", "/master", "/read-write", "/follower", "/replica", "/read-only", "/readiness",
        "/liveness", "/sessions", "/services/mysql/production/health",
    ];

    [Theory]
    [InlineData(true, "application/json")]
    [InlineData(false, "application/json")]
    [InlineData(false, "text/html")]
    public async Task Without_a_token_only_the_census_and_the_checks_answer_and_without_details(bool hasLeader, string accept)
    {
        await using var usual = await RunningApi.StartAsync(Detailed(hasLeader));
        await using var api = await RunningApi.StartAsync(usual.View, Limited);
        api.Client.DefaultRequestHeaders.Authorization = null;
        Assert.Empty(Open.Append("/v1/audit").Except(Requests(api).Select(request => request.Path)));

        foreach (var (method, path) in Requests(api))
        {
            var (status, body, _) = await api.SendAsync(method, path, accept);
            var expected = Open.Contains(path) ? (await usual.SendAsync(method, path, accept)).Status : 401;
            Assert.True(status == expected, $"{method} {path}: {status}");
            Assert.False(body.Contains(Detail, StringComparison.Ordinal), $"{method} {path}: {body}");
        }

        Assert.Empty(api.Asked);
    }

    [Fact]
    public async Task With_a_token_every_route_answers_as_usual()
    {
        await using var usual = await RunningApi.StartAsync(Detailed(hasLeader: false));
        await using var api = await RunningApi.StartAsync(usual.View, Limited);
        foreach (var (method, path) in Requests(api))
        {
            var expected = await usual.SendAsync(method, path);
            var answer = await api.SendAsync(method, path);
            Assert.True(answer.Status == expected.Status, $"{method} {path}: {answer.Status}");
            Assert.Equal(expected.Body.Split(Detail).Length, answer.Body.Split(Detail).Length);
        }
    }

    [Fact]
    public async Task The_census_still_names_the_leader_and_its_address()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, Limited);
        api.Client.DefaultRequestHeaders.Authorization = null;

        var group = (await api.JsonAsync("/census")).GetProperty("census_groups").GetProperty("mysql.production");
        var leader = group.GetProperty("population").GetProperty(group.GetProperty("leader_id").GetString()!);
        Assert.True(leader.GetProperty("leader").GetBoolean());
        Assert.Equal(api.View.Member(SampleCluster.Id1)!.Address.Host, leader.GetProperty("sys").GetProperty("ip").GetString());
    }

    [Fact]
    public async Task A_session_proxy_is_admitted_and_an_unknown_token_gets_no_details()
    {
        await using var api = await RunningApi.StartAsync(Detailed(hasLeader: false), Limited);
        api.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", TokenText.OfProxies(RunningApi.Token));
        Assert.Contains("is a WebSocket", (await api.SendAsync(HttpMethod.Get, "/proxy")).Body, StringComparison.Ordinal);
        Assert.Contains(Detail, (await api.SendAsync(HttpMethod.Get, "/health")).Body, StringComparison.Ordinal);

        api.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", "mha_revoked");
        Assert.DoesNotContain(Detail, (await api.SendAsync(HttpMethod.Get, "/health")).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_key_does_not_open_a_census_that_needs_a_token()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, Limited with { ReadNeedsToken = true });
        api.Client.DefaultRequestHeaders.Authorization = null;
        Assert.Equal(401, (await api.SendAsync(HttpMethod.Get, "/census")).Status);
    }

    private static IEnumerable<(HttpMethod Method, string Path)> Requests(RunningApi api) =>
        from route in api.Server.Routes
        let path = route.RoutePattern.RawText!.Replace("{service}/{group}", "mysql/production", StringComparison.Ordinal)
        from method in route.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods
        select (new HttpMethod(method), Parameter().Replace(path, "db1"));

    private static ClusterView Detailed(bool hasLeader)
    {
        var view = hasLeader ? SampleCluster.SeenByLeader : SampleCluster.SeenByLeader.WithoutLeader();
        var stranger = new GroupMemberView(SampleCluster.Id2, "other", new NodeAddress("127.0.61.9"), MemberLiveness.Alive, "", Detail, 0);
        return view with
        {
            Reasons = [Sentence],
            Switchover = Detail,
            GroupsWhenRead = new(() => [new GroupView(new ServiceGroup("other"), [], ElectionStatus.Running, null, 0, [stranger])]),
            Members =
            [
                .. view.Members.Select(member => member with
                {
                    Health = MemberHealth.Critical,
                    Problems = [Sentence],
                    Activity = Detail,
                    AgentVersion = Detail,
                    MysqlVersion = Detail,
                    RingKeys = [Detail],
                    NeedsReboot = new RebootNeed(DateTimeOffset.UnixEpoch, Detail),
                }),
            ],
        };
    }

    [GeneratedRegex("{[^}]+}")]
    private static partial Regex Parameter();
}
