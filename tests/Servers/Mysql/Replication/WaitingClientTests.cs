using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

/// <summary>What may and may not happen while a client's commit waits for an acknowledgement.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class WaitingClientTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task A_probe_answers_while_a_commit_and_a_demotion_hang()
    {
        await using var leader = await TestNode.StartAsync(template, 1);
        var commit = await LeaveOneCommitWaitingAsync(leader);
        for (var i = 0; i < 5; i++)
        {
            Assert.Equal(1, (await leader.StatusAsync()).SemiSync.WaitSessions);
        }

        var demotion = await leader.Server.DemoteAsync(TimeSpan.FromSeconds(1), CancellationToken.None);
        Assert.IsType<Outcome<Demoted>.Unknown>(demotion);
        var status = await leader.StatusAsync();
        Assert.True(status.SuperReadOnly); // already reported while the SET still hangs
        Assert.Equal(1, status.SemiSync.WaitSessions);
        Assert.False(commit.IsCompleted);

        // The fencing step returns too.
        _ = (await leader.Server.CloseToClientsAsync(TestNode.Within(10))).OrThrow();
        _ = await Assert.ThrowsAnyAsync<DbException>(() => commit.WaitAsync(TestNode.Within(40)));
        await leader.KillAsync();
    }

    /// <summary>No follower can log in to acknowledge the statement, so the agent has to detect this state.</summary>
    [Fact]
    public async Task A_waiting_account_statement_blocks_all_logins_and_a_probe_detects_it()
    {
        await using var leader = await TestNode.StartAsync(template, 1);
        await leader.LeadAsync(acknowledgements: 1);
        await using var client = await leader.ClientAsync();
        var commit = client.ExecuteAsync("CREATE USER later IDENTIFIED BY 'later'");
        await Eventually.HoldsAsync("logins are blocked", () => AreLoginsBlockedAsync(leader), seconds: 40);
        await using var next = MysqlDriver.Remote(leader.Options.Host, leader.Options.Port, "app", "app's");
        _ = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => MysqlDriver.OpenAsync(next).WaitAsync(TestNode.Within(1)));
        await using var nextAgent = new LocalServer(TestNode.Access(leader.Options));
        Assert.IsNotType<ProbeOutcome.Answered>(await nextAgent.ProbeAsync(TestNode.Within(1)));
        Assert.True(await Greeting.WaitAsync(leader.Options.Socket, TimeSpan.FromSeconds(10), CancellationToken.None));
        Assert.False(commit.IsCompleted);
        await leader.KillAsync();
        _ = await Assert.ThrowsAnyAsync<DbException>(() => commit.WaitAsync(TestNode.Within(40)));
    }

    [Fact]
    public async Task Fencing_never_gives_a_waiting_client_its_OK()
    {
        await using var leader = await TestNode.StartAsync(template, 1);
        var commit = await LeaveOneCommitWaitingAsync(leader);
        _ = (await leader.Server.CloseToClientsAsync(TestNode.Within(10))).OrThrow();
        var lost = await Assert.ThrowsAnyAsync<DbException>(() => commit.WaitAsync(TestNode.Within(40)));
        Assert.False(MysqlSession.IsServersAnswer(lost), lost.Message);
        await leader.KillAsync();
    }

    /// <summary>This is why mysqld is only ever killed, also at a reboot.</summary>
    [Fact]
    public async Task A_shutdown_gives_a_waiting_client_its_OK_though_no_follower_has_the_commit()
    {
        await using var leader = await TestNode.StartAsync(template, 1);
        var commit = await LeaveOneCommitWaitingAsync(leader);
        Assert.False(commit.IsCompleted);
        leader.Mysqld.ShutDown();
        Assert.Null(await Record.ExceptionAsync(() => commit.WaitAsync(TestNode.Within(60))));
    }

    [Fact]
    public async Task Following_and_demoting_are_refused_while_a_client_waits()
    {
        await using var leader = await TestNode.StartAsync(template, 1);
        var commit = await LeaveOneCommitWaitingAsync(leader);
        var off = await leader.Server.SetAcknowledgementsAsync(0, TestNode.Within(40));
        Assert.Equal(RefusalReason.SessionsWait, Assert.IsType<Outcome<Nothing>.Refused>(off).Refusal.Reason);
        var writable = await leader.Server.FollowAsync(leader.OrderTo(leader), TestNode.Within(40));
        Assert.Equal(RefusalReason.Writable, Assert.IsType<Outcome<Following>.Refused>(writable).Refusal.Reason);
        _ = Assert.IsType<Outcome<Demoted>.Unknown>(await leader.Server.DemoteAsync(TimeSpan.FromSeconds(1), CancellationToken.None));
        var refused = await leader.Server.FollowAsync(leader.OrderTo(leader), TestNode.Within(40));
        Assert.Equal(RefusalReason.DemotionHangs, Assert.IsType<Outcome<Following>.Refused>(refused).Refusal.Reason);
        var promoted = await leader.Server.PromoteAsync(new PromoteOrder(1, () => Task.FromResult(true)), TestNode.Within(40));
        Assert.Equal(RefusalReason.DemotionHangs, Assert.IsType<Outcome<Promoted>.Refused>(promoted).Refusal.Reason);

        // A new agent does not know of the demotion, but detects the waiting session.
        await using var next = new LocalServer(TestNode.Access(leader.Options));
        _ = (await next.TakeLockAsync(TestNode.Within(40))).OrThrow();
        var waits = await next.FollowAsync(leader.OrderTo(leader), TestNode.Within(40));
        Assert.Equal(RefusalReason.SessionsWait, Assert.IsType<Outcome<Following>.Refused>(waits).Refusal.Reason);
        Assert.False(commit.IsCompleted);
        await leader.KillAsync();
        _ = await Assert.ThrowsAnyAsync<DbException>(() => commit.WaitAsync(TestNode.Within(40)));
    }

    [Fact]
    public async Task A_demotion_waits_for_the_last_acknowledgement_and_names_the_final_set()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        var commit = await LeaveOneCommitWaitingAsync(leader);
        await using var pooled = await leader.ClientAsync();
        var demotion = leader.Server.DemoteAsync(TimeSpan.FromSeconds(10), CancellationToken.None);
        _ = await leader.UntilAsync("the SET is under way", s => s.SuperReadOnly);
        Assert.False(demotion.IsCompleted);
        Assert.False(commit.IsCompleted);

        _ = await follower.FollowAsync(leader);
        await commit.WaitAsync(TestNode.Within(40));
        var demoted = (await demotion.WaitAsync(TestNode.Within(40))).OrThrow();
        var status = await leader.StatusAsync();
        Assert.True(status is { SuperReadOnly: true, OfflineMode: false }, status.ToString());
        Assert.Equal(status.Executed, demoted.Final);
        _ = (await follower.Server.WaitForAsync(demoted.Final, TestNode.Within(40))).OrThrow();

        // The two swap roles. Clients can read from the old leader until it follows, which closes their connections.
        await pooled.ExecuteAsync("SELECT 1");
        _ = (await follower.Server.PromiseAsync(TestNode.Within(40))).OrThrow();
        await follower.LeadAsync(acknowledgements: 1);
        _ = await leader.FollowAsync(follower);
        _ = await Assert.ThrowsAnyAsync<DbException>(() => pooled.ExecuteAsync("SELECT 1"));
        await follower.ClientDoesAsync("INSERT INTO shop.orders VALUES (7)");
        var all = (await follower.StatusAsync()).Executed;
        _ = (await leader.Server.WaitForAsync(all, TestNode.Within(40))).OrThrow();
    }

    [Fact]
    public async Task A_marker_releases_a_client_whose_acknowledgement_was_lost()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);

        // The follower receives the commit without acknowledging, which has the same effect as a lost acknowledgement.
        var commit = await LeaveOneCommitWaitingAsync(leader);
        _ = await follower.FollowAsync(leader, acknowledge: false);
        _ = await follower.UntilAsync("received", s => s.Held.Count == 3);
        var stuck = leader.Server.MarkerAsync(4, TestNode.Within(40));
        _ = await follower.UntilAsync("received the marker too", s => s.Held.Count == 4);

        // The follower now acknowledges, but MySQL repeats no acknowledgement: all sessions wait until the next commit.
        _ = await follower.FollowAsync(leader, acknowledge: true);
        _ = await leader.UntilAsync("attached", s => s.SemiSync.SourceClients == 1);
        Assert.NotEqual(0, (await leader.StatusAsync()).SemiSync.WaitSessions);
        Assert.False(stuck.IsCompleted);
        Assert.False(commit.IsCompleted);
        var marker = (await leader.Server.MarkerAsync(5, TestNode.Within(40))).OrThrow();
        Assert.Equal(1, marker.Acknowledgements);
        await commit.WaitAsync(TestNode.Within(40));
        Assert.Equal(4, (await stuck).OrThrow().Epoch);
        Assert.Equal(0, (await leader.StatusAsync()).SemiSync.WaitSessions);
    }

    /// <summary>
    /// Whether a probe reports blocked logins, or blocks on the same lock because the server has to reload the agent's privileges.
    /// </summary>
    private static async Task<bool> AreLoginsBlockedAsync(TestNode leader) =>
        await leader.Server.ProbeAsync(TestNode.Within(1)) is not ProbeOutcome.Answered { Status.LoginsWait: false };

    /// <summary>Makes a leader require one acknowledgement with no follower attached, and returns a client's hanging INSERT.</summary>
    private static async Task<Task> LeaveOneCommitWaitingAsync(TestNode leader)
    {
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        _ = (await leader.Server.SetAcknowledgementsAsync(1, TestNode.Within(40))).OrThrow();
        var commit = leader.ClientDoesAsync("INSERT INTO shop.orders VALUES (1)");
        _ = await leader.UntilAsync("a session waits", s => s.SemiSync.WaitSessions == 1);
        return commit;
    }
}
