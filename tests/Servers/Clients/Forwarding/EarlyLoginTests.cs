using Microsoft.Extensions.Logging.Abstractions;
using MySqlHa.Connections;
using MySqlHa.Forwarding;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Forwarding;

/// <summary>A proxy client logs in to the next leader before that server is writable.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class EarlyLoginTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    /// <summary>
    /// The server has no cached hash for the account, so it requests the password and hashes it before the client is released. With an
    /// announced successor the client also receives the login's OK; any statement that the driver then sends waits.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_account_is_authenticated_before_the_leader_is_writable(bool announced)
    {
        await using var next = await TestNode.StartAsync(template, 1);
        _ = (await next.Server.OpenToClientsAsync(() => true, TestNode.Within(40))).OrThrow();
        using var proxy = ClientProxy.Start(
            new ProxyOptions("127.0.0.1", 0, 0) { Timeout = TimeSpan.FromSeconds(15) }, NullLogger.Instance);
        var (id, account) = (NodeId.Parse(new string('a', 32)), MysqldTemplate.Accounts.Application!);
        var target = new RouteTarget(id, "next", next.Options.Host, next.Options.Port);
        proxy.Follow(announced
            ? new ClientRoutes(0, null, [], [id]) { Successor = target, SuccessorEpoch = 1 }
            : new ClientRoutes(1, null, [], [id]) { Next = target });
        await using var client = MysqlDriver.Remote("127.0.0.1", proxy.ReadWritePort, account.User, account.Password);
        var login = MysqlDriver.OpenAsync(client);
        await using var agent = MysqlDriver.Local(
            next.Options.Socket, MysqldTemplate.Accounts.Agent.User, MysqldTemplate.Accounts.Agent.Password);
        await MysqlDriver.OpenAsync(agent).WaitAsync(TestNode.Within(40));

        // A session in the middle of its login has no user yet, or the command "Connect".
        await Eventually.HoldsAsync("the client is logged in", async () => (await agent.RowAsync(
            $"SELECT COUNT(*) AS n FROM performance_schema.threads WHERE PROCESSLIST_USER = '{account.User}'"
            + " AND PROCESSLIST_COMMAND = 'Sleep'"))
            .Number("n") == 1);
        Assert.True(announced || !login.IsCompleted);
        proxy.Follow(new ClientRoutes(1, target, [], [id]));
        await login.WaitAsync(TestNode.Within(40));
        Assert.Equal(1, (await client.RowAsync("SELECT 1 AS n")).Number("n"));
    }
}
