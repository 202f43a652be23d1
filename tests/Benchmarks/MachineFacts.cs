using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using MySqlHa.Tests.Fixtures.ServerHarness;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>The machine's properties that affect the results, without its name. Stored next to the raw numbers.</summary>
internal static partial class MachineFacts
{
    public const string FileName = "machine.tsv";

    /// <summary>Loads the facts stored with the measurements, or detects them if there are none yet.</summary>
    public static IReadOnlyList<(string Name, string Value)> LoadOrDetect(string folder)
    {
        var file = Path.Combine(folder, FileName);
        if (!File.Exists(file))
        {
            File.WriteAllLines(file, Detect().Select(fact => $"{fact.Name}\t{fact.Value}"));
        }

        return [.. File.ReadLines(file).Select(line => line.Split('\t', 2)).Select(cells => (cells[0], cells[^1]))];
    }

    private static IEnumerable<(string Name, string Value)> Detect()
    {
        var memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 1073741824.0;
        yield return ("date", DateTime.UtcNow.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture));
        yield return ("processor", $"{Processor()}, {Environment.ProcessorCount} cores, {RuntimeInformation.ProcessArchitecture}");
        yield return ("memory", string.Create(CultureInfo.InvariantCulture, $"{memory:0} GiB"));
        // Omit the suffix of the distribution or provider.
        yield return ("kernel", $"Linux {File.ReadAllText("/proc/sys/kernel/osrelease").Trim().Split('-')[0]}");
        yield return ("MySQL", Version());
        yield return (".NET", Environment.Version.ToString());
        if (BenchmarkPlan.Machines.Count > 0)
        {
            yield return ("hosts", "three other machines, without emulation; the rows above describe the client");
        }
    }

    private static string Processor() =>
        File.ReadLines("/proc/cpuinfo").Where(l => l.StartsWith("model name", StringComparison.Ordinal))
            .Select(l => l[(l.IndexOf(':', StringComparison.Ordinal) + 1)..].Trim()).FirstOrDefault() ?? "unknown";

    private static string Version()
    {
        var start = new ProcessStartInfo(MysqldOnThisMachine.Mysqld) { RedirectStandardOutput = true };
        start.ArgumentList.Add("--no-defaults");
        start.ArgumentList.Add("--version");
        using var mysqld = Process.Start(start)!;
        var text = mysqld.StandardOutput.ReadToEnd();
        mysqld.WaitForExit();
        return VersionPattern().Match(text) is { Success: true } match ? match.Groups[1].Value : text.Trim();
    }

    [GeneratedRegex(@"Ver (\d+\.\d+\.\d+)")]
    private static partial Regex VersionPattern();
}
