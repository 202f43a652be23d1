using System.Diagnostics;
using System.Globalization;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.RealMysqld;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.RealMysqld;

/// <summary>A source that dies while it sends a transaction larger than the socket buffers.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class HalfReceivedTests(MysqldTemplate template, ITestOutputHelper output) : IClassFixture<MysqldTemplate>
{
    private const int Length = 40_000_000;

    [Fact]
    public async Task A_follower_with_half_a_transaction_is_promoted_at_once()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync("CREATE DATABASE t", "CREATE TABLE t.big (id INT PRIMARY KEY, body LONGTEXT)");
        _ = await follower.FollowAsync(leader);
        _ = (await leader.Server.SetAcknowledgementsAsync(1, TestNode.Within(40))).OrThrow();
        await leader.ClientDoesAsync("INSERT INTO t.big VALUES (0, 'acknowledged')");
        var all = (await leader.StatusAsync()).Executed;
        _ = (await follower.Server.WaitForAsync(all, TestNode.Within(40))).OrThrow();

        Signals.Send(follower.Mysqld.Pid, Signal.Stop);
        try
        {
            var commit = leader.ClientDoesAsync($"INSERT INTO t.big VALUES (1, REPEAT('x', {Length}))");
            _ = await leader.UntilAsync("the commit waits", status => status.SemiSync.WaitSessions > 0);
            await leader.KillAsync();
            _ = await Assert.ThrowsAnyAsync<System.Data.Common.DbException>(() => commit);
        }
        finally
        {
            Signals.Send(follower.Mysqld.Pid, Signal.Continue);
        }

        _ = await follower.UntilAsync("the source is seen to be gone", s => s.Receiver.State != MySqlHa.Replication.ReplicationState.On);
        Assert.Equal(all, (await follower.Server.PromiseAsync(TestNode.Within(40))).OrThrow());
        var started = Stopwatch.GetTimestamp();
        // Promotion times out after ten seconds; an applier that waited for the rest would take a minute.
        await follower.LeadAsync(acknowledgements: 0);
        var took = Stopwatch.GetElapsedTime(started).TotalSeconds;
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"promoted in {took:0.000} s"));
        await follower.ClientDoesAsync("INSERT INTO t.big VALUES (1, 'another')");
        Assert.Equal("another", await follower.ClientReadsAsync("body FROM t.big WHERE id = 1"));
    }
}
