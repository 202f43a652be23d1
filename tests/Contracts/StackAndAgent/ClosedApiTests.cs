using MySqlHa.Api;
using MySqlHa.Cli;
using MySqlHa.Configuration;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Infra.Stacks;
using Xunit;

namespace MySqlHa.Tests.Contracts.StackAndAgent;

/// <summary>The stack has no token, and works with agents that show little without one.</summary>
public sealed class ClosedApiTests
{
    [Theory]
    [InlineData("all", "{}", false, false)]
    [InlineData("census", "{}", true, false)]
    [InlineData("census", """{"api": {"tls": "required"}}""", true, true)]
    public void The_key_reaches_the_agent_beside_the_other_keys_of_its_api(string value, string agent, bool isCensusOnly, bool needsTls)
    {
        var plan = Good.Plan(("withoutToken", value), ("agent", agent));
        var api = AgentOptionsFile.Read(AgentYaml.Render(plan, plan.Nodes[0]), "agent.yaml", AgentContractTests.NoFlags).Api;
        Assert.Equal(new ApiSettings(Paths.Tokens, TlsRequired: needsTls) { CensusOnly = isCensusOnly }, api);
    }

    [Fact]
    public void Commands_look_for_the_ring_key_where_the_stack_puts_it() => Assert.Equal(Paths.RingKey, Credentials.UsualKey);

    [Fact]
    public async Task Leader_health_and_reboots_are_read_from_the_strictest_api()
    {
        var access = new AccessOptions { CensusOnly = true, ReadNeedsToken = true, TlsRequired = true };
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, access);
        CensusNode[] nodes = [new("node1", "127.0.0.83", ""), new("node2", api.Address.Host, "")];
        var census = new HttpCensus(api.Address.Port);
        Assert.Equal(nodes[1], await census.LeaderAsync(nodes, TimeSpan.FromSeconds(30)));
        Assert.Equal([nodes[0]], await census.UnhealthyAsync(nodes));
        Assert.Empty(await census.PendingRebootsAsync(nodes));

        var need = new RebootNeed(DateTimeOffset.UnixEpoch.AddYears(56), "updates of libc6");
        api.View = api.View.With(SampleCluster.Id1, member => member with { NeedsReboot = need });
        Assert.Equal([new PendingReboot("node2", need.Since)], await census.PendingRebootsAsync(nodes));
        _ = await Assert.ThrowsAsync<HttpRequestException>(() => census.PendingRebootsAsync([nodes[0]]));
    }
}
