using System.Collections.Concurrent;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>Account statements on a leader that has no follower.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class AccountGateTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const int Interrupted = 1317;
    private readonly ConcurrentQueue<string> _interrupted = new();

    [Fact]
    public async Task Account_statements_wait_while_a_follower_logs_in()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync("CREATE DATABASE shop", "CREATE USER ann, bob, carl, dora", "CREATE ROLE staff");
        _ = (await leader.Server.SetAcknowledgementsAsync(1, TestNode.Within(40))).OrThrow();
        await CloseAsync(leader);
        string[] statements =
        [
            "CREATE USER later", "GRANT SELECT ON shop.* TO ann", "ALTER USER ann ACCOUNT LOCK", "DROP USER bob",
            "RENAME USER carl TO karl", "GRANT staff TO dora", "REVOKE IF EXISTS INSERT ON shop.* FROM dora", "CREATE ROLE guests",
        ];
        var clients = Task.WhenAll(statements.Select(statement => leader.ClientDoesAsync(statement)));
        await AwaitLocksAsync(leader, "PENDING", statements.Length);

        _ = await follower.FollowAsync(leader);
        var attached = await leader.UntilAsync("the follower is attached", s => s.SemiSync.SourceClients == 1);
        Assert.Equal((false, 0), (attached.LoginsWait, attached.SemiSync.WaitSessions));
        leader.Server.AccountGate.Open();
        await clients.WaitAsync(TestNode.Within(30));
        Assert.Empty(_interrupted);
    }

    [Fact]
    public async Task Agent_statements_pass_and_client_statements_are_interrupted_for_them_or_on_request()
    {
        await using var leader = await TestNode.StartAsync(template, 1);
        await leader.LeadAsync(acknowledgements: 1);
        await CloseAsync(leader);
        var before = leader.ClientDoesAsync("CREATE USER early");
        await AwaitLocksAsync(leader, "PENDING", 1);

        _ = (await leader.Server.SetAccessAsync([new MysqlAccount("newcomer", "a password")], [], TestNode.Within(40))).OrThrow();
        await AssertInterruptedAsync(before);

        var after = leader.ClientDoesAsync("CREATE USER late");
        await AwaitLocksAsync(leader, "PENDING", 1);
        Hold(leader, interrupts: true);
        await AssertInterruptedAsync(after);
        Assert.Equal("newcomer", await leader.ClientReadsAsync(
            "(SELECT GROUP_CONCAT(user) FROM mysql.user WHERE user IN ('early', 'late', 'newcomer'))"));
        Assert.Contains(_interrupted, text => text.Contains(" of app@", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Without_performance_schema_account_statements_are_recognised_by_their_text()
    {
        await using var leader = await TestNode.StartAsync(
            template, 1, o => o with { Settings = o.Settings.Add("performance_schema", "OFF") });
        await leader.LeadAsync(acknowledgements: 1);
        await using var agent = await leader.AgentAsync();
        Task FindsAsync(string what, string query) =>
            Eventually.ReadAsync(what, () => agent.QueryAsync(query), rows => rows.Length > 0, seconds: 30);
        Hold(leader, interrupts: false);
        await FindsAsync("the table is locked", "SHOW OPEN TABLES FROM mysql WHERE `Table` = 'columns_priv' AND In_use > 0");
        var client = leader.ClientDoesAsync("/* a\nframework */ create\n user early");
        await FindsAsync("it waits", "SELECT ID FROM information_schema.PROCESSLIST WHERE STATE = 'Waiting for table metadata lock'");

        _ = (await leader.Server.SetAccessAsync([new MysqlAccount("newcomer", "a password")], [], TestNode.Within(40))).OrThrow();
        await AssertInterruptedAsync(client);
        Assert.Equal("newcomer", await leader.ClientReadsAsync(
            "(SELECT GROUP_CONCAT(user) FROM mysql.user WHERE user IN ('early', 'newcomer'))"));
    }

    private static async Task AssertInterruptedAsync(Task statement)
    {
        var error = await Assert.ThrowsAnyAsync<DbException>(() => statement.WaitAsync(TestNode.Within(40)));
        Assert.Equal(Interrupted, MysqlDriver.ErrorNumber(error));
    }

    private static async Task AwaitLocksAsync(TestNode leader, string status, int count)
    {
        await using var agent = await leader.AgentAsync();
        var query = "SELECT COUNT(*) AS n FROM performance_schema.metadata_locks"
            + $" WHERE OBJECT_NAME = 'columns_priv' AND LOCK_STATUS = '{status}'";
        _ = await Eventually.ReadAsync(
            $"{count} locks are {status}", async () => (await agent.RowAsync(query)).Number("n"), found => found == count, seconds: 30);
    }

    private Task CloseAsync(TestNode leader)
    {
        Hold(leader, interrupts: false);
        return AwaitLocksAsync(leader, "GRANTED", 1);
    }

    private void Hold(TestNode leader, bool interrupts) =>
        leader.Server.AccountGate.Hold(interrupts, what => _interrupted.Enqueue(what.Text));
}
