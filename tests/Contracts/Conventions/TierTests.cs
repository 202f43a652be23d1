using System.Reflection;
using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Conventions;

/// <summary>Each test has one tier, and a command runs each tier.</summary>
public sealed partial class TierTests
{
    private static readonly string[] Projects =
    [
        .. from file in Repository.Tracked
           where file.EndsWith(".csproj", StringComparison.Ordinal) && Repository.Lines(file).Any(line => line.Contains("Tests.props"))
           select file.Split('/')[1],
    ];

    private static readonly string[] Nightly = [.. Repository.Lines("tests/nightly.txt").Where(line => !line.StartsWith('#'))];

    internal static IEnumerable<Type> Types => Projects.SelectMany(project => Assembly.Load($"MySqlHa.Tests.{project}").GetTypes());

    private static IEnumerable<(string Name, string[] Tiers)> Tests =>
        from type in Types
        from method in type.GetMethods()
        where method.IsDefined(typeof(FactAttribute))
        let traits = method.GetCustomAttributes<TraitAttribute>().Concat(type.GetCustomAttributes<TraitAttribute>())
        select ($"{type.FullName}.{method.Name}", traits.Select(trait => trait.Name == Tier.Name ? trait.Value : trait.Name).ToArray());

    [Fact]
    public void Each_test_has_exactly_one_tier() => Repository.None(
        from test in Tests
        where test.Tiers is not ([] or [Tier.Full or Tier.Nightly or Tier.Script])
        select $"{test.Name} has the traits {string.Join(", ", test.Tiers)}");

    [Fact]
    public void The_test_command_runs_each_project_once() => Assert.Equal(
        Projects.Order(),
        Repository.Lines("test").SelectMany(line => Stage().Match(line).Groups[1].Captures).Select(project => project.Value).Order());

    [Fact]
    public void One_nightly_command_runs_each_nightly_test()
    {
        var words = Nightly.SelectMany(command => Words().Match(command).Groups[1].Captures).Select(word => word.Value).ToList();
        var nightly = Tests.Where(test => test.Tiers is [Tier.Nightly]).Select(test => test.Name).ToList();
        Assert.NotEmpty(nightly);
        Repository.None(nightly.Where(test => words.Count(test.Contains) != 1));
        Repository.None(words.Where(word => !nightly.Any(test => test.Contains(word))));
    }

    [Fact]
    public void Each_program_of_the_nightly_commands_exists() => Repository.None(
        Nightly.SelectMany(command => Script().Matches(command)).Select(match => match.Value).Except(Repository.Tracked));

    [Fact]
    public void A_script_names_each_test_that_needs_arguments()
    {
        var scripts = Repository.Tracked.Where(file => file.Split('/') is ["tests", var name] && !name.Contains('.'));
        var words = scripts.SelectMany(Repository.Lines).SelectMany(line => Filter().Matches(line)).Select(m => m.Groups[1].Value).ToList();
        Repository.None(Tests.Where(test => test.Tiers is [Tier.Script] && !words.Any(test.Name.Contains)).Select(test => test.Name));
    }

    [GeneratedRegex(@"\./test(?: --tier nightly)?(?: (Tests\.\S+))+$")]
    private static partial Regex Words();

    [GeneratedRegex(@"^[^#]* tests(?: ([A-Z]\w+))+$")]
    private static partial Regex Stage();

    [GeneratedRegex(@"\b(tests|tools)/[a-z-]+")]
    private static partial Regex Script();

    [GeneratedRegex(@"(?:FullyQualifiedName~|in-namespace |\./test )([A-Z][\w.]+)")]
    private static partial Regex Filter();
}
