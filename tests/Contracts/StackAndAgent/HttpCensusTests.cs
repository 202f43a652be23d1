using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using MySqlHa.Infra.Census;
using MySqlHa.Tests.Fixtures.Api;
using Xunit;

namespace MySqlHa.Tests.Contracts.StackAndAgent;

public sealed class HttpCensusTests
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task The_leader_is_found_through_the_real_api()
    {
        // One port for all, as on machines; each node has an address of its own.
        await using var leader = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        var nodes = new[]
        {
            new CensusNode("node1", "127.0.0.83", "10.20.0.11"),
            new CensusNode("node2", leader.Address.Host, "10.20.1.11"),
        };

        Assert.Equal("node2", (await new HttpCensus(leader.Address.Port).LeaderAsync(nodes, Long)).Name);
    }

    [Fact]
    public async Task If_two_nodes_claim_to_lead_the_newer_epoch_wins()
    {
        await using var old = await FakeAgent.StartAsync("127.0.0.81", 0, () => (200, """{"epoch": 4, "reasons": []}"""));
        await using var current = await FakeAgent.StartAsync("127.0.0.82", old.Port, () => (200, """{"epoch": 5, "reasons": []}"""));
        CensusNode[] nodes = [new("node1", "127.0.0.81", ""), new("node2", "127.0.0.82", "")];

        Assert.Equal("node2", (await new HttpCensus(old.Port).LeaderAsync(nodes, Long)).Name);
    }

    [Fact]
    public async Task A_node_that_does_not_answer_is_not_healthy()
    {
        await using var well = await FakeAgent.StartAsync("127.0.0.81", 0, () => (200, """{"reasons": []}"""));
        await using var unwell = await FakeAgent.StartAsync("127.0.0.82", well.Port, () => (503, """{"reasons": []}"""));
        CensusNode[] nodes = [new("node1", "127.0.0.81", ""), new("node2", "127.0.0.82", ""), new("node3", "127.0.0.83", "")];
        var census = new HttpCensus(well.Port);

        Assert.Equal(["node2", "node3"], (await census.UnhealthyAsync(nodes)).Select(n => n.Name));
        Assert.Equal([nodes[2]], await census.UnhealthyAsync([nodes[2]]));
    }

    [Fact]
    public async Task The_census_waits_for_a_leader()
    {
        var asked = 0;
        await using var agent = await FakeAgent.StartAsync(
            "127.0.0.81",
            0,
            () => Interlocked.Increment(ref asked) < 3 ? (503, """{"epoch": 1, "reasons": []}""") : (200, """{"epoch": 2}"""));

        Assert.Equal("node1", (await new HttpCensus(agent.Port).LeaderAsync([new("node1", "127.0.0.81", "")], Long)).Name);
        Assert.Equal(3, asked);
    }

    [Fact]
    public async Task On_timeout_the_error_has_each_nodes_last_answer()
    {
        const string Body = """
            {
              "epoch": 3,
              "reasons": [{"code": "no-leader", "text": "there is no leader"}, {"code": "q", "text": "1 of 3: waiting for a quorum"}]
            }
            """;
        await using var agent = await FakeAgent.StartAsync("127.0.0.81", 0, () => (503, Body));
        await using var stranger = await FakeAgent.StartAsync("127.0.0.82", agent.Port, () => (200, "<html>"));
        CensusNode[] nodes =
            [new("node1", "127.0.0.81", ""), new("node2", "127.0.0.82", ""), new("node3", "127.0.0.83", ""), new("node4", "", "")];

        Task<NoLeaderException> AskAsync(double seconds) => Assert.ThrowsAsync<NoLeaderException>(
            () => new HttpCensus(agent.Port).LeaderAsync(nodes, TimeSpan.FromSeconds(seconds)));
        var failure = await AskAsync(2);
        // On a busy machine nobody may have answered by then.
        failure = failure.Message.Contains("quorum", StringComparison.Ordinal) ? failure : await AskAsync(30);

        Assert.Matches("^No node leads after (2|30) s\\.", failure.Message);
        Assert.Contains("node1 (127.0.0.81): there is no leader, 1 of 3: waiting for a quorum;", failure.Message, StringComparison.Ordinal);
        Assert.Contains("node2 (127.0.0.82): does not answer like an agent;", failure.Message, StringComparison.Ordinal);
        Assert.Contains("node3 (127.0.0.83): does not answer (Connection refused)", failure.Message, StringComparison.Ordinal);
        Assert.Contains("node4 (): has no public address: check its machine in AWS.", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', failure.Message);
    }

    [Fact]
    public async Task The_chosen_member_is_the_leader_or_has_the_newest_epoch_and_is_never_a_silent_node()
    {
        var leads = 503;
        await using var leader = await FakeAgent.StartAsync("127.0.0.81", 0, () => (leads, """{"epoch": 4, "reasons": []}"""));
        await using var newer = await FakeAgent.StartAsync("127.0.0.82", leader.Port, () => (503, """{"epoch": 5, "reasons": []}"""));
        await using var stranger = await FakeAgent.StartAsync("127.0.0.83", leader.Port, () => (200, "<html>"));
        CensusNode[] silent = [new("node3", "127.0.0.83", ""), new("node4", "127.0.0.84", "")];
        CensusNode[] nodes = [.. silent, new("node1", "127.0.0.81", ""), new("node2", "127.0.0.82", "")];
        var census = new HttpCensus(leader.Port);

        Assert.Equal("node2", (await census.MemberAsync(nodes))!.Name);
        leads = 200;
        Assert.Equal("node1", (await census.MemberAsync(nodes))!.Name);
        Assert.Null(await census.MemberAsync(silent));
    }

    /// <summary>Answers /leader with the response that the test supplies.</summary>
    private sealed class FakeAgent(WebApplication app, int port) : IAsyncDisposable
    {
        public int Port { get; } = port;

        public static async Task<FakeAgent> StartAsync(string address, int port, Func<(int Status, string Body)> answer)
        {
            var builder = WebApplication.CreateSlimBuilder();
            var app = builder.Build();
            app.Urls.Add($"http://{address}:{port}");
            app.MapGet("/{what}", async (HttpContext context) =>
            {
                var (status, body) = answer();
                context.Response.StatusCode = status;
                await context.Response.WriteAsync(body);
            });
            await app.StartAsync();
            return new FakeAgent(app, new Uri(app.Urls.Single()).Port);
        }

        public ValueTask DisposeAsync() => app.DisposeAsync();
    }
}
