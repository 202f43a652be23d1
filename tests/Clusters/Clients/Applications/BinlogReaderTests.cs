using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary><c>mysqlbinlog</c> as docs/applications/binlog.md describes it. What it prints is compared with the table's rows.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class BinlogReaderTests(SandboxCluster cluster, ITestOutputHelper output)
{
    private const string Probe = "`t`.`probe`";

    [Fact(Skip = "needs root and nft", SkipUnless = nameof(Has.Partitions), SkipType = typeof(Has))]
    public async Task Readers_on_port_6451_of_each_node_get_exactly_the_kept_rows_through_switchover_crash_and_partition()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        using var terminal = ClusterTerminal.Of(cluster);
        var password = await terminal.AccountAsync("cdc", SandboxCluster.AddressOf(leader), 3306);
        var earlier = await ExecutedAsync(terminal);
        using var enough = new CancellationTokenSource();
        try
        {
            var readers = SandboxCluster.Numbers
                .Select(node => new ChangeReader(terminal, earlier) { Table = Probe, ServerId = 4_000_000_000 + node }).ToList();
            var following = SandboxCluster.Numbers.Select(node =>
            {
                var options = $"port{node}.cnf";
                var host = SandboxCluster.AddressOf(node);
                terminal.Options(options, ClusterTerminal.Named("cdc"), password, host, ClusterTerminal.ToTheBinlog);
                return readers[node - 1].FollowAsync(options, enough.Token);
            }).ToList();
            await using var probe = await WritersProbe.StartAsync(cluster, leader);
            probe.ScaleDown();
            await ChangeLeaderAsync(probe, node => SandboxProgram.RunAsync("switchover", $"{(node % 3) + 1}"));
            await ChangeLeaderAsync(probe, node => SandboxProgram.RunAsync("kill-node", $"{node}", "--machine"));

            // A reader that the leader does serve shows that this partition undoes commits.
            leader = (await cluster.HealthyAsync(within: 60)).LeaderNumber;
            await WayBackAccount.CreateAsync(leader);
            var exempt = WayBackAccount.Login;
            terminal.Options($"cdc{leader}.cnf", exempt.User, exempt.Password, SandboxCluster.AddressOf(leader), 3306);
            var onLeader = new ChangeReader(terminal, earlier) { Table = Probe };
            var reading = onLeader.ReadAsync(leader, enough.Token);
            await Eventually.HoldsAsync("it reads", () => !onLeader.Orders.IsEmpty, seconds: 30);
            await ChangeLeaderAsync(probe, node => SandboxProgram.RunAsync("partition", $"{node}"));

            await probe.EveryRowIsEverywhereAsync(cluster);
            var kept = await cluster.ReadAsync(leader, "SELECT id FROM t.probe ORDER BY id");
            await Eventually.HoldsAsync("all is read", () => readers.TrueForAll(r => !kept.Except(r.Orders).Any()), seconds: 60);
            await enough.CancelAsync();
            var runs = await Task.WhenAll(following);
            _ = await reading;
            var undone = onLeader.Orders.Except(kept).Count();
            output.WriteLine($"{kept.Count} rows; {undone} undone ones on port 3306; runs: {string.Join(", ", runs.Select(r => r.Count))}");
            Assert.All(readers, reader => Assert.Equal(kept, reader.Orders.Order()));
            Assert.NotEqual(0, undone);
        }
        finally
        {
            await enough.CancelAsync();
            await WayBackAccount.DropAsync((await cluster.ReadyAsync(within: 120)).LeaderNumber);
            await ClusterTerminal.RemoveAsync("cdc");
        }
    }

    private static async Task<GtidSet> ExecutedAsync(Terminal terminal) =>
        GtidSet.Parse(await terminal.RunAsync("mysql --defaults-file=app.cnf -N --raw -e 'SELECT @@global.gtid_executed'"));

    /// <param name="fault">Gets the leader.</param>
    private async Task ChangeLeaderAsync(WritersProbe probe, Func<int, Task> fault)
    {
        var leader = (await cluster.HealthyAsync(within: 60)).LeaderNumber;
        await fault(leader);
        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 60, notBy: leader);
        _ = await cluster.ReadyAsync(within: 120);
    }
}
