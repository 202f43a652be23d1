using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Linking;

[Collection(LinkCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class LargeCopyTests(LinkCluster cluster, ITestOutputHelper output) : LinkStory(cluster, output)
{
    private const int RowsOfSmallTable = 2500;

    /// <summary>Of the link's queries, only those that copy rows select the column v without a hash.</summary>
    private const string RowsRead = "SELECT IFNULL(SUM(SUM_ROWS_SENT), 0) FROM performance_schema.events_statements_summary_by_digest"
        + " WHERE DIGEST_TEXT LIKE 'SELECT CAST%`v`%' AND DIGEST_TEXT NOT LIKE '%SHA2%'";

    /// <summary>Half of the rows are in one table.</summary>
    [Fact]
    public async Task A_copy_under_writes_and_truncations_goes_on_after_three_kills()
    {
        var rows = Scale.Number("LINK_ROWS") ?? Scale.Of(nightly: 1_000_000, soak: 10_000_000);
        var tables = Enumerable.Range(0, rows / 2 / RowsOfSmallTable).Select(n => $"t{n}").ToList();
        await Task.WhenAll(CreateSourceAsync(tables), NewClusterAsync());
        using var done = new CancellationTokenSource();
        var writing = WriteAsync(tables, done.Token);
        _ = await LinkAsync(0, ["start", "--no-wait", .. Source]);
        foreach (var share in (double[])[0.1, 0.3, 0.5])
        {
            var link = await UntilAsync("more rows are copied", link => link.Copied > share);
            Assert.Equal(LinkPhase.Copying, link.Phase);
            var status = await Cluster.ExpectAsync("a node leads", 600, status => status.LeaderNumber > 0);
            SayMemory(status);
            await SandboxProgram.RunAsync("kill-node", $"{status.LeaderNumber}", "--machine");
            _ = await Cluster.OtherLeaderAsync(status.LeaderNumber, within: 600);
            await Cluster.StartAsync(status.LeaderNumber);
        }

        _ = await UntilAsync("the rows are equal", link => link.EqualAt is not null);
        await done.CancelAsync();
        await writing;
        SayMemory(await Cluster.HealthyAsync(within: 600));
        var read = long.Parse(await Old.AskAsync(RowsRead), provider: null);
        Say($"{read} rows were read for {rows}");
        Assert.InRange(read, rows, rows * 1.1);
        var checksums = $"CHECKSUM TABLE {string.Join(", ", tables.Concat(["large", "hot"]).Select(table => $"s.{table}"))}";
        await using var source = await Old.ConnectAsync();
        var expected = (await source.QueryAsync(checksums)).Select(row => row.Number("Checksum")).ToList();
        foreach (var node in SandboxCluster.Numbers)
        {
            await using var copy = await Cluster.ConnectAsync(node, within: 30);
            await Eventually.HoldsAsync($"node {node} has the source's rows", async () =>
                (await copy.QueryAsync(checksums)).Select(row => row.Number("Checksum")).SequenceEqual(expected));
        }

        _ = await ChangeAsync("switch");
    }

    private void SayMemory(SandboxStatus status)
    {
        using var agent = Process.GetProcessById(status.Nodes[status.LeaderNumber - 1].AgentPid);
        Say($"the leader's agent had at most {agent.PeakWorkingSet64 >> 20} MiB");
    }

    private async Task CreateSourceAsync(List<string> tables)
    {
        await Old.StartAsync(
            MysqldOnThisMachine.Mysqld, isRds: true, gtids: false, "--performance-schema=ON", "--performance-schema-digests-size=100000");
        await Old.DoAsync(
        [
            "SET sql_log_bin = 0", "CREATE SCHEMA s", "USE s", "CREATE TABLE large (id INT AUTO_INCREMENT PRIMARY KEY, v INT)",
            "CREATE TABLE hot LIKE large",
            .. tables.Select(table => $"CREATE TABLE {table} LIKE large;"
                + $" INSERT {table} SELECT n, n FROM {PlantedDifference.Numbers(RowsOfSmallTable)};"
                + $" INSERT large (v) SELECT v FROM {table}"),
        ]);
    }

    private Task WriteAsync(List<string> tables, CancellationToken done)
    {
        var random = new Random(1);
        var sinceTruncation = Stopwatch.StartNew();
        var tick = 0;
        var every = TimeSpan.FromMilliseconds(50);
        var writer = new Writer<DbConnection> { Connect = () => Old.ConnectAsync(), Every = every, Write = OnceAsync };
        return writer.RunAsync(() => done.IsCancellationRequested);

        async Task OnceAsync(DbConnection source)
        {
            if (sinceTruncation.Elapsed >= TimeSpan.FromSeconds(5))
            {
                sinceTruncation.Restart();
                await source.ExecuteAsync("TRUNCATE s.hot");
            }

            await source.ExecuteAsync(
                $"BEGIN; UPDATE s.{tables[random.Next(tables.Count)]} SET v = v + 1 WHERE id = {random.Next(RowsOfSmallTable)};"
                + $" REPLACE s.large VALUES ({random.Next(tables.Count * RowsOfSmallTable)}, {tick}); INSERT s.hot () VALUES (); COMMIT");
            tick++;
        }
    }
}
