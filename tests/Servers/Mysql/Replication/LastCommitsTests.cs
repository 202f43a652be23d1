using MySqlHa.Failover;
using MySqlHa.Standby;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

/// <summary>One follower receives commits from the relay log of another. The lost leader's own rows are the judge.</summary>
public sealed class LastCommitsTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string Rows = "CONCAT_WS(' ', COUNT(*), BIT_XOR(CRC32(CONCAT(id, body, extra)))) FROM t.a";

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_follower_receives_what_only_the_relay_log_of_another_has()
    {
        await using var nodes = await TestNodes.StartAsync(template, 3);
        var (leader, laggard, current) = (nodes[0], nodes[1], nodes[2]);
        await leader.LeadAsync(acknowledgements: 0);
        _ = await laggard.FollowAsync(leader);
        _ = await current.FollowAsync(leader);
        await laggard.AgentDoesAsync("STOP REPLICA SQL_THREAD");
        await leader.ClientDoesAsync("CREATE DATABASE t", "CREATE TABLE t.a (id INT PRIMARY KEY, body LONGBLOB)");
        _ = (await current.Server.WaitForAsync((await leader.StatusAsync()).Executed, TestNode.Within(40))).OrThrow();
        var held = (await current.Server.PromiseAsync(TestNode.Within(40))).OrThrow();

        await leader.ClientDoesAsync([.. Enumerable.Range(1, 5).Select(id => $"INSERT t.a VALUES ({id}, UUID())")]);
        await leader.AgentDoesAsync("FLUSH LOCAL BINARY LOGS");
        await leader.ClientDoesAsync(
            "UPDATE t.a SET body = 'changed' WHERE id = 1", "ALTER TABLE t.a ADD extra INT DEFAULT 7",
            "INSERT t.a VALUES (6, REPEAT('x', 3000000), 1)", "INSERT t.a VALUES (7, REPEAT('y', 3000000), 2)",
            "XA START 'x'", "DELETE FROM t.a WHERE id = 2", "XA END 'x'", "XA PREPARE 'x'", "XA COMMIT 'x'");
        var all = (await leader.StatusAsync()).Executed;
        var expected = await leader.ClientReadsAsync(Rows);
        var version = await leader.ClientReadsAsync("@@version");
        _ = await laggard.UntilAsync("it has received everything", status => status.Received.Contains(all.Minus(held)));
        await leader.KillAsync();
        await laggard.AgentDoesAsync("STOP REPLICA IO_THREAD");

        var requests = 0;
        while (all.Minus(held) is { IsEmpty: false } missing)
        {
            var extract = RelayLogExtract.Read(laggard.Options.DataDirectory, missing, LastCommits.MostBytes);
            async Task<bool> HoldsAsync() => (await current.StatusAsync()).Received.Contains(extract.Set);
            held = (await CommitFeed.RunAsync(current.Server, version, extract.Events, HoldsAsync, TestNode.Within(40))).OrThrow();
            requests++;
        }

        Assert.Equal(2, requests);
        Assert.Equal(all, held);
        _ = (await current.Server.WaitForAsync(all, TestNode.Within(40))).OrThrow();
        await current.LeadAsync(acknowledgements: 0);
        Assert.Equal(expected, await current.ClientReadsAsync(Rows));

        // The next leader can tell proxies which connections made these commits.
        using var evidence = new CommitEvidence(current.Options.DataDirectory);
        var (source, last) = all.Each().Last();
        Assert.Contains(last, evidence.Read(source, last, isOwn: false).Keys);
    }
}
