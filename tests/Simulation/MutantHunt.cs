using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>Runs random seeds with one rule switched off, until that rule's checker fails.</summary>
internal static class MutantHunt
{
    private const int MaxSeeds = 1500;

    /// <summary>Seeds that are known to catch rare mutants. They are played first; if one misses, the search finds another.</summary>
    private static readonly Dictionary<string, int> KnownSeeds = new()
    {
        ["a commit that keeps its ackers out is waited for"] = 80,
        ["a leader archives before its epoch is established"] = 236,
        ["a lease is granted without a quorum round"] = 9,
        ["a reboot shuts mysqld down"] = 255,
        ["folders of undone schemas stay"] = 195,
        ["followers archive what they have applied"] = 24,
        ["surplus is thrown away without an archive"] = 29,
        ["surplus transactions are kept"] = 51,
        ["what is unset stays as it was"] = 10,
    };

    /// <param name="run">Runs the mutant with one seed.</param>
    /// <param name="step">Only the multiples of this number are played.</param>
    public static void Catch(string mutant, string checker, Func<int, World> run, ITestOutputHelper output, int step = 1)
    {
        var caughtBy = new SortedDictionary<string, int>();
        foreach (var seed in Enumerable.Range(1, MaxSeeds).Select(n => n * step).OrderBy(n => n != KnownSeeds.GetValueOrDefault(mutant)))
        {
            var world = run(seed);
            if (world.Checkers.Checker is { } found)
            {
                caughtBy[found] = caughtBy.GetValueOrDefault(found) + 1;
                if (found == checker)
                {
                    output.WriteLine($"{mutant}: seed {seed}: {world.Checkers.Violation}");
                    return;
                }
            }
        }

        Assert.Fail($"{mutant}: {checker} found no violation in {MaxSeeds} seeds; others: {string.Join(", ", caughtBy)}");
    }
}
