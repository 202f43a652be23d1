using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation;

internal static class RunSeries
{
    /// <summary>Plays all runs, and prints the transcripts of the first few that fail.</summary>
    public static void Check(
        this ITestOutputHelper output, IEnumerable<(string Name, Func<bool, World> Play)> runs, params string[] reached)
    {
        var (tally, failures) = (new Tally(), new List<string>());
        foreach (var (name, play) in runs.TakeWhile(_ => failures.Count < 8))
        {
            var world = play(false);
            tally.Add(world.Tally);
            if (world.Checkers.Violation is { } violation)
            {
                failures.Add($"{name}: {violation}");
                output.WriteLine($"==== {name}\n{play(true).Transcript}");
            }
        }

        output.WriteLine(string.Join('\n', tally.Lines()));
        Repository.None(failures);
        Assert.All(reached, what => Assert.NotEqual(0, tally[what]));
    }
}
