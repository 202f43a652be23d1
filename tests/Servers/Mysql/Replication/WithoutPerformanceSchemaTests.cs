using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

/// <summary>Servers that expose little about their sessions, because performance_schema is off.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class WithoutPerformanceSchemaTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Theory]
    [InlineData("performance_schema")]
    [InlineData("performance_schema_consumer_events_transactions_current")]
    public async Task A_demoted_leader_prepares_no_transaction_and_its_followers_keep_receiving(string off)
    {
        await using var nodes = await StartAsync(off);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.ClientDoesAsync("CREATE DATABASE t", "CREATE TABLE t.a (i INT PRIMARY KEY)");
        await using var within = await leader.ClientAsync();
        await within.ExecuteAsync("XA START 'w'");
        await within.ExecuteAsync("INSERT INTO t.a VALUES (1)");
        await within.ExecuteAsync("XA END 'w'");
        var final = (await leader.Server.DemoteAsync(TimeSpan.FromSeconds(10), CancellationToken.None)).OrThrow().Final;
        var refused = await Record.ExceptionAsync(() => within.ExecuteAsync("XA PREPARE 'w'"));
        Assert.True(refused is DbException or IOException, $"it was prepared: {refused}");
        Assert.Equal(final, (await leader.StatusAsync()).Executed);
        Assert.Equal(ReplicationState.On, (await follower.StatusAsync()).Receiver.State);
    }

    [Fact]
    public async Task A_member_that_is_locked_out_receives_nothing_more()
    {
        await using var nodes = await StartAsync("performance_schema");
        _ = (await nodes[0].Server.LockOutAsync(MysqldTemplate.Accounts.Replication.User, TestNode.Within(40))).OrThrow();
        _ = await nodes[1].UntilAsync("turned away", s => s.Receiver is { State: ReplicationState.Connecting, ErrorNumber: 3118 });
    }

    private async Task<TestNodes> StartAsync(string off)
    {
        var nodes = await TestNodes.StartAsync(
            template, 2, o => o with { Settings = ImmutableSortedDictionary.CreateRange([KeyValuePair.Create(off, "OFF")]) });
        await nodes[0].LeadAsync(acknowledgements: 1);
        _ = await nodes[1].FollowAsync(nodes[0]);
        return nodes;
    }
}
