using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>Plays a random run with one rule switched off. That rule's checker has to fail.</summary>
internal static class MutantHunt
{
    private const int MaxSeeds = 1500;

    private static readonly ApprovedSeeds Seeds = new("Simulation/mutant-seeds.txt");

    /// <param name="run">Runs the mutant with one seed.</param>
    /// <param name="step">Only the multiples of this number are searched.</param>
    public static void Catch(string mutant, string checker, Func<int, World> run, ITestOutputHelper output, int step = 1)
    {
        var simulation = TestContext.Current.TestClass!.TestClassSimpleName;
        Seeds.Catch($"{simulation}: {mutant}", Enumerable.Range(1, MaxSeeds).Select(n => n * step), seed =>
        {
            var checkers = run(seed).Checkers;
            if (checkers.Checker is not null)
            {
                output.WriteLine($"{mutant}: seed {seed}: {checkers.Violation}");
            }

            return checkers.Checker == checker;
        });
    }
}
