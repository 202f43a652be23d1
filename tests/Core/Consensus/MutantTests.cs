using System.Globalization;
using System.Reflection;
using MySqlHa.Consensus;
using MySqlHa.Tests.Core.Consensus.Simulation;
using Xunit;

namespace MySqlHa.Tests.Core.Consensus;

/// <summary>The simulator must detect each known Raft bug, which shows that its checkers can fail.</summary>
public sealed class MutantTests
{
    private const int Seeds = 1_500;

    /// <summary>Seeds that are known to catch rare mutants. They are played first; if one misses, the search finds another.</summary>
    private static readonly Dictionary<string, int> KnownSeeds = new()
    {
        [nameof(RaftRules.CommitWithinProof)] = 27,
        [nameof(RaftRules.CountVotersOnly)] = 227,
        [nameof(RaftRules.KeepNewerEntries)] = 475,
        [nameof(RaftRules.OneChangeAtATime)] = 283,
    };

    /// <summary>
    /// Too rare for random runs: they need figure 8 of the paper, or a vote lost between two candidates. Scripted tests in
    /// <see cref="ReplicationTests"/> and <see cref="ElectionTests"/> detect them.
    /// </summary>
    private static readonly string[] Scripted = [nameof(RaftRules.CountOwnTermOnly), nameof(RaftRules.KeepVote)];

    public static TheoryData<string> Mutants => [.. Switches().Select(s => s.Name).Except(Scripted)];

    [Theory]
    [MemberData(nameof(Mutants))]
    public void The_simulator_finds(string mutant)
    {
        var rules = new RaftRules();
        Switches().Single(s => s.Name == mutant).SetValue(rules, false);
        foreach (var seed in Enumerable.Range(1, Seeds).OrderBy(n => n != KnownSeeds.GetValueOrDefault(mutant)))
        {
            if (SeededRun.Play(seed, rules).Violation is { } violation)
            {
                Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{mutant}: seed {seed}: {violation.Split('\n')[0]}"));
                return;
            }
        }

        Assert.Fail($"{Seeds} seeds did not find {mutant}");
    }

    private static IEnumerable<PropertyInfo> Switches() =>
        typeof(RaftRules).GetProperties().Where(p => p.PropertyType == typeof(bool));
}
