using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>Compares the counted clients and reads with a known load.</summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ClientCounterTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task Plain_prepared_and_stored_selects_of_clients_count_and_those_of_the_agent_do_not()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        await nodes[0].LeadAsync(0);
        await using var counter = new ClientCounter(TestNode.Access(nodes[0].Options));
        Task<ClientCount?> CountAsync() => counter.CountAsync(TestNode.Within(30));
        Assert.Equal(new ClientCount(0, null), await CountAsync());
        _ = await nodes[0].StatusAsync();
        await nodes[0].AgentDoesAsync("SELECT 1");
        Assert.Equal(new ClientCount(0, 0), await CountAsync());

        await using var client = await nodes[0].ClientAsync();
        await client.ExecuteAsync("CREATE DATABASE t; CREATE PROCEDURE t.p() SELECT 1");
        _ = await CountAsync();
        await client.ExecuteAsync("SELECT 1 UNION SELECT 2; SET @a = 1; CALL t.p()");
        await using var prepared = client.CreateCommand();
        prepared.CommandText = "SELECT 3";
        await prepared.PrepareAsync();
        _ = await prepared.ExecuteScalarAsync();
        Assert.Equal(new ClientCount(1, 4), await CountAsync());

        await nodes[0].KillAsync();
        Assert.Null(await CountAsync());
        await nodes[0].StartAgainAsync();
        Assert.Equal(new ClientCount(0, null), await CountAsync());
    }
}
