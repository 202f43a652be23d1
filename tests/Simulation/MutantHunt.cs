using Xunit;
using Xunit.Abstractions;

namespace MySqlHa.Tests.Simulation;

/// <summary>Runs random seeds with one rule switched off, until that rule's checker fails.</summary>
internal static class MutantHunt
{
    private const int MaxSeeds = 1500;

    /// <param name="run">Runs the mutant with one seed.</param>
    /// <param name="step">Only the multiples of this number are played.</param>
    public static void Catch(string mutant, string checker, Func<int, World> run, ITestOutputHelper output, int step = 1)
    {
        var caughtBy = new SortedDictionary<string, int>();
        for (var seed = step; seed <= MaxSeeds * step; seed += step)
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
