using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Units.Api.Page;
using Xunit;

namespace MySqlHa.Tests.Units.Api;

/// <summary>The history of load and space, its files, and the forecast.</summary>
public sealed class TrendsTests : IDisposable
{
    private const long GiB = 1L << 30;
    private static readonly DateTimeOffset Start = new(2026, 3, 1, 10, 0, 0, TimeSpan.Zero);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mysqlha-trends-");

    private string FilePath => Path.Combine(_folder.FullName, "points");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_point_sums_clients_and_reads_and_has_the_leaders_resources()
    {
        var history = Open();
        Note(history, 0, executed: 100);
        Note(history, 10, executed: 400);
        Note(history, 20, executed: 390); // a new leader lacks the rolled-back transactions
        history.Note(PageViews.Of(3, 3) with { Members = [] }, Start.AddSeconds(30), TrendHistory.Every, 7);

        var points = history.Last(TrendHistory.Hour, Start.AddMinutes(1));
        Assert.Equal([null, 30, null, null], points.Select(p => p.Writes));
        Assert.Equal(
            new Trend(Start.AddSeconds(10), 30, 0.4, 60, 0.75)
            {
                Clients = 6, Reads = 15, Cpu = 0.25, FollowerCpu = 0.75, DataBytes = 1, BinlogBytes = 0, OwnDiskBytes = 7,
            },
            points[1]);
        Assert.Equal(new Trend(Start.AddSeconds(30), null, null, null, null) { OwnDiskBytes = 7 }, points[3]);
    }

    [Fact]
    public void Means_of_five_minutes_survive_restarts_and_a_wrong_clock()
    {
        var history = Open();
        for (var n = 0; n < 75; n++)
        {
            history = n == 45 ? Open() : history;
            Note(history, 10 * n, executed: 1 + (10 * n * n));
        }

        Note(history, 100_000_000, executed: 1);
        Note(history, -100_000_000, executed: 1);

        Assert.Equal(75, Open().Last(TrendHistory.Hour, Start.AddMinutes(20)).Length);
        Assert.Equal([29, 87.966, 133], Open().Last(TrendHistory.Week, Start.AddDays(6)).Select(p => p.Writes));
        Assert.Empty(Open().Last(TrendHistory.Week, Start.AddDays(8)));
    }

    [Fact]
    public void A_file_stays_bounded_and_catches_up_after_a_failed_write()
    {
        var file = Filled(capacity: 20, count: 100);
        Assert.InRange(File.ReadAllLines(FilePath).Length, 20, 31);
        _folder.Delete(recursive: true);
        file.Add(Point(100));
        _ = Assert.Throws<MySqlHa.Linux.StorageException>(file.Save);
        _folder.Create();
        file.Save();
        file.Load();
        Assert.Equal(Enumerable.Range(81, 20).Select(n => Point(n)), file.Items);
    }

    [Fact]
    public void Random_damage_costs_only_the_damaged_lines()
    {
        var file = Filled(capacity: 100, count: 10);
        var whole = File.ReadAllBytes(FilePath);
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var bytes = whole[..^random.Next(100)];
            random.NextBytes(bytes.AsSpan(random.Next(bytes.Length - 4), random.Next(1, 4)));
            File.WriteAllBytes(FilePath, bytes);
            file.Load();
            file.Add(Point(10));
            file.Save();
            file.Load();
            Assert.True(file.Items.Length >= 8 && file.Items[^1] == Point(10), $"seed {seed}");
        }
    }

    [Theory]
    [InlineData(12)]
    [InlineData(300)]
    [InlineData(2016)]
    public void An_import_at_any_time_does_not_change_the_forecast(int points)
    {
        for (var import = 0; import < points; import += points / 12)
        {
            Assert.Equal(288, Growth(points, n => n + (n > import ? 5000 : 0)));
        }
    }

    [Fact]
    public void The_forecast_needs_an_hour() => Assert.Null(Growth(11, n => n));

    [Fact]
    public void A_nightly_load_is_growth_unless_it_is_deleted_again()
    {
        Assert.Equal(5, Growth(2016, n => n / 288 * 5));
        Assert.Equal(0, Growth(2016, n => n % 288));
    }

    [Fact]
    public void Sudden_growth_counts_if_it_fills_the_disk_within_a_day() =>
        Assert.Equal(2880, Growth(2016, n => Math.Max(0, n - 1995) * 10));

    [Theory]
    [InlineData("", 200)]
    [InlineData("?range=week", 200)]
    [InlineData("?range=year", 400)]
    [InlineData("?range=day&range=week", 400)]
    public async Task Only_known_ranges_are_accepted(string query, int status)
    {
        await using var api = await RunningApi.StartAsync(PageViews.Of(3, 3));
        Assert.Equal(status, (await api.SendAsync(HttpMethod.Get, $"/v1/trends{query}")).Status);
    }

    /// <summary>In GiB, with 1000 free.</summary>
    private static double? Growth(int points, Func<int, long> used) =>
        TrendHistory.Round((double?)DiskGrowth.PerDay(Enumerable.Range(0, points).Select(n => Point(n, used(n) * GiB)), 1000 * GiB) / GiB);

    private static Trend Point(int number, long used = 0) => new(Start.AddMinutes(5 * number), number, 0, 0, 0) { OwnDiskBytes = used };

    private SeriesFile<Trend> Filled(int capacity, int count)
    {
        var file = TrendHistory.FileOf(FilePath, capacity);
        for (var n = 0; n < count; n++)
        {
            file.Add(Point(n));
            file.Save();
        }

        return file;
    }

    private TrendHistory Open()
    {
        var history = new TrendHistory(_folder.FullName);
        history.Load();
        return history;
    }

    private static void Note(TrendHistory history, int second, int executed)
    {
        var view = PageViews.Of(3, 3);
        var members = view.Members.Select(m => m with
        {
            Executed = GtidSet.Parse($"{SampleCluster.Uuid1}:1-{executed}"),
            Connections = 20,
            DiskSize = 1000,
            DiskFree = 1000 - (250 * m.Number),
            Usage = new NodeUsage { Clients = m.Number, Reads = 5, Cpu = m.Number / 4.0, DataBytes = m.Number },
        });
        history.Note(view with { Members = [.. members] }, Start.AddSeconds(second), TrendHistory.Every, 7);
        history.Save();
    }
}
