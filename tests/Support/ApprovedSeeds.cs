using System.Globalization;
using Xunit;

namespace MySqlHa.Tests.Support;

/// <summary>
/// For each mutant, the seed with which a simulation catches it. A seed that misses fails its test, because a search can take minutes.
/// <c>SIM_APPROVE=yes</c> searches, and writes what it finds into the file.
/// </summary>
/// <param name="file">A path below tests/. Each line has a seed, a space, and the mutant.</param>
internal sealed class ApprovedSeeds(string file)
{
    private readonly Lock _gate = new();

    public static bool IsApproving => Environment.GetEnvironmentVariable("SIM_APPROVE") == "yes";

    private string FullPath => Path.Combine(Repository.Root, "tests", file);

    /// <param name="seeds">Those that a search tries.</param>
    public void Catch(string mutant, IEnumerable<int> seeds, Func<int, bool> isCaught)
    {
        if (Read().TryGetValue(mutant, out var approved) && isCaught(approved))
        {
            return;
        }

        Assert.True(IsApproving, $"tests/{file} has no seed that catches '{mutant}'; search for one with SIM_APPROVE=yes");
        var found = seeds.FirstOrDefault(isCaught);
        Assert.True(found > 0, $"none of {seeds.Count()} seeds catches '{mutant}'");
        lock (_gate)
        {
            var all = Read();
            all[mutant] = found;
            File.WriteAllLines(FullPath, all.OrderBy(line => line.Key, StringComparer.Ordinal).Select(line => $"{line.Value} {line.Key}"));
        }
    }

    private Dictionary<string, int> Read()
    {
        lock (_gate)
        {
            var lines = File.ReadLines(FullPath).Select(line => line.Split(' ', 2));
            return lines.ToDictionary(words => words[1], words => int.Parse(words[0], CultureInfo.InvariantCulture));
        }
    }
}
