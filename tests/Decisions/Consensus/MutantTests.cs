using System.Reflection;
using MySqlHa.Consensus;
using MySqlHa.Tests.Decisions.Consensus.Simulation;
using Xunit;

namespace MySqlHa.Tests.Decisions.Consensus;

/// <summary>The simulator must detect each known Raft bug, which shows that its checkers can fail.</summary>
public sealed class MutantTests
{
    private const int Seeds = 1_500;

    /// <summary>
    /// Too rare for random runs: they need figure 8 of the paper, or a vote lost between two candidates. Scripted tests in
    /// <see cref="ReplicationTests"/> and <see cref="ElectionTests"/> detect them.
    /// </summary>
    private static readonly string[] Scripted = [nameof(RaftRules.CountOwnTermOnly), nameof(RaftRules.KeepVote)];

    public static TheoryData<string> Mutants => [.. Switches().Select(s => s.Name).Except(Scripted)];

    public static TheoryData<string> Faults => [.. Enum.GetNames<RaftFault>().Except([nameof(RaftFault.None)])];

    [Theory]
    [MemberData(nameof(Mutants))]
    public void The_simulator_finds(string mutant)
    {
        var rules = new RaftRules();
        Switches().Single(s => s.Name == mutant).SetValue(rules, false);
        var seeds = Enumerable.Range(1, Seeds);
        MutantSeeds.Approved.Catch($"Raft: {mutant}", seeds, seed => SeededRun.Play(seed, rules).Violation is not null);
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public void The_simulator_finds_the_planted_fault(string name)
    {
        var fault = Enum.Parse<RaftFault>(name);
        var seeds = Enumerable.Range(1, Seeds);
        MutantSeeds.Approved.Catch($"Raft: {name}", seeds, seed => SeededRun.Play(seed, RaftRules.All, fault).Violation is not null);
    }

    private static IEnumerable<PropertyInfo> Switches() =>
        typeof(RaftRules).GetProperties().Where(p => p.PropertyType == typeof(bool));
}
