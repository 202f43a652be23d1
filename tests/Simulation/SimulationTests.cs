using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>
/// The whole agent under random faults. Replay one seed with its transcript:
/// <c>SIM_SEED=123 ./test A_seed_can_be_replayed</c>. More seeds: <c>tests/simulate 100000</c>.
/// </summary>
public sealed class SimulationTests(ITestOutputHelper output)
{
    private const int SeedsPerDay = 20_000;

    private static readonly Lock Gate = new();

    /// <summary>Each day has its own seeds. Runs as many as fit in SIM_SECONDS (all, if it is unset), and reports the count.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public void The_invariants_hold_on_every_seed()
    {
        var seeds = Scale.Number("SIM_SEEDS") ?? Scale.Of(nightly: 500, soak: SeedsPerDay);
        var first = Scale.Number("SIM_FIRST") ?? Scale.Seed * SeedsPerDay;
        var limit = TimeSpan.FromSeconds(Scale.Number("SIM_SECONDS") ?? int.MaxValue);
        var campaign = new Campaign(first, seeds, limit, text => Append("SIM_PROGRESS", text))
        {
            Step = Scale.Number("SIM_STEP") ?? 1,
        };
        campaign.Run();
        var summary = campaign.Summary();
        output.WriteLine($"simulated: {summary}");
        Append("SIM_SUMMARY", summary);
        campaign.AssertPassed();
    }

    [Fact]
    public void A_seed_can_be_replayed()
    {
        var seed = Scale.Number("SIM_SEED") ?? 1;
        var first = RandomRun.Run(seed, verbose: true);
        var second = RandomRun.Run(seed, verbose: true);
        output.WriteLine(first.Weights.ToString());
        output.WriteLine(first.Transcript);
        Assert.Equal(first.Transcript, second.Transcript);
        Assert.Null(first.Checkers.Violation);
    }

    /// <summary>Regression seeds outside the usual range. Other tests cover the same cases, in case a change alters these runs.</summary>
    [Theory]
    [InlineData(8990)] // a clone from the leader and its commits waited for each other beside a follower that did not acknowledge
    [InlineData(14104)] // after a clone that failed, the next donor was a leader whose commits waited for the recipient
    [InlineData(15534)] // a node waited to read an errant transaction that had come with a clone, and so was in none of its logs
    public void A_seed_that_once_never_converged_converges(int seed) =>
        Assert.Null(RandomRun.Run(seed, verbose: false).Checkers.Violation);

    /// <summary>Appends a line to the file named by an environment variable, if that is set.</summary>
    private static void Append(string variable, string text)
    {
        if (Environment.GetEnvironmentVariable(variable) is { Length: > 0 } path)
        {
            lock (Gate)
            {
                File.AppendAllText(path, text + "\n");
            }
        }
    }
}
