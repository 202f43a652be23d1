using MySqlHa.Tests.Infra.DayTwo.Model;
using MySqlHa.Tests.Infra.Stacks;
using Xunit;

namespace MySqlHa.Tests.Infra.DayTwo;

/// <summary>A machine is stopped by AWS, or by an operator to save money.</summary>
[Collection(PulumiCollection.Name)]
public sealed class StoppedMachineTests
{
    [Theory]
    [InlineData("node1")]
    [InlineData("node3")]
    public async Task The_next_up_starts_the_machine_and_no_address_changes(string node)
    {
        var stack = await LivingStack.CreateAsync();
        var before = stack.State.Outputs["nodeIps"]!.ToJsonString();
        stack.Cloud.ChangeExternally($"AWS stops {node}", now => Effects.Stopped(now, now.Hosts.First(h => h.Value.Node == node).Key));
        Assert.True(await stack.CheckedUpAsync(), stack.Log);
        Assert.All(stack.Cloud.State.Hosts.Values, host => Assert.True(host.Runs));
        Assert.Equal(before, stack.State.Outputs["nodeIps"]!.ToJsonString());
    }

    /// <summary>Changing the instance type stops a machine. With one already stopped, two of three would be down.</summary>
    [Fact]
    public async Task A_type_change_is_deferred_until_a_run_has_started_the_stopped_machine()
    {
        var stack = await LivingStack.CreateAsync();
        stack.Cloud.ChangeExternally("AWS stops node3", now => Effects.Stopped(now, now.Hosts.First(h => h.Value.Node == "node3").Key));
        var larger = new Dictionary<string, string?> { ["instanceType"] = "m7g.xlarge" };
        Assert.True(await stack.CheckedUpAsync(larger), stack.Log);
        Assert.All(stack.Cloud.Of(Types.Instance), machine => Assert.Equal("m7g.large", machine.Text("instanceType")));
        Assert.True(await stack.CheckedUpAsync(larger), stack.Log);
        Assert.All(stack.Cloud.Of(Types.Instance), machine => Assert.Equal("m7g.xlarge", machine.Text("instanceType")));
        Assert.All(stack.Cloud.State.Hosts.Values, host => Assert.True(host.Runs));
    }
}
