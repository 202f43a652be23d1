using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

/// <summary>A source that dies while it sends a transaction larger than the socket buffers.</summary>
public sealed class HalfReceivedTests(MysqldTemplate template, ITestOutputHelper output) : IClassFixture<MysqldTemplate>
{
    private const string RollsBack = "SELECT COUNT(*) AS n FROM information_schema.INNODB_TRX WHERE trx_state = 'ROLLING BACK'";

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_follower_with_half_a_transaction_takes_writes_while_it_rolls_that_back()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync(["CREATE DATABASE t", .. SlowRollback.Tables]);
        _ = await follower.FollowAsync(leader);
        _ = (await leader.Server.SetAcknowledgementsAsync(1, TestNode.Within(40))).OrThrow();
        await leader.ClientDoesAsync("INSERT INTO t.big VALUES (0, 'acknowledged')");
        var all = (await leader.StatusAsync()).Executed;
        _ = (await follower.Server.WaitForAsync(all, TestNode.Within(40))).OrThrow();

        await using var client = await leader.ClientAsync();
        await client.ExecuteAsync(string.Join("; ", SlowRollback.Transaction));
        await using var source = await leader.AgentAsync();
        async Task<long> SentAsync() => (await source.RowAsync(SlowRollback.Sent)).Number("sent");
        var enough = await SentAsync() + SlowRollback.FirstBytes;
        Signals.Send(follower.Mysqld.Pid, Signal.Stop);
        var commit = client.ExecuteAsync("COMMIT");
        await Eventually.HoldsAsync("the first part is sent", async () => await SentAsync() > enough, seconds: 60);
        Signals.Send(leader.Mysqld.Pid, Signal.Stop); // a kill could discard what is in the socket
        Signals.Send(follower.Mysqld.Pid, Signal.Continue);
        await using var agent = await follower.AgentAsync();
        await Eventually.HoldsAsync(
            "the first part is applied", async () => (await agent.RowAsync(SlowRollback.IsApplied)).Flag("applied"), seconds: 60,
            SlowRollback.Pause);
        await leader.KillAsync();
        _ = await Assert.ThrowsAnyAsync<System.Data.Common.DbException>(() => commit);

        Assert.Equal(all, (await follower.Server.PromiseAsync(TestNode.Within(40))).OrThrow());
        await follower.LeadAsync(acknowledgements: 0);
        await follower.ClientDoesAsync("INSERT INTO t.big VALUES (1, 'another')");

        var forgetting = await follower.Server.ForgetSourceAsync(TestNode.Within(40));
        output.WriteLine($"{forgetting}");
        Assert.True(forgetting is Outcome<Nothing>.Refused { Refusal.Reason: RefusalReason.RollsBack }, $"{forgetting}");
        var atWork = (await follower.Server.ClientsAtWorkAsync(TimeSpan.Zero, _ => false, TestNode.Within(40))).OrThrow();
        _ = Assert.Single(atWork.Appliers);
        Assert.False((await follower.Server.FreeApplierAsync(ends: false, follower.LoggedBranches, TestNode.Within(40))).OrThrow().Unknown);
        await Eventually.HoldsAsync("the rollback ends", async () =>
            (forgetting = await follower.Server.ForgetSourceAsync(TestNode.Within(40))) is not Outcome<Nothing>.Refused, seconds: 120);
        Assert.True(forgetting is Outcome<Nothing>.Done, $"{forgetting}\n{await File.ReadAllTextAsync(follower.Options.ErrorLog)}");
        Assert.Equal("0", await follower.ClientReadsAsync("COUNT(*) FROM t.many"));
        Assert.Equal("another", await follower.ClientReadsAsync("body FROM t.big WHERE id = 1"));
    }

    /// <summary>Such a lock has no session, like that of a prepared transaction, for which the agent restarts mysqld.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task An_applier_that_waits_for_the_rollback_after_a_crash_needs_no_restart()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (next, crashed) = (nodes[0], nodes[1]);
        await crashed.LeadAsync(acknowledgements: 0);
        await crashed.ClientDoesAsync(["CREATE DATABASE t", .. SlowRollback.Tables]);
        _ = await next.FollowAsync(crashed);
        _ = (await next.Server.WaitForAsync((await crashed.StatusAsync()).Executed, TestNode.Within(40))).OrThrow();
        await using (var client = await crashed.ClientAsync())
        {
            await client.ExecuteAsync("BEGIN");
            for (var part = 0; part < 5; part++)
            {
                await client.ExecuteAsync(SlowRollback.Insert(part));
            }

            await crashed.AgentDoesAsync("FLUSH LOCAL ENGINE LOGS");
            await crashed.KillAsync();
        }

        await next.LeadAsync(acknowledgements: 0);
        await next.ClientDoesAsync("INSERT INTO t.many VALUES (0)");
        await crashed.StartAgainAsync();
        _ = await crashed.FollowAsync(next);
        await using var agent = await crashed.AgentAsync();
        const string Waits = "SELECT COUNT(*) AS n FROM information_schema.INNODB_TRX WHERE trx_state = 'LOCK WAIT'";
        await Eventually.HoldsAsync("the applier waits", async () => (await agent.RowAsync(Waits)).Number("n") == 1,
            every: SlowRollback.Pause);
        var holders = (await crashed.Server.FreeApplierAsync(ends: true, crashed.LoggedBranches, TestNode.Within(40))).OrThrow();
        Assert.Equal(1, (await agent.RowAsync(RollsBack)).Number("n"));
        Assert.False(holders.Unknown);
        _ = (await crashed.Server.WaitForAsync((await next.StatusAsync()).Executed, TestNode.Within(300))).OrThrow();
    }
}
