using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Fixtures.ServerHarness;
using Xunit;

namespace MySqlHa.Tests.Servers.Harness;

/// <summary>Two servers that the tests of a class share. Each test uses a schema of its own.</summary>
public sealed class LeaderAndFollower : IAsyncLifetime
{
    private readonly MysqldTemplate _template = new();
    private TestNodes _nodes = null!;

    internal TestNode Leader => _nodes[0];

    internal TestNode Follower => _nodes[1];

    internal ServerAccess ToLeader => ServerAccess.At(Leader.Options.Host, Leader.Options.Port, MysqldTemplate.Accounts.Cloning);

    public async ValueTask InitializeAsync()
    {
        await _template.InitializeAsync();
        _nodes = await TestNodes.StartAsync(_template, 2);
        await Leader.LeadAsync(acknowledgements: 1);
        _ = await Follower.FollowAsync(Leader);
    }

    public async ValueTask DisposeAsync()
    {
        await _nodes.DisposeAsync();
        await _template.DisposeAsync();
    }

    /// <summary>Creates a schema on both servers, and then changes it on the follower alone.</summary>
    internal async Task CreateAsync(string schema, string create, string plant = "DO 0")
    {
        await Leader.ClientDoesAsync($"CREATE SCHEMA {schema}; USE {schema}; {create}");
        await CatchUpAsync();
        await Follower.AgentDoesAsync(new PlantedDifference(schema, "", plant, "").PlantOnFollower);
    }

    internal LiveComparer Comparer() => new(ToLeader, TestNode.Access(Follower.Options), TestNode.Within(300));

    internal async Task RepairAsync(params TableName[] tables)
    {
        var repair = new TableRepair(ToLeader, TestNode.Access(Follower.Options), _ => Task.CompletedTask, TestNode.Within(300));
        Assert.Equal("done", ServerCalls.Sentence(await repair.RunAsync(tables)));
    }

    internal async Task AssertEqualAsync(string schema)
    {
        await CatchUpAsync();
        await using var leader = await Leader.ClientAsync();
        await using var follower = await Follower.ClientAsync();
        Assert.Equal(await SchemaContents.ReadAsync(leader, schema), await SchemaContents.ReadAsync(follower, schema));
    }

    private async Task CatchUpAsync()
    {
        var status = await Leader.StatusAsync();
        _ = (await Follower.Server.WaitForAsync(status.Executed, TestNode.Within(60))).OrThrow();
    }
}
