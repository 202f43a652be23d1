using MySqlHa.Tests.Infra.Stacks;
using Xunit;

namespace MySqlHa.Tests.Infra.Engine;

/// <summary>Sequences of changes, failures and reverts on one cluster.</summary>
[Collection(PulumiCollection.Name)]
public sealed class RevertedChangeTests
{
    private static readonly (string, string) Setting = ("mysqlSettings", """{"max_conections": 500}""");

    private readonly CloudStory _cloud = new();

    [Fact]
    public async Task A_setting_that_prevents_a_node_from_starting_is_reverted_on_that_node()
    {
        await UpAsync();
        _cloud.Fails = "node1-first-round";
        Assert.False(await _cloud.UpAsync(Setting));
        Assert.DoesNotContain("node2-first-round", _cloud.Done());
        _cloud.Fails = null;
        await UpAsync();
        var done = _cloud.Done();
        Assert.Superset(
            new HashSet<string> { "node1-stage", "node1-first-round", "node1-second-round", "node3-second-round" }, done.ToHashSet());
        // The stack must not wait for the node before reverting the setting that keeps it down.
        Assert.DoesNotContain(done, step => step.EndsWith("-reach", StringComparison.Ordinal));
        await UpAsync();
        Assert.Empty(_cloud.Done());
    }

    [Fact]
    public async Task Two_added_nodes_that_did_not_become_voters_leave_before_they_are_deleted()
    {
        await UpAsync();
        _cloud.Fails = "node1-members";
        Assert.False(await _cloud.UpAsync(("nodes", "5")));
        _ = _cloud.Done();
        _cloud.Fails = null;
        await UpAsync();
        var done = _cloud.Done().ToList();
        Assert.InRange(done.IndexOf("node1-members"), 0, done.IndexOf("delete node4-data"));
        Assert.Contains("delete node5-data", done);
    }

    [Fact]
    public async Task A_failed_instance_type_is_reverted_before_the_next_machine_is_changed()
    {
        await UpAsync();
        _cloud.Fails = "node1-reach";
        Assert.False(await _cloud.UpAsync(("instanceType", "m7g.xlarge")));
        Assert.Equal(["restart node1", "node1-reach"], _cloud.Done());
        Assert.False(await _cloud.UpAsync());
        Assert.Equal(["restart node1", "node1-reach"], _cloud.Done());
        _cloud.Fails = null;
        await UpAsync();
        Assert.Contains("node1-reach", _cloud.Done());
    }

    [Fact]
    public async Task An_externally_stopped_machine_is_started()
    {
        await UpAsync();
        _cloud.Stop("node2-machine");
        await UpAsync();
        Assert.Equal(["start node2"], _cloud.Done());
        Assert.False(_cloud.IsOff("node2-machine"));
    }

    [Fact]
    public async Task Replacing_a_volume_stops_and_starts_its_machine_and_waits_for_it()
    {
        await UpAsync();
        _cloud.Forget("node1-data");
        _cloud.Forget("node2-data");
        _cloud.Fails = "node1-reach";
        Assert.False(await _cloud.UpAsync());
        Assert.Equal(["stop node1", "start node1", "node1-reach"], _cloud.Done());
        _cloud.Fails = null;
        await UpAsync();
        Assert.Superset(new HashSet<string> { "stop node2", "start node2", "node1-prepare", "node2-reach" }, _cloud.Done().ToHashSet());
        Assert.False(_cloud.IsOff("node1-machine") || _cloud.IsOff("node2-machine"));
    }

    [Fact]
    public async Task Reordering_adding_or_removing_zones_never_deletes_data()
    {
        await UpAsync(("nodes", "5"));
        string[] zones = ["eu-central-1a", "eu-central-1b", "eu-central-1c", "eu-central-1d"];
        foreach (var changed in new string[][] { zones, [zones[2], zones[0], zones[1]], zones[..3] })
        {
            await UpAsync(("nodes", "5"), ("zones", System.Text.Json.JsonSerializer.Serialize(changed)));
            Assert.DoesNotContain(_cloud.Done(), step => step.StartsWith("delete", StringComparison.Ordinal));
        }

        Assert.False(await _cloud.UpAsync(("nodes", "5"), ("zones", """["eu-central-1a","eu-central-1b","eu-central-1d"]""")));
        Assert.Contains("a volume cannot leave its zone", _cloud.Log, StringComparison.Ordinal);
        Assert.DoesNotContain(_cloud.Resources, resource => resource.Replaced);
    }

    private async Task UpAsync(params (string, string)[] settings)
    {
        var isFirst = _cloud.Resources.Count == 0;
        Assert.True(await _cloud.UpAsync(settings), _cloud.Log);
        if (isFirst)
        {
            _ = _cloud.Done();
        }
    }
}
