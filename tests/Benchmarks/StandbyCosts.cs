using System.Globalization;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>How far a standby is behind, how long a promotion takes, and what a standby costs. Clients measure all times.</summary>
internal sealed class StandbyCosts(RegionPair pair)
{
    public const string Part = "standby";
    public const string Id = "ours-standby";
    public const string MedianLag = "median lag";

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(20);

    private readonly List<(string System, string Kind, string Of, double Value)> _numbers = [];

    public static async Task<IEnumerable<(string System, string Kind, string Of, double Value)>> MeasureAsync()
    {
        Assert.True(Has.Minio, RegionPair.NeedsMinio);
        Environment.SetEnvironmentVariable(TestedAgent.Variable, BenchmarkPlan.Agent);
        await using var server = new MinioServer();
        await server.InitializeAsync();
        await using var regions = new RegionPair(server);
        var costs = new StandbyCosts(regions);
        await costs.StartAsync();
        await costs.PlannedPauseAsync();
        await costs.PlannedPauseAsync();
        await costs.LagAsync();
        await costs.MemoryAsync(megabytes: 100);
        await costs.MemoryAsync(megabytes: 500);
        await costs.MemoryAsync(megabytes: 2000);
        await costs.FirstWriteAsync();
        return costs._numbers;
    }

    private void Add(string of, double value) => _numbers.Add((Id, Part, of, value));

    /// <summary>Each cluster makes its daily proof first, so that none begins during a measurement.</summary>
    private async Task StartAsync()
    {
        await pair.StartAsync();
        foreach (var region in (Region[])[pair.Primary, pair.Standby])
        {
            _ = await region.RunAsync("backup", "verify", "--wait", "--queue");
        }
    }

    private async Task PlannedPauseAsync()
    {
        await using var former = new ShopWriters(pair.Primary, Shop.Chains);
        await using var next = new ShopWriters(pair.Standby);
        await former.UntilMoreAsync(400);
        _ = await pair.PromoteAsync();
        await next.UntilMoreAsync(1);
        await Task.WhenAll(former.StopAsync(), next.StopAsync());
        await pair.UntilEqualAsync();
        await former.AssertKeptAsync(pair.Primary);
        var pause = next.Acknowledged.Min(entry => entry.EndedAt) - former.Acknowledged.Max(entry => entry.EndedAt);
        Add("planned pause", pause.TotalSeconds);
    }

    private async Task LagAsync()
    {
        await using var reader = await pair.Standby.ConnectAsync();
        await using var writers = new ShopWriters(pair.Primary, Shop.Chains, withDdl: true);
        var looks = new List<(DateTimeOffset At, long[] Newest)>();
        var load = LoadAsync(writers);
        while (!load.IsCompleted)
        {
            await LookAsync();
            await Task.Delay(LookEvery);
        }

        var largeAt = await load;
        await LookAsync();
        var entries = writers.Acknowledged.ToList();
        var lags = new Sample(entries.Select(LagOf));
        Add(MedianLag, lags.Median);
        Add("highest lag", lags.Sorted[^1]);
        Add("highest ordinary lag", entries.Where(entry => entry.EndedAt < largeAt).Max(entry => LagOf(entry)));
        Add("writes", entries.Count / (entries[^1].EndedAt - entries[0].SentAt).TotalSeconds);

        double LagOf(Write entry) => (looks.First(look => look.Newest[entry.Writer] >= entry.Id).At - entry.EndedAt).TotalSeconds;

        async Task LookAsync()
        {
            var rows = await Region.QueryAsync(reader, "SELECT newest FROM shop.totals ORDER BY writer");
            long[] newest = [.. rows.Select(row => long.Parse(row, CultureInfo.InvariantCulture))];
            looks.Add((DateTimeOffset.UtcNow, newest));
        }
    }

    /// <summary>Ends when the standby has everything. Returns when the large transaction began.</summary>
    private async Task<DateTimeOffset> LoadAsync(ShopWriters writers)
    {
        await Task.Delay(TimeSpan.FromSeconds(40));
        var largeAt = DateTimeOffset.UtcNow;
        await pair.Primary.DoAsync(Shop.Files(megabytes: 200));
        await Task.Delay(TimeSpan.FromSeconds(40));
        await writers.StopAsync();
        await pair.UntilEqualAsync();
        return largeAt;
    }

    /// <summary>A new agent applies each backlog, so that earlier work does not count.</summary>
    private async Task MemoryAsync(int megabytes)
    {
        const int PerTransaction = 2;
        var name = $"memory {megabytes}";
        await pair.Standby.LoseAsync();
        await pair.Primary.DoAsync("TRUNCATE shop.files");
        await pair.Primary.DoAsync(string.Join("; ", Enumerable.Repeat(Shop.Files(PerTransaction), megabytes / PerTransaction)));
        await pair.Primary.DoAsync(Shop.Note(name));
        var written = DateTimeOffset.UtcNow;
        await pair.Primary.UntilViewAsync("the backlog is archived", view => view.Backups?.ArchivedUntil > written);

        await pair.Standby.StartAsync();
        await pair.Standby.UntilRowAsync(Shop.CountOf(name), "1", seconds: 600);
        var status = await File.ReadAllLinesAsync($"/proc/{pair.Standby.Nodes[0].Processes.AgentPid}/status");
        var peak = status.Single(line => line.StartsWith("VmHWM:", StringComparison.Ordinal));
        Add(name, double.Parse(string.Concat(peak.Where(char.IsAsciiDigit)), CultureInfo.InvariantCulture) / 1024);
    }

    private async Task FirstWriteAsync()
    {
        await using var former = new ShopWriters(pair.Primary, Shop.Chains);
        await using var next = new ShopWriters(pair.Standby);
        await former.UntilMoreAsync(600);
        await pair.Primary.LoseAsync();
        await former.StopAsync();
        var typed = DateTimeOffset.UtcNow;
        _ = await pair.PromoteAsync("--accept-data-loss");
        await next.UntilMoreAsync(1);
        Add("first write", (next.Acknowledged.Min(entry => entry.EndedAt) - typed).TotalSeconds);
    }
}
