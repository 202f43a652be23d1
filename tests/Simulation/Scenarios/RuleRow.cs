using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>A rule, a scenario that needs it, the mutant without it, and the checker that must catch the mutant.</summary>
internal sealed record RuleRow(string Rule, Scenario Scenario, string Mutant, Mutation Mutation, string Checker)
{
    public override string ToString() => $"{Rule}: {Mutant}";
}
