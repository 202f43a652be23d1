using System.Diagnostics;
using MySqlHa.Tests.Clusters.Verification;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Verification.RepairCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxProgram;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>Measures what the checks and a repair cost. It prints figures, and asserts only that the data is right.</summary>
[Trait(Tier.Name, Tier.Script)]
public sealed class CheckCostBenchmark(RepairCluster cluster) : IClassFixture<RepairCluster>
{
    private const int Rounds = 6;
    private static readonly string Figures = Path.Combine(Repository.Root, "TestResults", "check-costs.txt");
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    [Fact]
    public async Task Comparisons_background_checks_and_a_repair()
    {
        _ = Directory.CreateDirectory(Path.GetDirectoryName(Figures)!);
        File.Delete(Figures);
        var (l, f, _) = await cluster.RolesAsync();
        await cluster.SqlAsync(l, "CREATE SCHEMA cost");
        foreach (var (table, rows) in new[] { ("small", 200_000), ("large", 2_000_000) })
        {
            await FillAsync(l, table, rows, "SHA2(n, 256)");
            await cluster.RestartAsync(f);
            _ = await cluster.RolesAsync();
            var (time, comparing, memory) = (Stopwatch.StartNew(), RunAsync("compare", $"cost.{table}"), 0.0);
            for (; !comparing.IsCompleted; await Task.Delay(100))
            {
                memory = Math.Max(memory, ProcessCost.Of(Node(f).Processes.Agents.Single()).Mebibytes);
            }

            _ = await comparing;
            Print($"compare, {rows} rows: {time.Elapsed.TotalSeconds:0.0} s, agent {memory:0} MiB");
        }

        await MeasureWritesAsync();
        (l, _, _) = await cluster.RolesAsync();
        await FillAsync(l, "ballast", 280_000, "REPEAT(SHA2(n, 256), 110)");
        await using var writers = await WritersProbe.StartAsync(cluster, l);
        writers.Slow(TimeSpan.FromMilliseconds(20));
        var begun = Stopwatch.GetTimestamp();
        await DifferingRowsTests.StopAppliersAsync(cluster, l, "beside");
        await cluster.AllHaveAsync(await cluster.ContentsAsync(l, "beside"), "beside");
        var size = new DirectoryInfo(DataFile(l, "cost")).EnumerateFiles().Sum(file => file.Length) / 1e9;
        Print($"upsert beside {size:0.0} GB: repaired after {Stopwatch.GetElapsedTime(begun).TotalSeconds:0.0} s");
        Print($"longest pause of writes: {writers.LargestGap(begun).TotalSeconds:0.00} s");
        await writers.EveryRowIsEverywhereAsync(cluster);
    }

    /// <summary>The tables are so large that no pass ends, so the checks use their whole share.</summary>
    private async Task MeasureWritesAsync()
    {
        var files = Numbers.ToDictionary(n => n, n => File.ReadAllText(Path.Combine(Node(n).Directory, "agent.yaml")));
        var rates = new List<(bool Checks, double Rate)>();
        foreach (var checks in Enumerable.Range(0, Rounds * 2).Select(turn => turn % 4 is 0 or 3))
        {
            foreach (var (node, text) in rates.Count > 0 && rates[^1].Checks != checks ? files : [])
            {
                await File.WriteAllTextAsync(Node(node).ConfigFile, text + (checks ? "" : "\ncheck-percent: 0\n"));
                await cluster.RestartAsync(node);
            }

            await using var writers = await WritersProbe.StartAsync(cluster, (await cluster.RolesAsync()).L);
            writers.Slow(TimeSpan.Zero);
            await Task.Delay(Window / 2); // a new agent first uses the second of work that it has saved
            var begun = Stopwatch.GetTimestamp();
            await Task.Delay(Window);
            rates.Add((checks, writers.Between(begun, Stopwatch.GetTimestamp()) / Stopwatch.GetElapsedTime(begun).TotalSeconds));
        }

        foreach (var side in rates.GroupBy(r => r.Checks, r => r.Rate))
        {
            Print($"commits a second, checks {side.Key}: median {new Sample([.. side]).Median:0}, {side.Min():0} to {side.Max():0}");
        }
    }

    private async Task FillAsync(int leader, string table, int rows, string value)
    {
        await cluster.SqlAsync(leader, $"CREATE TABLE cost.{table} (id INT AUTO_INCREMENT PRIMARY KEY, n INT, v TEXT)");
        for (var done = 0; done < rows; done += 10_000)
        {
            await cluster.SqlAsync(leader, $"INSERT cost.{table} (n, v) SELECT n, {value} FROM {PlantedDifference.Numbers(10_000)}");
        }

        await cluster.UntilAsync("all is applied", leader, view => view.Members.All(m => m.Executed.Equals(view.Members[0].Executed)));
    }

    private static void Print(FormattableString figure) => File.AppendAllLines(Figures, [FormattableString.Invariant(figure)]);
}
