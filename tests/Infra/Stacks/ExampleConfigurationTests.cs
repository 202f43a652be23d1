using System.Text.Json;
using System.Text.RegularExpressions;
using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Support;
using Xunit;
using YamlDotNet.Serialization;

namespace MySqlHa.Tests.Infra.Stacks;

public sealed partial class ExampleConfigurationTests
{
    private const string Bag = "mysql-ha-stack:";

    [Fact]
    public void The_example_has_the_default_values()
    {
        var config = Config();
        var example = SettingsReader.Read("dev", config["aws:region"], Values());
        var without = SettingsReader.Read("dev", config["aws:region"], new Dictionary<string, string>());
        Assert.Equal(JsonSerializer.Serialize(without), JsonSerializer.Serialize(example));
    }

    /// <summary><c>pulumi new</c> copies the example, and asks for the region but not for zones.</summary>
    [Fact]
    public void The_example_works_in_another_region() =>
        Assert.Equal(["us-west-2a", "us-west-2b", "us-west-2c"], SettingsReader.Read("dev", "us-west-2", Values()).Zones);

    [Fact]
    public void The_example_works_in_existing_subnets()
    {
        var values = Values();
        values["subnetIds"] = """["subnet-0000000a", "subnet-0000000b", "subnet-0000000c"]""";
        Assert.Equal(3, SettingsReader.Read("dev", "eu-central-1", values).Existing.SubnetIds.Count);
    }

    [Fact]
    public void The_answers_to_pulumi_new_give_a_closed_stack_at_the_named_prices()
    {
        var project = new DeserializerBuilder().Build().Deserialize(string.Join('\n', Repository.Lines("Pulumi.yaml")));
        var questions = JsonSerializer.SerializeToNode(project)!["template"]!["config"]!.AsObject();
        var answers = questions.Where(q => q.Key != "aws:region").ToDictionary(q => q.Key, q => $"{q.Value!["default"]}");
        var settings = Plan().Settings;
        Assert.Equal(["sshFrom", "censusFrom"], settings.AutoKeys);
        Assert.Empty(settings.SshFrom.Concat(settings.CensusFrom));
        Assert.False(settings.ShowsAllWithoutToken);
        Assert.NotNull(settings.MaintenanceWindow);
        Assert.StartsWith("about 240 USD", MonthlyCost.Of(Plan()), StringComparison.Ordinal);

        answers["instanceType"] = "t4g.medium";
        answers["dataGb"] = "20";
        Assert.StartsWith("about 99 USD", MonthlyCost.Of(Plan()), StringComparison.Ordinal);

        ClusterPlan Plan() => ClusterPlan.Of(ExistingVolumes.WithDefaults(SettingsReader.Read("dev", Good.Region, answers), []));
    }

    [Fact]
    public void The_example_names_the_page_that_has_every_key()
    {
        const string Page = "docs/reference/stack.md";
        Assert.Contains(Repository.Lines("Pulumi.dev.yaml"), line => line.Contains(Page, StringComparison.Ordinal));
        var rows = Repository.Lines(Page);
        Assert.All(StackKeys.Names, key => Assert.Contains(rows, row => row.StartsWith($"| `{key}` | ", StringComparison.Ordinal)));
    }

    private static Dictionary<string, string> Values() =>
        Config().Where(c => c.Key.StartsWith(Bag, StringComparison.Ordinal)).ToDictionary(c => c.Key[Bag.Length..], c => c.Value);

    /// <summary>The configuration as Pulumi passes it: scalars as text, lists and mappings as JSON.</summary>
    private static Dictionary<string, string> Config()
    {
        var yaml = string.Join('\n', Repository.Lines("Pulumi.dev.yaml"));
        var root = new DeserializerBuilder().Build().Deserialize<Dictionary<string, Dictionary<string, object>>>(yaml);
        return root["config"].ToDictionary(c => c.Key, c => c.Value as string ?? JsonSerializer.Serialize(c.Value));
    }

    // Actions and workflows of this repository have no version.
}
