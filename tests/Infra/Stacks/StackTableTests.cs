using System.Text.Json;
using MySqlHa.Infra;
using MySqlHa.Infra.Plan;
using MySqlHa.Provisioning;
using Pulumi;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>The tables of keys and outputs describe what the stack does.</summary>
[Collection(PulumiCollection.Name)]
public sealed class StackTableTests
{
    [Fact]
    public async Task The_stack_has_the_declared_outputs_and_the_declared_ones_are_secret()
    {
        var run = await StackRun.OfAsync();

        var declared = StackOutputs.All.Where(output => !output.OnlyOfComponent).ToList();
        Assert.Equal(declared.Select(output => output.Name).Order(), run.Outputs.Keys.Order());
        foreach (var output in declared)
        {
            Assert.Equal((output.Name, output.IsSecret), (output.Name, await Output.IsSecretAsync(run.Outputs[output.Name])));
        }
    }

    [Fact]
    public void Setting_a_key_to_its_documented_default_changes_nothing()
    {
        // These are refused without the key that they belong to.
        StackKey[] dependent = [StackKeys.RestoreTo, StackKeys.StandbyCluster];
        var defaults =
            from key in StackKeys.All.Except(dependent)
            let text = StackDescriptions.Default(key).Trim('`')
            where key.DefaultRule is null && text.Length > 0
            select KeyValuePair.Create(key.Name, key is ListKey list ? JsonSerializer.Serialize(list.Default) : text);

        Assert.Equivalent(Read([]), Read(defaults.ToDictionary()), strict: true);

        static Settings Read(Dictionary<string, string> values) => SettingsReader.Read("dev", Good.Region, values);
    }

    [Fact]
    public void Every_tag_of_a_node_is_passed_on_under_its_name() => Assert.All(InputNames.Of(typeof(NodeTagsArgs)), input =>
    {
        var tags = new NodeTagsArgs();
        var isNumber = input.Property.PropertyType == typeof(int?);
        input.Property.SetValue(tags, isNumber ? 7 : true);

        Assert.Equal($$"""{"{{input.Name}}":{{(isNumber ? "7" : "true")}}}""", tags.ToJson().ToJsonString());
    });
}
