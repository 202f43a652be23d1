using MySqlHa.Consensus;
using MySqlHa.Tests.Decisions.Consensus.Simulation;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Decisions.Consensus;

/// <summary>Thousands of seeded clusters; RAFT_SEED replays one, RAFT_SEEDS plays that many per row.</summary>
public sealed class SimulationTests
{
    public static TheoryData<int> FirstSeeds => [1, 100_001, 200_001, 300_001];

    [Theory]
    [MemberData(nameof(FirstSeeds))]
    [Trait(Tier.Name, Tier.Full)]
    public void Raft_keeps_its_promises_under_any_faults_and_recovers(int first) =>
        Play(Scale.Number("RAFT_SEED") is { } one ? [one] : Enumerable.Range(first, Scale.Number("RAFT_SEEDS") ?? 200));

    [Theory]
    [MemberData(nameof(FirstSeeds))]
    [Trait(Tier.Name, Tier.Nightly)]
    public void Later_seeds_keep_the_promises_too(int first) => Play(Enumerable.Range(first + 200, 400));

    private static void Play(IEnumerable<int> seeds)
    {
        var total = new RunOutcome(null, 0, 0, 0, 0);
        foreach (var seed in seeds)
        {
            var outcome = SeededRun.Play(seed, RaftRules.All);
            Assert.True(
                outcome.Violation is null,
                $"seed {seed}: {outcome.Violation}\nreplay: RAFT_SEED={seed} dotnet test tests/Decisions --filter "
                    + nameof(Raft_keeps_its_promises_under_any_faults_and_recovers));
            total = new RunOutcome(
                null,
                total.Terms + outcome.Terms,
                total.Applied + outcome.Applied,
                total.Restores + outcome.Restores,
                total.Reads + outcome.Reads);
        }

        var count = seeds.Count();
        Assert.True(
            count < 100 || (total.Terms > 3 * count && total.Applied > 20 * count && total.Restores > count && total.Reads > 3 * count),
            $"{count} seeds did too little: {total}");
    }

    [Fact]
    public void The_same_seed_plays_the_same_run()
    {
        Assert.All(
            Enumerable.Range(1, 20),
            seed => Assert.Equal(SeededRun.Play(seed, RaftRules.All), SeededRun.Play(seed, RaftRules.All)));
    }
}
