using MySqlHa.Infra.Plan;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>Reconfiguring an existing cluster: impossible changes are refused before any resource is registered.</summary>
[Collection(PulumiCollection.Name)]
public sealed class LivingClusterTests
{
    [Theory]
    [InlineData("group", "blue", "group 'blue': the cluster of this stack was created with production (vol-1)")]
    [InlineData("network", "10.21.0.0/16", "network '10.21.0.0/16': the cluster of this stack was created with 10.20.0.0/16 (vol-1)")]
    [InlineData("network", "10.20.0.0/17", "network '10.20.0.0/17': the cluster of this stack was created with 10.20.0.0/16 (vol-1)")]
    [InlineData("architecture", "x64", "architecture 'x64': the cluster of this stack was created with arm64 (vol-1)")]
    [InlineData("clientUser", "shop", "clientUser 'shop': the cluster of this stack was created with admin (vol-1)")]
    [InlineData("rootGb", "8", "rootGb '8': the machines' disks have 16 GiB, and can grow, not shrink")]
    [InlineData(
        "zones",
        """["eu-central-1a","eu-central-1b","eu-central-1d"]""",
        "zones [eu-central-1a, eu-central-1b, eu-central-1d]: the data of node3 is in eu-central-1c (vol-3), and a volume cannot leave its "
        + "zone: keep eu-central-1c in the list; you can add more zones.")]
    public async Task Changing_an_immutable_setting_is_refused(string key, string value, string problem)
    {
        var aws = FakeAws.With(Good.Plan());
        var message = await StackRun.RefusedAsync(new Dictionary<string, string> { [key] = value }, aws);
        Assert.StartsWith($"The configuration cannot be used (1 to fix):\n  {problem}", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task All_problems_are_reported_together()
    {
        var message = await StackRun.RefusedAsync(
            new Dictionary<string, string> { ["group"] = "blue", ["architecture"] = "x64", ["dataGb"] = "10" }, FakeAws.With(Good.Plan()));
        Assert.StartsWith("The configuration cannot be used (3 to fix):\n", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(9)]
    public void Reordering_or_adding_zones_moves_no_node(int nodes)
    {
        var plan = Good.Plan(("nodes", $"{nodes}"));
        string[] zones = ["eu-central-1a", "eu-central-1b", "eu-central-1c"];
        foreach (var changed in new string[][]
        {
            [zones[1], zones[2], zones[0]],
            [.. zones, "eu-central-1d"],
            ["eu-central-1d", .. zones.Reverse()],
        })
        {
            var later = After(plan, nodes, changed);
            Assert.Equal(plan.Nodes, later.Nodes);
            Assert.All(plan.Subnets, subnet => Assert.Contains(subnet, later.Subnets));
            Assert.Equal(changed.Length, later.Subnets.Select(subnet => subnet.Range).Distinct().Count());
        }
    }

    [Fact]
    public void Nodes_keep_their_addresses_although_first_release_volumes_have_no_address_tag()
    {
        var plan = Good.Plan(("nodes", "7"));
        var found = new AwsState(
            [.. FakeAws.VolumesOf(plan).Select(volume => volume with { Tags = new Dictionary<string, string>() })], plan.Subnets);
        Assert.Equal(plan.Nodes, ClusterPlan.Of(Good.Settings(("nodes", "7")), found).Nodes);
    }

    [Fact]
    public void A_new_node_goes_to_the_zone_with_the_fewest_nodes()
    {
        var more = After(Good.Plan(), 5, ["eu-central-1a", "eu-central-1b", "eu-central-1c", "eu-central-1d"]);
        Assert.Equal(Good.Plan().Nodes.Select(node => node.PrivateIp), more.Nodes.Take(3).Select(node => node.PrivateIp));
        Assert.Equal([("eu-central-1d", "10.20.3.11"), ("eu-central-1a", "10.20.0.12")],
            more.Nodes.Skip(3).Select(node => (node.Zone, node.PrivateIp)));
    }

    [Fact]
    public void A_node_whose_volume_was_deleted_moves_out_of_a_removed_zone()
    {
        var plan = Good.Plan();
        var found = new AwsState([.. FakeAws.VolumesOf(plan).Take(2)], plan.Subnets);
        var zones = Zones(["eu-central-1a", "eu-central-1b", "eu-central-1d"]);
        Assert.Empty(ExistingVolumes.Check(Good.Settings(zones), found.Volumes));
        var later = ClusterPlan.Of(Good.Settings(zones), found);
        Assert.Equal(plan.Nodes.Take(2), later.Nodes.Take(2));
        // The removed subnet's range cannot be reused, because that subnet is deleted last.
        Assert.Equal(("eu-central-1d", "10.20.3.11"), (later.Nodes[2].Zone, later.Nodes[2].PrivateIp));
    }

    [Fact]
    public void A_network_without_a_free_subnet_refuses_another_zone()
    {
        string[] four = ["eu-central-1a", "eu-central-1b", "eu-central-1c", "eu-central-1d"];
        (string, string) network = ("network", "10.20.0.0/22");
        var plan = Good.Plan(network, Zones(four));
        var found = new AwsState(FakeAws.VolumesOf(plan), plan.Subnets);
        var settings = Good.Settings(network, Zones([.. four[..3], "eu-central-1e"]));
        var wrong = Assert.Throws<PlanException>(() => ClusterPlan.Of(settings, found));
        Assert.StartsWith("network '10.20.0.0/22': all its 4 subnets are taken", Assert.Single(wrong.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void However_a_cluster_grew_the_loss_of_a_zone_leaves_a_majority()
    {
        var random = new Random(16);
        for (var i = 0; i < 200; i++)
        {
            var zones = 3;
            var plan = Good.Plan();
            foreach (var nodes in Enumerable.Range(4, 6))
            {
                zones += random.Next(2);
                plan = After(plan, nodes, [.. "abcdefghij"[..zones].Select(letter => $"eu-central-1{letter}").OrderBy(_ => random.Next())]);
                Assert.All(plan.Settings.Zones, lost => Assert.True(plan.Nodes.Count(n => n.Voter && n.Zone != lost) >= plan.Quorum));
                Assert.Equal(nodes, plan.Nodes.Select(node => node.PrivateIp).Distinct().Count());
            }
        }
    }

    private static ClusterPlan After(ClusterPlan before, int nodes, string[] zones) =>
        ClusterPlan.Of(Good.Settings(("nodes", $"{nodes}"), Zones(zones)), new AwsState(FakeAws.VolumesOf(before), before.Subnets));

    private static (string, string) Zones(string[] zones) => ("zones", System.Text.Json.JsonSerializer.Serialize(zones));
}
