using MySqlConnector;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Units.ClientPackage.FakeMysqld;

namespace MySqlHa.Tests.Units.ClientPackage;

/// <summary>How the client chooses the node for a connection.</summary>
public sealed class NodeTests
{
    [Fact]
    public async Task A_node_that_refuses_connections_is_skipped()
    {
        await using var env = new ClientFixture(nodes: 2);
        await env[0].DisposeAsync();
        await using var connection = env.Source.CreateConnection();
        await connection.OpenAsync();
        Assert.Equal(1, env[1].Logins);
    }

    [Fact]
    public async Task An_unresponsive_node_costs_only_one_timeout()
    {
        await using var env = new ClientFixture(nodes: 2, "Connection Timeout=3");
        env[0].Silent = true;
        await using (var connection = await env.Source.OpenConnectionAsync())
        {
            Assert.Equal(1, env[1].Logins);
        }

        await using (var connection = env.Source.CreateConnection())
        {
            await connection.OpenAsync();
        }

        Assert.Equal(1, env[0].Logins);
    }

    [Fact]
    public async Task A_full_pool_does_not_open_a_second_one()
    {
        await using var env = new ClientFixture(nodes: 2, "Maximum Pool Size=1;Connection Timeout=3");
        await using var first = await env.Source.OpenConnectionAsync();
        await using (var second = env.Source.CreateConnection())
        {
            _ = await Assert.ThrowsAsync<MySqlException>(() => second.OpenAsync());
        }

        await first.CloseAsync();
        await using var third = await env.Source.OpenConnectionAsync();
        Assert.Equal((1, 0), (env[0].Logins, env[1].Logins));
    }

    [Fact]
    public async Task Opening_waits_for_a_new_leader()
    {
        await using var env = new ClientFixture();
        env[0].Refusal = Answer.Error(1053, "no writable leader for 2 s");
        var opening = env.Source.OpenConnectionAsync();
        await Eventually.HoldsAsync("the login is repeated", () => env[0].Logins >= 3);

        env[0].Refusal = null;
        await using var connection = await opening;
        Assert.Equal(System.Data.ConnectionState.Open, connection.State);
    }

    [Fact]
    public async Task A_wrong_password_fails_at_once()
    {
        await using var env = new ClientFixture();
        env[0].Refusal = Answer.Error(1045, "Access denied for user 'app'@'127.0.0.1' (using password: YES)");
        var error = await Assert.ThrowsAsync<MySqlException>(async () => await env.Source.OpenConnectionAsync());
        Assert.Equal(1045, error.Number);
        Assert.Equal(1, env[0].Logins);
    }

    [Fact]
    public async Task Opening_synchronously_also_waits_for_a_new_leader()
    {
        await using var env = new ClientFixture();
        env[0].Refusal = Answer.Error(1053, "no writable leader for 2 s");
        var opening = Task.Run(env.Source.OpenConnection);
        await Eventually.HoldsAsync("the login is repeated", () => env[0].Logins >= 2);

        env[0].Refusal = null;
        await using var connection = await opening;
        Assert.Equal(System.Data.ConnectionState.Open, connection.State);
    }

    [Fact]
    public async Task Cancellation_ends_the_wait()
    {
        await using var env = new ClientFixture();
        env[0].Refusal = Answer.Error(1053, "no writable leader for 2 s");
        using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));
        _ = await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await env.Source.OpenConnectionAsync(timeout.Token));
    }
}
