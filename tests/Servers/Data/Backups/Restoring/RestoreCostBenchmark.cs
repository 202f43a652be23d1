using System.Diagnostics;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Backups.Undoing;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

/// <summary>Prints figures for docs/operation/backups.md, and asserts only that the results are right.</summary>
[Trait(Tier.Name, Tier.Script)]
public sealed class RestoreCostBenchmark(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string Sum = "CONCAT(COUNT(*), ' ', SUM(CRC32(CONCAT(id, n, t)))) AS v FROM s.t";

    [Theory]
    [InlineData(7)]
    [InlineData(30)]
    public async Task Lists_plans_and_a_days_log(int days)
    {
        using var directory = new TemporaryDirectory();
        await using var archive = await LongArchive.MakeAsync(days);
        var bucket = new SlowBucket(archive);
        await using var app = await bucket.StartAsync();
        await using var storage = S3Server.Open(new Uri(app.Urls.Single()), "", directory.File("credentials"));
        var vault = new BackupVault(storage, archive.Keys, LongArchive.Cluster);
        await MeasureAsync("list", reader => ArchiveSurvey.TakeAsync(reader, null, default));
        await MeasureAsync("latest", reader => DryRunAsync(reader, "latest"));
        await MeasureAsync("GTID", reader => DryRunAsync(reader, LongArchive.At((days * LongArchive.Day) - 11).Gtid));
        await MeasureAsync("old time", reader => DryRunAsync(reader, "2026-03-02T23:50Z"));
        await MeasureAsync(
            "refusal", reader => Assert.ThrowsAsync<RestoreRefusedException>(() => DryRunAsync(reader, "2027-01-01T00:00Z")));
        await MeasureAsync("a day's log", async _ =>
        {
            var reader = new ArchiveReader(vault);
            Assert.Equal(
                LongArchive.Day, await reader.LogOfAsync(await reader.PlanAsync(new RestorePoint.Latest(), default), default).CountAsync());
        });

        async Task DryRunAsync(ArchiveReader reader, string point) =>
            await RestoreEstimate.OfAsync(
                vault, await reader.PlanAsync(RestorePoint.Parse(point, before: false, out _)!, default), directory: null, default);

        async Task MeasureAsync(string what, Func<ArchiveReader, Task> work)
        {
            var (before, time) = (bucket.Requests, Stopwatch.StartNew());
            await work(new ArchiveReader(vault) { RequestLimit = ArchiveReader.Quick });
            Print($"{days} days, {what}, {bucket.Requests - before} requests", time);
        }
    }

    [Fact]
    public async Task A_replay_beside_a_follower()
    {
        await using var server = await ArchivedServer.StartAsync(template, 89);
        await using var follower = await TestNode.StartAsync(template, 90);
        _ = await server.DoAsync(
            "CREATE DATABASE s", "CREATE TABLE s.t (id INT PRIMARY KEY, n INT, t VARCHAR(200), KEY (n))",
                "SET cte_max_recursion_depth = 100000",
            "INSERT s.t WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100000) SELECT i, i,"
                + " SHA2(i, 512) FROM n");
        await Task.WhenAll(Enumerable.Range(0, 8).Select(seed => new Random(seed)).Select(random => server.Node.ClientDoesAsync(
            [.. Enumerable.Range(0, 12_500).Select(_ => $"UPDATE s.t SET n = n + 1 WHERE id = {random.Next(1, 20_000)}")])));
        var (all, rows) = (await server.ArchiveAsync(), await server.Node.ClientReadsAsync(Sum));

        var time = Stopwatch.StartNew();
        _ = await follower.FollowAsync(server.Node, acknowledge: false);
        _ = (await follower.Server.WaitForAsync(all, TestNode.Within(3600))).OrThrow();
        Print("a follower applies 100,000 updates", time);
        var (directory, _) = await server.RestoreAsync(await server.PlanAsync("latest"), batchLength: LogReplay.BatchBytes);
        Print("a whole restore with the same log", time);
        Assert.Equal(rows, (await server.QueryAsync(directory, $"SELECT {Sum}"))[0]["v"]);
    }

    [Theory]
    [InlineData(100_000)]
    [InlineData(1_000_000)]
    public async Task An_undo_beside_the_statement_that_it_reverses(int count)
    {
        await using var server = await ArchivedServer.StartAsync(template, 89);
        _ = await server.DoAsync(
            "CREATE DATABASE s", "CREATE TABLE s.t (id INT PRIMARY KEY, n INT, t VARCHAR(200), KEY (n))",
            $"SET cte_max_recursion_depth = {count}",
            $"INSERT s.t WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {count})"
            + " SELECT i, i, SHA2(i, 512) FROM n");
        var rows = await server.Node.ClientReadsAsync(Sum);
        foreach (var wrong in (string[])["DELETE FROM s.t", "UPDATE s.t SET n = 0"])
        {
            var (before, time) = (await server.ArchiveAsync(), Stopwatch.StartNew());
            await server.Node.ClientDoesAsync(wrong);
            Print($"{wrong} of {count} rows", time);
            var gtid = (await server.ArchiveAsync()).Minus(before);
            time.Restart();
            using var undo = await server.PrepareAsync(new(gtid));
            Print("the plan of its undo", time);
            await server.WhileArchivingAsync(ApplyAsync());
            Assert.Equal(rows, await server.Node.ClientReadsAsync(Sum));

            async Task ApplyAsync()
            {
                await undo.ApplyAsync(default);
                Print("applying that plan", time);
            }
        }
    }

    private static void Print(string what, Stopwatch time)
    {
        var results = Directory.CreateDirectory(Path.Combine(Repository.Root, "TestResults")).FullName;
        File.AppendAllLines(
            Path.Combine(results, "restore-costs.txt"), [FormattableString.Invariant($"{what}: {time.Elapsed.TotalSeconds:0.0} s")]);
        time.Restart();
    }
}
