using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

/// <summary>R6: a follower keeps received but unapplied transactions, and an unreadable relay log is dropped on purpose.</summary>
public sealed class RelayLogTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    /// <summary>
    /// According to MySQL's HELP, CHANGE REPLICATION SOURCE TO deletes the relay log if neither thread runs. No other live node has the
    /// row.
    /// </summary>
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_restarted_follower_keeps_its_relay_log_when_it_changes_source()
    {
        await using var nodes = await TestNodes.StartAsync(template, 3);
        var (first, second, follower) = (nodes[0], nodes[1], nodes[2]);
        await PrepareAsync(first, follower);
        await ReceiveOnlyAsync(first, follower, 1);
        await first.KillAsync();
        await follower.KillAsync();
        await follower.StartAgainAsync();
        Assert.Null(RelayLogFiles.Problem(follower.Options.DataDirectory));
        var before = await follower.StatusAsync();
        Assert.Equal(1, before.Received.Minus(before.Executed).Count);
        await second.LeadAsync(acknowledgements: 0);

        // Changing the credentials must not lose the relay log either.
        var elsewhere = await follower.Server.FollowAsync(
            follower.OrderTo(second) with { Password = "another", ConnectTimeout = TimeSpan.Zero }, TestNode.Within(40));
        Assert.True(elsewhere.OrThrow() is { KeptRelayLog: true, Lost.IsEmpty: true }, elsewhere.ToString());
        var moved = await follower.FollowAsync(second, acknowledge: false);
        Assert.True(moved is { KeptRelayLog: true, Lost.IsEmpty: true, Receiver.State: ReplicationState.On }, moved.ToString());
        var after = await follower.UntilAsync("applied", s => s.Executed.Contains(before.Held));
        Assert.Equal("1", await follower.ClientReadsAsync("COUNT(*) FROM shop.orders"));
        Assert.Equal(second.Options.Host, after.Receiver.SourceHost);
    }

    /// <summary>
    /// Covers a last file damaged by a power cut, and a missing earlier file, without which mysqld starts neither thread.
    /// </summary>
    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task An_unreadable_relay_log_is_detected_dropped_and_fetched_again()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await PrepareAsync(leader, follower);
        (string What, Action<List<string>> Do)[] damages =
        [
            ("emptied", files => File.WriteAllBytes(files[^1], [])),
            ("zeroed", files => File.WriteAllBytes(files[^1], new byte[new FileInfo(files[^1]).Length])),
            ("missing", files => File.Delete(files[^1])),
            ("one before the last missing", files => File.Delete(files[^2])),
        ];
        for (var i = 0; i < damages.Length; i++)
        {
            var (what, damage) = damages[i];
            await ReceiveOnlyAsync(leader, follower, 2 * i);
            if (i == damages.Length - 1)
            {
                await follower.AgentDoesAsync("FLUSH LOCAL RELAY LOGS");
                await ReceiveOnlyAsync(leader, follower, (2 * i) + 1);
            }

            await follower.KillAsync();
            damage([.. Directory.GetFiles(follower.Options.DataDirectory, "relay.0*").Order()]);
            Assert.True(RelayLogFiles.Problem(follower.Options.DataDirectory) is { Length: > 0 }, what);
            await follower.StartAgainAsync();
            Assert.True(RelayLogFiles.Problem(follower.Options.DataDirectory) is { Length: > 0 }, $"{what}, after a start");

            _ = (await follower.Server.DropRelayLogAsync(TestNode.Within(40))).OrThrow();
            Assert.Null(RelayLogFiles.Problem(follower.Options.DataDirectory));
            _ = await follower.FollowAsync(leader);
            var all = (await leader.StatusAsync()).Executed;
            _ = await follower.UntilAsync($"applied after file damage ({what})", s => s.Executed.Equals(all));
        }

        Assert.Equal(
            await leader.ClientReadsAsync("COUNT(*) FROM shop.orders"), await follower.ClientReadsAsync("COUNT(*) FROM shop.orders"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_damaged_binary_log_stops_receivers_until_they_need_only_the_next_log(bool restarts)
    {
        await using var nodes = await TestNodes.StartAsync(template, 3);
        var (leader, current, behind) = (nodes[0], nodes[1], nodes[2]);
        await PrepareAsync(leader, current);
        await leader.ClientDoesAsync("INSERT shop.orders VALUES (1)");
        await current.AgentDoesAsync("STOP REPLICA IO_THREAD");
        var log = BinlogRewind.LastLog(leader.Options.DataDirectory, out _)!;
        if (restarts)
        {
            await leader.KillAsync();
            await leader.StartAgainAsync();
            await leader.LeadAsync(acknowledgements: 1);
        }

        using (var file = File.OpenHandle(log, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            await RandomAccess.WriteAsync(file, new byte[200], RandomAccess.GetLength(file) / 2);
        }

        if (!restarts)
        {
            await FailsAsync(current);
            await leader.AgentDoesAsync("FLUSH LOCAL BINARY LOGS");
        }

        await FailsAsync(behind);
        _ = await current.FollowAsync(leader);
        await leader.ClientDoesAsync("INSERT shop.orders VALUES (2)");
        _ = await current.UntilAsync(
            "both rows are applied", async _ => await current.ClientReadsAsync("COUNT(*) FROM shop.orders") == "2");

        async Task FailsAsync(TestNode follower)
        {
            _ = await follower.Server.FollowAsync(follower.OrderTo(leader), TestNode.Within(40));
            _ = await follower.UntilAsync("the receiver has failed", status => status.Receiver.ErrorNumber is 13114 or 13122);
        }
    }

    private static async Task PrepareAsync(TestNode leader, TestNode follower)
    {
        await leader.LeadAsync(acknowledgements: 1);
        _ = await follower.FollowAsync(leader);
        await leader.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        _ = (await follower.Server.WaitForAsync((await leader.StatusAsync()).Executed, TestNode.Within(40))).OrThrow();
    }

    /// <summary>The follower acknowledges a row, and does not apply it.</summary>
    private static async Task ReceiveOnlyAsync(TestNode leader, TestNode follower, int row)
    {
        await follower.AgentDoesAsync("STOP REPLICA SQL_THREAD");
        await leader.ClientDoesAsync($"INSERT INTO shop.orders VALUES ({row})");
        var status = await follower.StatusAsync();
        Assert.True(status.Held.Contains((await leader.StatusAsync()).Executed), "an acknowledged commit was not received");
        Assert.False(status.AllApplied);
    }
}
