using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>What the hosts' disks, network and cores really deliver, by fio, ping and the kernel's counters.</summary>
internal static partial class Delivered
{
    public const string Kind = "delivered";
    public const string Flush = "flush, ms";
    public const string Trip = "round trip, ms";

    public static IReadOnlyList<string> Columns { get; } = [Flush, "reads per second", "writes per second", Trip];

    public static async Task<IEnumerable<(string System, string Kind, string Of, double Value)>> MeasureAsync(
        BenchmarkNetwork hosts, string home)
    {
        async Task<JsonElement> FioAsync(params string[] options) => JsonSerializer.Deserialize<JsonElement>(await hosts.RunAsync(
            1, ["fio", "--name=probe", $"--directory={home}", "--size=64M", "--unlink=1", "--runtime=2", "--time_based",
                "--output-format=json", .. options])).GetProperty("jobs")[0];
        async Task<double> PerSecondAsync(string what) =>
            (await FioAsync($"--rw=rand{what}", "--bs=16k", "--direct=1", "--ioengine=libaio", "--iodepth=16"))
                .GetProperty(what).GetProperty("iops").GetDouble();

        var flush = (await FioAsync("--rw=write", "--overwrite=1", "--bs=4k", "--fdatasync=1")).GetProperty("sync")
            .GetProperty("lat_ns").GetProperty("percentile").GetProperty("50.000000").GetDouble() / 1e6;
        double[] values = [flush, await PerSecondAsync("read"), await PerSecondAsync("write"), await RoundTripAsync(hosts)];
        return Columns.Zip(values, (of, value) => (Floor.Id, Kind, of, value));
    }

    /// <summary>The median in milliseconds, from two seconds.</summary>
    public static async Task<double> RoundTripAsync(BenchmarkNetwork hosts) => new Sample(
        Time().Matches(await hosts.RunAsync(1, "ping", "-c", "100", "-i", "0.02", BenchmarkNetwork.Address(2)))
            .Select(match => double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture))).Median;

    /// <summary>The percentages of some seconds in which a host's cores are idle or wait for a disk, and serve other guests.</summary>
    public static async Task<(double Idle, double Stolen)> CoresAsync(BenchmarkNetwork hosts, int node, int seconds)
    {
        var lines = (await hosts.RunAsync(node, "sh", "-c", $"head -n 1 /proc/stat; sleep {seconds}; head -n 1 /proc/stat")).Split('\n');
        static IEnumerable<long> Ticks(string line) =>
            line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..9].Select(n => long.Parse(n, CultureInfo.InvariantCulture));
        var spent = Ticks(lines[1]).Zip(Ticks(lines[0]), (after, before) => after - before).ToList();
        return (100.0 * (spent[3] + spent[4]) / spent.Sum(), 100.0 * spent[7] / spent.Sum());
    }

    /// <summary>Starts of servers and earlier loads leave work behind. This waits for its end, for half a minute at most.</summary>
    public static async Task UntilQuietAsync(BenchmarkNetwork hosts, int node) =>
        _ = await Eventually.HoldsInTimeAsync(async () => (await CoresAsync(hosts, node, seconds: 1)).Idle >= 80, seconds: 30);

    [GeneratedRegex(@"time=([\d.]+) ms")]
    private static partial Regex Time();
}
