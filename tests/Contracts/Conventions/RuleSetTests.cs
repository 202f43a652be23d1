using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using MySqlHa.Consensus;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using Xunit;
using MemberInfo = System.Reflection.MemberInfo;
using RaftMutants = MySqlHa.Tests.Decisions.Consensus.MutantTests;
using SimulatedMutants = MySqlHa.Tests.Simulation.MutantTests;

namespace MySqlHa.Tests.Contracts.Conventions;

/// <summary>
/// Packages contain the same libraries as the tests use, with the switches by which a mutant omits a rule. These tests read the compiled
/// code, and show that only tests can turn a switch off.
/// </summary>
public sealed class RuleSetTests
{
    private static readonly Type[] RuleSets =
    [
        typeof(RaftRules), typeof(NodeRules), typeof(ControllerRules), typeof(MysqldRules), typeof(StandbyRules), typeof(OutcomeRule),
        typeof(LostCommand),
    ];

    private static readonly Lazy<List<Use>> Shipped = new(() => [.. UsesAmong(CompiledCode.Shipped)]);

    private static IEnumerable<PropertyInfo> Switches => RuleSets.SelectMany(set => set.GetProperties());

    [Fact]
    public void No_shipped_code_creates_changes_or_deserialises_a_rule_set() => Repository.None(Violations(Shipped.Value));

    [Fact]
    public void The_search_finds_the_mutants_of_the_tests()
    {
        var found = Violations(UsesIn(typeof(SimulatedMutants).Assembly)).ToList();
        Assert.Contains(found, line => line.EndsWith("creates NodeRules", StringComparison.Ordinal));
        Assert.Contains(found, line => line.EndsWith("changes MysqldRules", StringComparison.Ordinal));
        var byReflection = Violations(UsesIn(typeof(RaftMutants).Assembly));
        Assert.Contains(byReflection, line => line.EndsWith("names RaftRules", StringComparison.Ordinal));
    }

    [Fact]
    public void The_only_instance_of_each_rule_set_has_all_rules_on() => Assert.All(RuleSets, set =>
    {
        var shared = Assert.Single(set.GetFields(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static));
        Assert.True(shared.IsInitOnly, $"{set.Name}.{shared.Name} has to be readonly");
        Assert.All(set.GetProperties(), rule => Assert.Equal(true, rule.GetValue(shared.GetValue(null))));
    });

    /// <summary>Serialisers that use reflection fill only public setters, and members with an attribute.</summary>
    [Fact]
    public void Other_assemblies_and_serialisers_reach_no_switch() => Repository.None(
        from rule in Switches
        let isPublic = rule.DeclaringType!.IsPublic && rule.SetMethod!.IsPublic
        where isPublic || rule.CustomAttributes.Any()
        select $"{NameOf(rule)} has to be {{ get; internal init; }}, without an attribute");

    [Fact]
    public void Each_switch_is_read_by_the_agent()
    {
        var read = Shipped.Value.Where(use => !IsInRuleSet(use) || !IsGenerated(use.By)).Select(use => use.Member).ToHashSet();
        Repository.None(Switches.Where(rule => !read.Any(rule.GetMethod!.HasSameMetadataDefinitionAs)).Select(NameOf));
    }

    [Fact]
    public void Each_switch_is_turned_off_by_a_test()
    {
        var used = new[] { typeof(SimulatedMutants), typeof(RaftMutants) }.SelectMany(test => UsesIn(test.Assembly)).ToList();
        var setByName = RaftMutants.Mutants.Select(row => $"{nameof(RaftRules)}.{row.Data}");
        var neverSet = Switches.Where(rule => !used.Any(use => rule.SetMethod!.HasSameMetadataDefinitionAs(use.Member)));
        Repository.None(neverSet.Select(NameOf).Except(setByName));
    }

    private static string NameOf(PropertyInfo rule) => $"{rule.DeclaringType!.Name}.{rule.Name}";

    private static IEnumerable<string> Violations(IEnumerable<Use> uses) =>
        from use in uses
        let verb = Misuse(use)
        where verb is not null && !IsOwnPart(use)
        select $"{use.By.DeclaringType}.{use.By.Name} {verb} {use.Set.Name}";

    /// <summary>Generated serialisers, and all reflection, need the type as a value or as the argument of a generic method.</summary>
    private static string? Misuse(Use use) => use.Member switch
    {
        Type => use.Code == OpCodes.Ldtoken.Value ? "names" : null,
        { DeclaringType: var owner } when owner != use.Set => "names",
        ConstructorInfo or { Name: "<Clone>$" } => "creates",
        FieldInfo { IsStatic: false } => use.Code == OpCodes.Ldfld.Value ? null : "changes",
        MethodInfo method when method.Name.StartsWith("set_", StringComparison.Ordinal) => "changes",
        _ => null,
    };

    /// <summary>The members of a record that the compiler writes, and the creation of the one instance.</summary>
    private static bool IsOwnPart(Use use) => IsInRuleSet(use) && (IsGenerated(use.By) || use.By is ConstructorInfo);

    private static bool IsInRuleSet(Use use) => use.By.DeclaringType == use.Set;

    private static bool IsGenerated(MethodBase method) => method.IsDefined(typeof(CompilerGeneratedAttribute));

    /// <summary>Each instruction that refers to a rule set.</summary>
    private static IEnumerable<Use> UsesIn(Assembly assembly) => UsesAmong(CompiledCode.In(assembly));

    private static IEnumerable<Use> UsesAmong(IEnumerable<Instruction> instructions) =>
        from one in instructions
        from set in RuleSets.Where(TypesOf(one.Member).Contains)
        select new Use(one.By, one.Code, one.Member, set);

    private static IEnumerable<Type?> TypesOf(MemberInfo member) => member switch
    {
        Type type => [type],
        MethodInfo { IsGenericMethod: true } method => [method.DeclaringType, .. method.GetGenericArguments()],
        _ => [member.DeclaringType],
    };

    private sealed record Use(MethodBase By, short Code, MemberInfo Member, Type Set);
}
