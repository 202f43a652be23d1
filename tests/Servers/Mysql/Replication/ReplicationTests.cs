using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

public sealed class ReplicationTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task A_follower_acknowledges_applies_and_refuses_writes_of_the_application()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 1);
        var following = await follower.FollowAsync(leader);
        Assert.True(following is { Acknowledging: true, Receiver.State: ReplicationState.On }, following.ToString());

        await leader.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)",
            "INSERT INTO shop.orders VALUES (1)");
        var source = await leader.StatusAsync();
        Assert.Equal(1, source.SemiSync.SourceClients);
        var status = await follower.UntilAsync("all applied", s => s.Executed.Equals(source.Executed));
        Assert.Equal(TimeSpan.Zero, status.Lag);
        Assert.True(status.SemiSync is { ReplicaActive: true, SourceEnabled: false });
        Assert.Equal(source.ServerUuid, status.Receiver.SourceUuid);
        Assert.Equal("1", await follower.ClientReadsAsync("COUNT(*) FROM shop.orders"));
        var refused = await Assert.ThrowsAnyAsync<DbException>(() => follower.ClientDoesAsync("INSERT INTO shop.orders VALUES (2)"));
        Assert.Equal(1290, MysqlDriver.ErrorNumber(refused));
        var system = await Assert.ThrowsAnyAsync<DbException>(() => leader.ClientDoesAsync("UPDATE mysql.user SET account_locked = 'N'"));
        Assert.Equal(1142, MysqlDriver.ErrorNumber(system));

        // Following again changes nothing.
        Assert.True((await follower.FollowAsync(leader)) is { KeptRelayLog: true, Acknowledging: true });
    }

    /// <summary>By default a receiver drops events with its own server_id, so the server would never get them back.</summary>
    [Fact]
    public async Task A_server_that_lost_its_data_receives_its_own_earlier_transactions()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (first, second) = (nodes[0], nodes[1]);
        await first.LeadAsync(acknowledgements: 0);
        _ = await second.FollowAsync(first);
        await first.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)",
            "INSERT INTO shop.orders VALUES (1)");
        var written = (await first.StatusAsync()).Executed;
        _ = await second.UntilAsync("all applied", s => s.Executed.Contains(written));

        await first.KillAsync();
        Directory.Delete(first.Options.DataDirectory, recursive: true);
        template.CopyTo(first.Options);
        await first.StartAgainAsync();
        await second.LeadAsync(acknowledgements: 0);
        await second.ClientDoesAsync("INSERT INTO shop.orders VALUES (2)");
        _ = await first.FollowAsync(second);

        var all = (await second.StatusAsync()).Executed;
        Assert.True(all.Contains(written));
        _ = await first.UntilAsync("all applied", s => s.Executed.Equals(all));
        Assert.Equal("2", await first.ClientReadsAsync("COUNT(*) FROM shop.orders"));
        Assert.Equal("2", await second.ClientReadsAsync("COUNT(*) FROM shop.orders"));
    }

    [Fact]
    public async Task A_promise_lists_all_held_transactions_and_stops_the_receiver()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        _ = await follower.FollowAsync(leader);
        await leader.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        _ = await follower.UntilAsync("received", async s => s.Held.Contains((await leader.StatusAsync()).Executed));

        var promise = (await follower.Server.PromiseAsync(TestNode.Within(40))).OrThrow();
        await leader.ClientDoesAsync("INSERT INTO shop.orders VALUES (1)", "INSERT INTO shop.orders VALUES (2)");
        var status = await follower.UntilAsync("receiver off", s => s.Receiver.State == ReplicationState.Off);
        Assert.False(status.SemiSync.ReplicaEnabled);
        Assert.Equal(promise, status.Held);
        Assert.Equal(2, (await leader.StatusAsync()).Executed.Minus(status.Held).Count);
        Assert.Equal(promise, (await follower.Server.PromiseAsync(TestNode.Within(40))).OrThrow());
    }

    [Fact]
    public async Task A_server_is_promoted_only_when_all_it_received_is_applied()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await HoldBackOneTransactionAsync(leader, follower);
        await follower.AgentDoesAsync("STOP REPLICA IO_THREAD");
        await leader.KillAsync();
        var early = await follower.Server.PromoteAsync(new PromoteOrder(1, () => Task.FromResult(true)), TestNode.Within(40));
        Assert.Equal(RefusalReason.NotApplied, Assert.IsType<Outcome<Promoted>.Refused>(early).Refusal.Reason);
        Assert.True((await follower.StatusAsync()).SuperReadOnly);

        var held = (await follower.UntilAsync("applied", s => s.AllApplied)).Executed;
        var notAllowed = await follower.Server.PromoteAsync(new PromoteOrder(1, () => Task.FromResult(false)), TestNode.Within(40));
        Assert.Equal(RefusalReason.NoLongerAllowed, Assert.IsType<Outcome<Promoted>.Refused>(notAllowed).Refusal.Reason);
        Assert.True((await follower.StatusAsync()).SuperReadOnly);

        var promoted = (await follower.Server.PromoteAsync(
            new PromoteOrder(1, () => Task.FromResult(true)), TestNode.Within(40))).OrThrow();
        Assert.Equal(held, promoted.First);
        var status = await follower.StatusAsync();
        Assert.True(status is
        {
            SuperReadOnly: false, ReadOnly: false,
            SemiSync: { SourceEnabled: true, SourceActive: true, WaitCount: 1 }
        }, status.ToString());
        Assert.Equal(ReplicationState.Off, status.Receiver.State);
        _ = (await follower.Server.ForgetSourceAsync(TestNode.Within(40))).OrThrow();
        Assert.Equal(ReplicationState.None, (await follower.StatusAsync()).Receiver.State);
    }

    [Fact]
    public async Task A_restarted_server_applies_everything_that_it_promises()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await HoldBackOneTransactionAsync(leader, follower);
        await leader.KillAsync();
        await follower.KillAsync();
        await follower.StartAgainAsync();
        Assert.False((await follower.StatusAsync()).AllApplied);
        var promise = (await follower.Server.PromiseAsync(TestNode.Within(40))).OrThrow();
        Assert.Equal(promise, (await follower.UntilAsync("applied", s => s.AllApplied)).Executed);
        Assert.Equal(ReplicationState.Off, (await follower.StatusAsync()).Receiver.State);
    }

    [Fact]
    public async Task A_server_stays_closed_until_its_agent_has_persisted_the_promotion()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        var kept = new TaskCompletionSource();
        var order = new PromoteOrder(1, () => Task.FromResult(true)) { LockedOut = [MysqldTemplate.Accounts.Replication.User] };
        using var timeout = new CancellationTokenSource();
        var never = node.Server.PromoteAsync(order with { Recorded = kept.Task.WaitAsync(timeout.Token) }, TestNode.Within(40));
        Assert.False(await never.EndsWithinAsync(TimeSpan.FromMilliseconds(500)));
        await timeout.CancelAsync();
        Assert.IsNotType<Outcome<Promoted>.Done>(await never);
        Assert.True((await node.StatusAsync()).SuperReadOnly);

        // If the lease has expired, the server is not even partly opened to lock accounts.
        var late = await node.Server.PromoteAsync(order with { StillAllowed = () => Task.FromResult(false) }, TestNode.Within(40));
        Assert.Equal(RefusalReason.NoLongerAllowed, Assert.IsType<Outcome<Promoted>.Refused>(late).Refusal.Reason);
        Assert.True((await node.StatusAsync()).SuperReadOnly);
        _ = (await node.Server.PromoteAsync(order with { Recorded = Task.CompletedTask }, TestNode.Within(40))).OrThrow();
        Assert.False((await node.StatusAsync()).SuperReadOnly);
    }

    [Fact]
    public async Task A_locked_out_account_stays_out_until_it_is_let_in()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 1);
        _ = await follower.FollowAsync(leader);
        var user = MysqldTemplate.Accounts.Replication.User;
        _ = (await leader.Server.LockOutAsync(user, TestNode.Within(40))).OrThrow();
        _ = await follower.UntilAsync("turned away", s => s.Receiver is { State: ReplicationState.Connecting, ErrorNumber: 3118 });
        Assert.Equal(0, (await leader.StatusAsync()).SemiSync.SourceClients);
        Assert.True((await leader.StatusAsync()).Executed.IsEmpty);
        _ = (await leader.Server.LetInAsync(user, TestNode.Within(40))).OrThrow();
        _ = await follower.UntilAsync("attached again", s => s.Receiver.State == ReplicationState.On);
    }

    [Fact]
    public async Task A_new_agent_takes_the_lock_and_the_old_ones_opening_effects_are_refused()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        var old = node.Server;
        await using var now = new LocalServer(TestNode.Access(node.Options));
        _ = (await now.TakeLockAsync(TestNode.Within(40))).OrThrow();
        var broken = await old.PromoteAsync(new PromoteOrder(0, () => Task.FromResult(true)), TestNode.Within(40));
        Assert.IsType<Outcome<Promoted>.Unknown>(broken); // its connection was killed
        var late = await old.PromoteAsync(new PromoteOrder(0, () => Task.FromResult(true)), TestNode.Within(40));
        Assert.Equal(RefusalReason.LockLost, Assert.IsType<Outcome<Promoted>.Refused>(late).Refusal.Reason);
        Assert.True((await node.StatusAsync()).SuperReadOnly);
        _ = (await now.PromoteAsync(new PromoteOrder(0, () => Task.FromResult(true)), TestNode.Within(40))).OrThrow();
        Assert.False((await node.StatusAsync()).SuperReadOnly);
    }

    [Fact]
    public async Task Events_of_the_old_leader_are_enabled_on_the_new_one_with_their_definer()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        _ = await follower.FollowAsync(leader);
        await leader.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.ticks (id INT AUTO_INCREMENT PRIMARY KEY)",
            "CREATE EVENT shop.tick ON SCHEDULE EVERY 1 DAY DO INSERT INTO shop.ticks VALUES ()");
        var all = (await leader.StatusAsync()).Executed;
        _ = (await follower.Server.WaitForAsync(all, TestNode.Within(40))).OrThrow();
        await leader.KillAsync();
        await follower.LeadAsync(acknowledgements: 0);
        Assert.Equal(1, (await follower.Server.EnableEventsAsync(TestNode.Within(40))).OrThrow());
        Assert.Equal("ENABLED app@%", await follower.ClientReadsAsync("CONCAT(STATUS, ' ', DEFINER) FROM information_schema.EVENTS"));
        Assert.Equal(0, (await follower.Server.EnableEventsAsync(TestNode.Within(40))).OrThrow());
    }

    [Fact]
    public async Task A_read_only_session_default_does_not_block_markers()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.AgentDoesAsync("SET GLOBAL transaction_read_only = ON");
        await using var agent = new LocalServer(TestNode.Access(node.Options));
        _ = (await agent.TakeLockAsync(TestNode.Within(40))).OrThrow();
        _ = (await agent.PromoteAsync(new PromoteOrder(0, () => Task.FromResult(true)), TestNode.Within(40))).OrThrow();
        _ = (await agent.MarkerAsync(1, TestNode.Within(40))).OrThrow();
        var refused = await Assert.ThrowsAnyAsync<DbException>(() => node.AgentDoesAsync(Statements.Marker(1, 1)));
        Assert.Equal(1792, MysqlDriver.ErrorNumber(refused)); // any other session gets this error
    }

    /// <summary>The follower has received and acknowledged an insert that it does not apply before a second has passed.</summary>
    private static async Task HoldBackOneTransactionAsync(TestNode leader, TestNode follower)
    {
        await leader.LeadAsync(acknowledgements: 1);
        _ = await follower.FollowAsync(leader);
        await leader.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        var applied = (await leader.StatusAsync()).Executed;
        _ = (await follower.Server.WaitForAsync(applied, TestNode.Within(40))).OrThrow();
        await follower.AgentDoesAsync("STOP REPLICA SQL_THREAD");
        await leader.ClientDoesAsync("INSERT INTO shop.orders VALUES (1)");
        var status = await follower.StatusAsync();
        Assert.True(status.Held.Contains((await leader.StatusAsync()).Executed), "an acknowledged commit was not received");
        Assert.Equal(1, status.Received.Minus(status.Executed).Count);
    }
}
