using System.Text.Json.Nodes;
using MySqlHa.Tests.Infra.DayTwo.Model;
using MySqlHa.Tests.Infra.Stacks;
using Xunit;

namespace MySqlHa.Tests.Infra.DayTwo;

/// <summary>The upgrade of a stack of 0.5.0 or older stops all nodes.</summary>
[Collection(PulumiCollection.Name)]
public sealed class OlderStackTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task It_is_refused_before_any_change_until_the_key_accepts_it(bool preview)
    {
        var stack = await LivingStack.CreateAsync();
        var firewall = stack.Cloud.Of(Types.SecurityGroup).Single(one => one.Name == "firewall-nodes");
        var older = firewall with { Inputs = firewall.Inputs.DeepClone().AsObject() };
        _ = ((JsonArray)older.Inputs["ingress"]!).RemoveAll(rule => $"{rule!["fromPort"]}" == "6451");
        stack.Cloud.ChangeExternally("0.5.0 has made the group", now => now with { Parts = now.Parts.SetItem(older.Id, older) });
        var upgrade = new Dictionary<string, string?> { ["agentArchive"] = LivingStack.AnotherArchive };

        Assert.False(await stack.UpAsync(upgrade, preview: preview));
        Assert.Contains("run `pulumi config set acceptInterruption true`", stack.Log, StringComparison.Ordinal);
        Assert.Equal(0, stack.Cloud.Operations);

        upgrade["acceptInterruption"] = "true";
        Assert.True(await stack.UpAsync(upgrade, preview: preview), stack.Log);
    }

    [Fact]
    public async Task No_node_stops_before_all_are_staged_and_none_starts_before_all_have_stopped()
    {
        var run = await StackRun.OfAsync(new Dictionary<string, string> { ["acceptInterruption"] = "true" });
        List<int> Positions(string step) => [.. Enumerable.Range(1, 3).Select(n => run.Named($"node{n}-{step}").Position)];

        Assert.True(Positions("stage").Max() < Positions("stop-older").Min());
        Assert.True(Positions("stop-older").Max() < Positions("first-round").Min());
        Assert.DoesNotContain((await StackRun.OfAsync()).Resources, step => step.Name.EndsWith("stop-older", StringComparison.Ordinal));
    }
}
