using MySqlConnector;
using Xunit;
using static MySqlHa.Tests.Unit.Client.FakeMysqld;

namespace MySqlHa.Tests.Unit.Client;

/// <summary>How the client chooses the node for a connection.</summary>
public sealed class NodeTests
{
    [Fact]
    public async Task A_node_that_refuses_connections_is_passed_over_by_each_connection()
    {
        await using var room = new ClientRoom(nodes: 2);
        await room[0].DisposeAsync();
        await using var connection = room.Source.CreateConnection();
        await connection.OpenAsync();
        Assert.Equal(1, room[1].Logins);
    }

    [Fact]
    public async Task A_silent_node_is_waited_for_once()
    {
        await using var room = new ClientRoom(nodes: 2, "Connection Timeout=3");
        room[0].Silent = true;
        await using (var connection = await room.Source.OpenConnectionAsync())
        {
            Assert.Equal(1, room[1].Logins);
        }

        await using (var connection = room.Source.CreateConnection())
        {
            await connection.OpenAsync();
        }

        Assert.Equal(1, room[0].Logins);
    }

    [Fact]
    public async Task A_full_pool_does_not_open_a_second_one()
    {
        await using var room = new ClientRoom(nodes: 2, "Maximum Pool Size=1;Connection Timeout=3");
        await using var first = await room.Source.OpenConnectionAsync();
        await using (var second = room.Source.CreateConnection())
        {
            _ = await Assert.ThrowsAsync<MySqlException>(() => second.OpenAsync());
        }

        await first.CloseAsync();
        await using var third = await room.Source.OpenConnectionAsync();
        Assert.Equal((1, 0), (room[0].Logins, room[1].Logins));
    }

    [Fact]
    public async Task Opening_waits_for_a_new_leader()
    {
        await using var room = new ClientRoom();
        room[0].Refusal = Answer.Error(1053, "no writable leader for 2 s");
        var opening = room.Source.OpenConnectionAsync();
        while (room[0].Logins < 3)
        {
            await Task.Delay(5);
        }

        room[0].Refusal = null;
        await using var connection = await opening;
        Assert.Equal(System.Data.ConnectionState.Open, connection.State);
    }

    [Fact]
    public async Task A_wrong_password_is_told_at_once()
    {
        await using var room = new ClientRoom();
        room[0].Refusal = Answer.Error(1045, "Access denied for user 'app'@'127.0.0.1' (using password: YES)");
        var error = await Assert.ThrowsAsync<MySqlException>(async () => await room.Source.OpenConnectionAsync());
        Assert.Equal(1045, error.Number);
        Assert.Equal(1, room[0].Logins);
    }

    [Fact]
    public async Task Opening_without_a_task_waits_too()
    {
        await using var room = new ClientRoom();
        room[0].Refusal = Answer.Error(1053, "no writable leader for 2 s");
        var opening = Task.Run(room.Source.OpenConnection);
        while (room[0].Logins < 2)
        {
            await Task.Delay(5);
        }

        room[0].Refusal = null;
        await using var connection = await opening;
        Assert.Equal(System.Data.ConnectionState.Open, connection.State);
    }

    [Fact]
    public async Task A_caller_who_cancels_waits_no_longer()
    {
        await using var room = new ClientRoom();
        room[0].Refusal = Answer.Error(1053, "no writable leader for 2 s");
        using var impatience = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));
        _ = await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await room.Source.OpenConnectionAsync(impatience.Token));
    }
}
