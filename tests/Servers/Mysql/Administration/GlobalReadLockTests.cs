using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>A backup holds a global read lock on a leader, or on a follower that is promoted.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class GlobalReadLockTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task Promotion_kills_a_reader_that_holds_a_global_read_lock()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(acknowledgements: 0);
        var account = MysqldTemplate.Accounts.Application!.User;
        await node.AgentDoesAsync($"GRANT RELOAD ON *.* TO '{account}'");
        await node.AgentDoesAsync("SET GLOBAL super_read_only = ON");
        await using var backup = await node.ClientAsync();
        await backup.ExecuteAsync("FLUSH TABLES WITH READ LOCK");
        await node.LeadAsync(acknowledgements: 0);
        _ = (await node.Server.MarkerAsync(1, TestNode.Within(40))).OrThrow();
        var ended = await Record.ExceptionAsync(() => backup.ExecuteAsync("SELECT 1"));
        Assert.True(ended is DbException or IOException, $"the backup was not killed: {ended}");
    }

    [Fact]
    public async Task A_lock_on_a_leader_is_ended_only_if_it_is_old_and_blocks_a_write()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(acknowledgements: 0);
        await using var backup = await node.ClientAsync();
        await backup.ExecuteAsync("FLUSH TABLES WITH READ LOCK");
        Assert.Empty(await EndAsync(TimeSpan.Zero));

        var write = Task.Run(() => node.ClientDoesAsync("CREATE DATABASE shop"));
        const string Waiting = "COUNT(*) FROM performance_schema.processlist WHERE STATE = 'Waiting for global read lock'";
        await Eventually.HoldsAsync("the write waits", async () => await node.ClientReadsAsync(Waiting) == "1");
        Assert.Empty(await EndAsync(TimeSpan.FromHours(1)));

        Assert.Equal(["session-ended"], await EndAsync(TimeSpan.FromMilliseconds(1)));
        await write.WaitAsync(TestNode.Within(40));

        async Task<IEnumerable<string>> EndAsync(TimeSpan limit) =>
            (await node.Server.EndReadLocksAsync(limit, TestNode.Within(40))).OrThrow().Select(r => r.Code);
    }
}
