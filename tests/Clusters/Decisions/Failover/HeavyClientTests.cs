using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Tests.Clusters.Faults;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>Clients give the servers more work than they can do at once. The cluster gets slower, and keeps all of its servers.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class HeavyClientTests(SandboxCluster cluster, ITestOutputHelper output) : IClassFixture<SandboxCluster>
{
    /// <summary>Each statement holds the privilege lock for seconds, first on the leader and then on each follower.</summary>
    [Fact]
    public async Task Thousands_of_accounts_are_created_600_at_a_time_and_survive_a_failover()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var (epoch, killed) = (await cluster[leader].EpochAsync(), new KilledServers());
        var accounts = Scale.Of(nightly: 3_000, soak: 10_000);
        foreach (var numbers in Enumerable.Range(1, accounts).Chunk(600))
        {
            var began = Stopwatch.GetTimestamp();
            _ = await cluster.DoAsync(leader, $"CREATE USER {string.Join(", ", numbers.Select(n => $"tenant{n}"))}", within: 300);
            output.WriteLine($"{numbers[^1]} accounts, the last statement in {Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s");
        }

        _ = await cluster.HealthyAsync(within: 300);
        Repository.None(killed.All());
        Assert.Equal(epoch, await cluster[leader].EpochAsync());

        _ = await SandboxProgram.RunAsync("kill-node", "leader", "--machine");
        _ = await cluster.OtherLeaderAsync(leader, within: 120);
        var next = (await cluster.ReadyAsync(within: 120)).LeaderNumber;
        _ = await cluster.DoAsync(next, $"DROP USER tenant1, tenant{accounts}", within: 60);
        Repository.None(killed.All());
    }

    [Fact]
    [Trait(Lane.Name, Lane.Alone)]
    public async Task Commits_slow_down_until_followers_keep_up_and_are_quick_again_after_the_load()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var killed = new KilledServers();
        await using var probe = await WritersProbe.StartAsync(cluster, leader);
        probe.Slow(TimeSpan.FromMilliseconds(100));
        // The leader finds a row by the functional index. Followers cannot use that, and read the whole table for each row.
        const string Table =
            """
            CREATE TABLE t.slow (id INT, n INT, KEY ((id + 0)));
            INSERT INTO t.slow WITH RECURSIVE s (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM s WHERE i < 199)
              SELECT a.i * 200 + b.i AS id, 0 FROM s a CROSS JOIN s b ORDER BY id
            """;
        _ = await cluster.DoAsync(leader, Table, within: 60);
        using var enough = new CancellationTokenSource();
        var load = UpdateAsync(leader, enough.Token);
        try
        {
            await Eventually.HoldsAsync("the leader delays its commits", async () => await DelayAsync() > 0, seconds: 60);
            await Eventually.HoldsAsync("a follower catches up under the same load", async () => await LagAsync() < 3.5, seconds: 240);
        }
        finally
        {
            await enough.CancelAsync();
            await load;
        }

        await Eventually.HoldsAsync("the delay ends", async () => await DelayAsync() == 0, seconds: 120);
        Assert.NotEmpty(await cluster[leader].EventsAsync("flow-control"));
        await probe.EveryRowIsEverywhereAsync(cluster);
        Repository.None(killed.All());

        async Task<long> DelayAsync() => (await cluster.ReadAsync(leader, "SELECT @@binlog_group_commit_sync_delay"))[0];

        async Task<double> LagAsync() => (await Task.WhenAll(SandboxCluster.Numbers.Where(n => n != leader).Select(probe.LagAsync))).Min();
    }

    private Task UpdateAsync(int leader, CancellationToken enough) => new Writer<DbConnection>
    {
        Connect = () => cluster.ConnectAsync(leader, within: 10),
        Write = connection => SqlClient.DoAsync(connection, "UPDATE t.slow SET n = n + 1 WHERE id + 0 = 39999", within: 60),
    }.RunAsync(() => enough.IsCancellationRequested);
}
