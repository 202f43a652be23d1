using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

/// <summary>The writes that a read-only mysqld accepts, and how the resulting errant transactions are handled (R16).</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class ErrantTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task A_followers_errant_transactions_are_absorbed_with_their_GTIDs()
    {
        await using var nodes = await StartThreeAsync();
        await PrepareAsync(nodes, "x", "y", "z");
        await nodes[1].ClientDoesAsync(
            "XA COMMIT 'x'", "XA ROLLBACK 'y'", "CREATE TEMPORARY TABLE t.report (i INT)", "ANALYZE TABLE t.report");
        var follower = await nodes[1].StatusAsync();
        var errant = follower.Executed.OnlyServer(follower.ServerUuid);
        Assert.Equal(3, errant.Count);

        var log = new ErrantLog(nodes[1].Options.DataDirectory);
        var read = log.Read(errant, TestNode.Within(40));
        Assert.Equal([(true, "X'78',X'',1"), (false, "X'79',X'',1")], read.Ends.Select(e => (e.Commit, e.Branch)));
        Assert.True(read.Data.IsEmpty);
        await AbsorbAsync(nodes[0], errant, read);

        // The leader ended z itself in the meantime: only the identifier is missing.
        await nodes[1].ClientDoesAsync("XA COMMIT 'z'");
        await nodes[0].ClientDoesAsync("XA COMMIT 'z'");
        var late = GtidSet.Of(follower.ServerUuid, 4);
        await AbsorbAsync(nodes[0], late, log.Read(late, TestNode.Within(40)));
        Assert.True((await SkipAsync(nodes[1], force: false)).OrThrow());

        var all = (await nodes[0].StatusAsync()).Executed;
        Assert.True(all.Contains(errant.Union(late)));
        for (var n = 0; n < 3; n++)
        {
            _ = await nodes[n].UntilAsync("the node has all transactions", s => s.Executed.Equals(all));
            Assert.Equal("x z", await nodes[n].ClientReadsAsync("GROUP_CONCAT(name ORDER BY name SEPARATOR ' ') FROM t.a"));
        }
    }

    /// <summary>Application, backup and operator accounts may run these statements, even on a follower.</summary>
    [Theory]
    [InlineData("FLUSH PRIVILEGES")]
    [InlineData("FLUSH TABLES")]
    [InlineData("FLUSH STATUS")]
    [InlineData("FLUSH USER_RESOURCES")]
    public async Task A_FLUSH_on_a_follower_changes_no_data(string statement)
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var follower = nodes[0];
        await follower.AgentDoesAsync("SET GLOBAL offline_mode = OFF");
        await follower.AgentDoesAsync(statement);
        var status = await follower.StatusAsync();
        Assert.True(status is { SuperReadOnly: true, Executed.Count: 1 }, status.Executed.ToString());
        var read = new ErrantLog(follower.Options.DataDirectory).Read(status.Executed, TestNode.Within(40));
        Assert.True(read.Data.IsEmpty && read.NotFound.IsEmpty);
    }

    [Fact]
    public async Task An_applier_does_not_skip_an_XA_outcome_that_contradicts_the_local_one()
    {
        await using var nodes = await StartThreeAsync();
        await PrepareAsync(nodes, "x");
        await nodes[1].ClientDoesAsync("XA ROLLBACK 'x'");
        await nodes[0].ClientDoesAsync("XA COMMIT 'x'");
        var stopped = await nodes[1].UntilAsync("the applier has stopped", s => s.Applier.State == ReplicationState.Off);
        Assert.Equal(1397, stopped.Applier.ErrorNumber);
        Assert.False((await SkipAsync(nodes[1], force: false)).OrThrow());
        Assert.True((await SkipAsync(nodes[1], force: true)).OrThrow());
        _ = await nodes[1].UntilAsync("all is applied", s => s.AllApplied && s.Applier.State == ReplicationState.On);
    }

    [Fact]
    public async Task After_the_final_set_XA_PREPARE_fails_and_XA_COMMIT_does_not_block_following()
    {
        await using var nodes = await StartThreeAsync();
        await PrepareAsync(nodes, "late");
        await using var within = await nodes[0].ClientAsync();
        await within.ExecuteAsync("XA START 'w'");
        await within.ExecuteAsync("INSERT INTO t.a VALUES ('w')");
        await within.ExecuteAsync("XA END 'w'");
        var final = (await nodes[0].Server.DemoteAsync(TimeSpan.FromSeconds(10), CancellationToken.None)).OrThrow().Final;
        _ = await Assert.ThrowsAnyAsync<DbException>(() => within.ExecuteAsync("XA PREPARE 'w'"));
        Assert.Equal(final, (await nodes[0].StatusAsync()).Executed);

        // No follower will acknowledge the next commit.
        _ = (await nodes[1].Server.PromiseAsync(TestNode.Within(40))).OrThrow();
        _ = (await nodes[2].Server.PromiseAsync(TestNode.Within(40))).OrThrow();
        var commit = nodes[0].ClientDoesAsync("XA COMMIT 'late'");
        _ = await nodes[0].UntilAsync("it waits", s => s.SemiSync.WaitSessions > 0);
        await nodes[1].LeadAsync(acknowledgements: 1);
        var order = nodes[0].OrderTo(nodes[1]);
        _ = Assert.IsType<Outcome<Following>.Refused>(await nodes[0].Server.FollowAsync(order, TestNode.Within(40)));
        _ = (await nodes[0].Server.FollowAsync(order with { AfterFinalSet = true }, TestNode.Within(40))).OrThrow();
        _ = await nodes[0].UntilAsync("it is committed", s => s.Executed.Minus(final).Count > 0 && s.SemiSync.WaitSessions == 0);
        _ = await Task.WhenAny(commit);
        Assert.True(commit.IsCompleted);
    }

    [Fact]
    public async Task Manual_writes_are_detected_as_data_changes()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(acknowledgements: 0);
        await node.ClientDoesAsync("CREATE DATABASE t", "CREATE TABLE t.a (name VARCHAR(9))", "INSERT INTO t.a VALUES ('a')",
            "CREATE TEMPORARY TABLE t.report (i INT)", "ANALYZE TABLE t.report");
        await node.AgentDoesAsync("FLUSH LOCAL BINARY LOGS");
        await node.ClientDoesAsync("INSERT INTO t.a VALUES ('b')");
        var status = await node.StatusAsync();
        var read = new ErrantLog(node.Options.DataDirectory).Read(status.Executed, TestNode.Within(40));
        Assert.Equal(GtidSet.Of(status.ServerUuid, 4), status.Executed.Minus(read.Data));
    }

    private async Task<TestNodes> StartThreeAsync()
    {
        var nodes = await TestNodes.StartAsync(template, 3);
        await nodes[0].LeadAsync(acknowledgements: 1);
        _ = await nodes[1].FollowAsync(nodes[0]);
        _ = await nodes[2].FollowAsync(nodes[0]);
        await nodes[0].ClientDoesAsync("CREATE DATABASE t", "CREATE TABLE t.a (name VARCHAR(9) PRIMARY KEY)");
        return nodes;
    }

    /// <summary>Prepares XA transactions on the leader and waits until all followers have applied them.</summary>
    private static async Task PrepareAsync(TestNodes nodes, params string[] branches)
    {
        foreach (var branch in branches)
        {
            await nodes[0].ClientDoesAsync(
                $"XA START '{branch}'", $"INSERT INTO t.a VALUES ('{branch}')", $"XA END '{branch}'", $"XA PREPARE '{branch}'");
        }

        var all = (await nodes[0].StatusAsync()).Executed;
        _ = await nodes[1].UntilAsync("all is applied", s => s.Executed.Contains(all));
        _ = await nodes[2].UntilAsync("all is applied", s => s.Executed.Contains(all));
    }

    private static async Task AbsorbAsync(TestNode leader, GtidSet errant, ErrantsRead read) => _ = (await leader.Server.ImportAsync(
        [.. errant.Each().Select(t => new ErrantTransaction(
            $"{t.Source}:{t.Number}", read.Ends.FirstOrDefault(e => (e.Source, e.Number) == t)?.ToStatement()))],
        asLeader: true, TestNode.Within(40))).OrThrow();

    private static Task<Outcome<bool>> SkipAsync(TestNode node, bool force) => node.Server.PassKnownEndAsync(
        branch => ErrantLog.EndOf(node.Options.DataDirectory, branch, CancellationToken.None), force, TestNode.Within(40));
}
