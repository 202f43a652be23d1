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

    internal static IEnumerable<Type> Types => Projects.SelectMany(project => Assembly.Load($"MySqlHa.Tests.{project}").GetTypes());

    private static IEnumerable<(string Name, string[] Tiers)> Tests =>
        from type in Types
        from method in type.GetMethods()
        where method.IsDefined(typeof(FactAttribute))
        let traits = method.GetCustomAttributes<TraitAttribute>().Concat(type.GetCustomAttributes<TraitAttribute>())
        let tiers = traits.Where(trait => trait.Name is not (Lane.Name or Lane.Offline or Lane.OnDisk))
            .Select(trait => trait.Name == Tier.Name ? trait.Value : trait.Name)
        select ($"{type.FullName}.{method.Name}", tiers.ToArray());

    [Fact]
    public void Each_test_has_exactly_one_tier() => Repository.None(
        from test in Tests
        where test.Tiers is not ([] or [Tier.Full or Tier.Nightly or Tier.Script])
        select $"{test.Name} has the traits {string.Join(", ", test.Tiers)}");

    [Fact]
    public void The_test_command_runs_each_project_once() => Assert.Equal(
        Projects.Order(),
        Repository.Lines("test").SelectMany(line => Stage().Match(line).Groups[1].Captures).Select(project => project.Value).Order());

    [Theory]
    [InlineData(Tier.Full)]
    [InlineData(Tier.Nightly)]
    public void A_slow_tier_runs_each_project_once(string tier)
    {
        var steps = Repository.Lines("test").Select(line => line.Trim()).SkipWhile(line => line != $"{tier})").TakeWhile(l => l != ";;");
        var projects = steps.Select(step => step.Split(' ')).Where(words => words[0] == "lanes").SelectMany(words => words[1..]);
        Assert.Equal(Projects.Order(), projects.Order());
    }

    [Fact]
    public void A_script_names_each_test_that_needs_arguments()
    {
        var scripts = Repository.Tracked.Where(file => file.Split('/') is ["tests", var name] && !name.Contains('.'));
        var words = scripts.SelectMany(Repository.Lines).SelectMany(line => Filter().Matches(line)).Select(m => m.Groups[1].Value).ToList();
        Repository.None(Tests.Where(test => test.Tiers is [Tier.Script] && !words.Any(test.Name.Contains)).Select(test => test.Name));
    }

    [GeneratedRegex(@"^[^#]* tests(?: ([A-Z]\w+))+$")]
    private static partial Regex Stage();

    [GeneratedRegex(@"(?:FullyQualifiedName~|\./test )([A-Z][\w.]+)")]
    private static partial Regex Filter();
}
