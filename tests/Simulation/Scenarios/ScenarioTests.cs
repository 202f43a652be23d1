using System.Reflection;
using System.Text.RegularExpressions;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>
/// Each scenario passes, and without its rule the checker named in <see cref="RuleTable"/> fails. To read a scenario's transcript:
/// <c>dotnet test tests/Simulation --filter "DisplayName~WORDS OF ITS NAME" --logger "console;verbosity=detailed"</c>.
/// </summary>
public sealed partial class ScenarioTests(ITestOutputHelper output)
{
    private const int Seeds = 8;
    private const int MutantSeeds = 60;

    public static TheoryData<string> Names => [.. All.Select(s => s.Name)];

    public static TheoryData<string> Mutants => [.. RuleTable.Rows.Select(r => r.ToString())];

    /// <summary>All scenarios declared in this namespace.</summary>
    private static IEnumerable<Scenario> All =>
        from type in typeof(Scenario).Assembly.GetTypes()
        where type.Namespace == typeof(Scenario).Namespace
        from held in type.GetFields(BindingFlags.Static | BindingFlags.Public)
        where held.FieldType == typeof(Scenario)
        select (Scenario)held.GetValue(null)!;

    [Theory]
    [MemberData(nameof(Names))]
    public void A_scenario_holds(string name)
    {
        var world = All.Single(s => s.Name == name).Play(1, verbose: true);
        output.WriteLine(world.Transcript);
        Assert.Null(world.Checkers.Violation);
    }

    [Theory]
    [MemberData(nameof(Names))]
    [Trait(Tier.Name, Tier.Nightly)]
    public void More_seeds_of_a_scenario_hold(string name)
    {
        var scenario = All.Single(s => s.Name == name);
        for (var seed = 2; seed <= Seeds; seed++)
        {
            if (scenario.Play(seed).Checkers.Violation is { } violation)
            {
                output.WriteLine(scenario.Play(seed, verbose: true).Transcript);
                Assert.Fail($"{name}, seed {seed}: {violation}");
            }
        }
    }

    [Theory]
    [MemberData(nameof(Mutants))]
    [Trait(Tier.Name, Tier.Full)]
    public void Without_its_rule_the_checker_notices(string row)
    {
        var (_, scenario, _, mutation, checker) = RuleTable.Rows.Single(r => r.ToString() == row);
        var others = new SortedSet<string>();
        for (var seed = 1; seed <= MutantSeeds; seed++)
        {
            try
            {
                var found = scenario.Play(seed, mutation).Checkers;
                if (found.Checker == checker)
                {
                    output.WriteLine($"seed {seed}: {found.Violation}");
                    return;
                }

                _ = others.Add(found.Violation ?? "nothing");
            }
            catch (ScriptStuck stuck)
            {
                _ = others.Add(stuck.Message.TrimEnd());
            }
            catch (InvalidOperationException ended)
            {
                // An agent aborts if it receives an entry that conflicts with a committed one, before the checker can compare the logs.
                if (checker == "SameHistory" && ended.Message.Contains("is committed here", StringComparison.Ordinal))
                {
                    output.WriteLine($"seed {seed}: {ended.Message}");
                    return;
                }

                _ = others.Add(ended.Message);
            }
        }

        Assert.Fail($"{row}: {checker} found no violation in {MutantSeeds} runs of '{scenario.Name}'. Instead:\n"
            + string.Join('\n', others.Take(12)));
    }

    [Fact]
    public void Every_rule_of_the_protocol_has_a_row_or_says_why_it_has_none()
    {
        var document = File.ReadAllText(Path.Combine(Repository.Root, "docs", "protocol.md"));
        var rules = RuleLine().Matches(document).Select(m => m.Groups["rule"].Value).ToHashSet();
        Assert.Contains("R12", rules);
        Assert.Contains("Leases", rules);
        var rows = RuleTable.Rows.Select(r => r.Rule).ToHashSet();
        Assert.Empty(rules.Except(rows).Except(RuleTable.NotBuilt.Keys));
        Assert.Empty(rows.Except(rules));
        Assert.Empty(RuleTable.NotBuilt.Keys.Intersect(rows));
        Assert.Empty(RuleTable.NotBuiltInPart.Keys.Except(rows));
    }

    [Fact]
    public void Every_scenario_has_a_mutant() => Assert.Empty(All.Except(RuleTable.Rows.Select(r => r.Scenario)).Select(s => s.Name));

    [Fact]
    public void Every_switch_is_set_by_some_mutant()
    {
        var mutants = RuleTable.Rows.Select(r => r.Mutation).Concat(Random.Select(r => r.Mutation));
        var set = mutants.SelectMany(SwitchesOf).Where(s => s.On).Select(s => s.Name).ToHashSet();
        Assert.Empty(SwitchesOf(Mutation.None).Select(s => s.Name).Except(set).Except(RuleTable.ShownByUnitTests.Keys));
        Assert.Empty(RuleTable.ShownByUnitTests.Keys.Intersect(set));
    }

    [Fact]
    public void Every_checker_is_shown_to_fail_by_some_mutant() =>
        Assert.Equal(
            Checkers.Names.Order(),
            RuleTable.Rows.Select(r => r.Checker).Concat(Random.Select(r => r.Checker)).Distinct().Order());

    /// <summary>The mutants of random runs: test classes hold them as <c>Mutants</c>, and their checkers as <c>Cases</c>.</summary>
    private static IEnumerable<(Mutation Mutation, string Checker)> Random =>
        from type in typeof(MutantTests).Assembly.GetTypes()
        where type.Namespace == typeof(MutantTests).Namespace
        let mutants = type.GetField("Mutants", BindingFlags.Static | BindingFlags.NonPublic)?.GetValue(null) as Dictionary<string, Mutation>
        where mutants is not null
        from row in (TheoryData<string, string>)type.GetProperty("Cases")!.GetValue(null)!
        select (mutants[row.Data.Item1], row.Data.Item2);

    private static IEnumerable<(string Name, bool On)> SwitchesOf(Mutation mutation) =>
        from part in new object[]
        {
            mutation, mutation.Mysqld, mutation.Controller, mutation.Core, mutation.Effects, mutation.Outcome, mutation.LostCommand,
            mutation.Standby, mutation.Faults,
        }
        from property in part.GetType().GetProperties()
        where property.PropertyType == typeof(bool)
        select ($"{part.GetType().Name}.{property.Name}",
            (bool)property.GetValue(part)! == part is EffectFaults or CoreFaults); // a rule is off, or a fault on

    [GeneratedRegex(@"^\| (?<rule>R\d+|Leases|Late effects|Fence|Data plane|Writable|Clones|Versions) \| .*\|$", RegexOptions.Multiline)]
    private static partial Regex RuleLine();
}
