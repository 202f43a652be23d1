using MySqlHa.Infra.Plan;
using Pulumi;
using Pulumi.Utilities;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

[Collection(PulumiCollection.Name)]
public sealed class NewMachineTests
{
    [Theory]
    [InlineData("", ",,,,")]
    [InlineData("123", ",node1-reach,node2-reach,,")]
    [InlineData("1345", ",,node1-reach,node3-reach,node4-reach")]
    public async Task Only_a_machine_with_data_waits_for_the_one_before_it(string withData, string waitsFor)
    {
        var volumes = FakeAws.VolumesOf(Good.Plan(("nodes", "5"))).Where(v => withData.Contains(v.Node![^1], StringComparison.Ordinal));
        var run = await StackRun.OfAsync(new Dictionary<string, string> { ["nodes"] = "5" }, volumes: [.. volumes]);

        var before = await Task.WhenAll(Enumerable.Range(1, 5).Select(async n =>
        {
            var all = await OutputUtilities.GetValueAsync(run.Named($"node{n}-machine").Options.DependsOn.ToOutput());
            return all.Select(r => r.GetResourceName()).SingleOrDefault(name => name.EndsWith("reach", StringComparison.Ordinal));
        }));
        Assert.Equal(waitsFor, string.Join(',', before));
    }

    [Fact]
    public async Task No_node_starts_before_the_change_of_members_is_recorded()
    {
        var run = await StackRun.OfAsync(new Dictionary<string, string> { ["nodes"] = "5" });
        var before = await OutputUtilities.GetValueAsync(run.Named("node1-first-round").Options.DependsOn.ToOutput());
        Assert.Contains("members-change", before.Select(r => r.GetResourceName()));
    }

    [Theory]
    [InlineData("t3.nano", "it has 0.5 GiB of memory, and a node needs 2: use a larger type, like t3.medium")]
    [InlineData("t3.micro", "it has 1 GiB")]
    [InlineData("m4.large", "Ubuntu 26.04 does not support this family: use a newer one, like m7i.large")]
    [InlineData("c3.xlarge", "Ubuntu 26.04 does not support")]
    public async Task A_type_on_which_no_node_can_run_is_refused(string type, string why)
    {
        var settings = new Dictionary<string, string> { ["architecture"] = "x64", ["instanceType"] = type };
        Assert.Contains($"instanceType '{type}': {why}", await StackRun.RefusedAsync(settings, new FakeAws()), StringComparison.Ordinal);
    }

    [Fact]
    public void An_image_of_your_own_may_run_on_an_old_family() =>
        Assert.Null(MachineSize.Problem(Good.Settings(("architecture", "x64"), ("instanceType", "m4.large"), ("image", "ami-0000000a"))));
}
