using MySqlHa.Administration;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>A replica that may read the leader's log, as a link's source does, cannot acknowledge commits in place of a member.</summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ChangeReadersTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string Reader = LeaderLog.WayBackUser;
    private const string MayRead = $"Repl_slave_priv FROM mysql.user WHERE User = '{Reader}'";
    private static readonly AccountOrder Order = TestNode.Order("reader's");

    [Theory]
    [InlineData("ON")]
    [InlineData("OFF")]
    public async Task A_reader_that_acknowledges_is_killed_and_cannot_reconnect_to_any_node(string performanceSchema)
    {
        await using var nodes = await TestNodes.StartAsync(
            template, 3, o => o with { Settings = o.Settings.Add("performance_schema", performanceSchema) });
        var (leader, follower, reader) = (nodes[0], nodes[1], nodes[2]);
        await leader.LeadAsync(acknowledgements: 1);
        _ = await follower.FollowAsync(leader);
        await AddAccountAsync(leader);

        await ReadAsync(reader, leader, acknowledge: false);
        Assert.Empty(await ReconcileAsync(leader));
        _ = await reader.Server.PromiseAsync(TestNode.Within(40));
        await ReadAsync(reader, leader, acknowledge: true);
        _ = await leader.UntilAsync("the reader counts", s => s.SemiSync.SourceClients == 2);

        Assert.Contains("reader-ended", await ReconcileAsync(leader));

        _ = await reader.UntilAsync("turned away", s => s.Receiver is { State: not ReplicationState.On, ErrorNumber: > 0 });
        Assert.Empty(await ReconcileAsync(leader));
        var status = await leader.StatusAsync();
        Assert.Equal(1, status.SemiSync.SourceClients);
        _ = await follower.UntilAsync("all applied", s => s.Executed.Contains(status.Executed));
        Assert.Equal("N", await follower.ClientReadsAsync(MayRead));

        await leader.AgentDoesAsync($"DROP USER '{Reader}'");
        await AddAccountAsync(leader);
        _ = await reader.Server.PromiseAsync(TestNode.Within(40));
        await ReadAsync(reader, leader, acknowledge: false);
    }

    [Fact]
    public async Task An_already_connected_reader_does_not_acknowledge_a_leaders_first_marker()
    {
        await using var nodes = await TestNodes.StartAsync(template, 3);
        var (leader, follower, reader) = (nodes[0], nodes[1], nodes[2]);
        await leader.LeadAsync(acknowledgements: 0);
        await AddAccountAsync(leader);
        await leader.AgentDoesAsync("SET GLOBAL super_read_only = ON");
        await ReadAsync(reader, leader, acknowledge: true);
        await leader.LeadAsync(acknowledgements: 1);
        _ = await leader.UntilAsync("the reader counts", s => s.SemiSync.SourceClients == 1);

        var marker = leader.Server.MarkerAsync(2, TestNode.Within(90));

        _ = await leader.UntilAsync("the marker waits", s => s.SemiSync is { SourceClients: 0, WaitSessions: 1 });
        Assert.Equal(["reader-ended"], await ReconcileAsync(leader));
        Assert.False(marker.IsCompleted);
        _ = await follower.FollowAsync(leader);
        _ = (await marker).OrThrow();
    }

    private static Task AddAccountAsync(TestNode leader) =>
        leader.AgentDoesAsync($"CREATE USER '{Reader}' IDENTIFIED BY 'reader''s'; GRANT REPLICATION SLAVE ON *.* TO '{Reader}'");

    private static async Task ReadAsync(TestNode reader, TestNode source, bool acknowledge)
    {
        var all = (await source.StatusAsync()).Executed;
        _ = await reader.Server.FollowAsync(
            reader.OrderTo(source, acknowledge) with { User = Reader, Password = "reader's" }, TestNode.Within(40));
        _ = await reader.UntilAsync("it has read everything", s => s.Executed.Contains(all));
    }

    private static async Task<IEnumerable<string>> ReconcileAsync(TestNode leader) =>
        (await leader.Server.FixAccountsAsync(Order, TestNode.Within(40))).OrThrow().Select(r => r.Code);
}
