using System.Text.Json;
using MySqlHa.Machines.Hosts;
using MySqlHa.SqlText;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>Reverted mistakes and failures, on the same machines while an application writes.</summary>
public sealed partial class StackOnMachinesTests
{
    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(31)]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Reordering_zones_keeps_the_data_of_every_node()
    {
        var (volumes, processes) = (VolumesByNode(), await fixture.ProcessesAsync());
        await using var writer = await RowWriter.StartAsync(fixture);
        await using var watch = new MysqldWatch(fixture);
        foreach (var letters in new[] { "bca", "abc" })
        {
            var zones = JsonSerializer.Serialize(letters.Select(letter => $"eu-central-1{letter}"));
            var (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["zones"] = zones });
            Assert.True(good, told);
            Assert.Equal(volumes, VolumesByNode());
        }

        Assert.Equal(processes, await fixture.ProcessesAsync());
        await watch.AssertMajorityRanAsync();
        await writer.NothingIsLostAsync(atLeast: 10);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(32)]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task An_unknown_setting_stops_the_rollout_at_the_first_node_and_can_be_reverted()
    {
        const string Release = "cat /etc/mysqlha/release";
        var before = await Task.WhenAll(fixture.Machines.Select(machine => fixture.ExecAsync(machine, Release)));
        await using var writer = await RowWriter.StartAsync(fixture);
        await using var watch = new MysqldWatch(fixture);
        var (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["mysqlSettings"] = """{"max_conections": 500}""" });
        Assert.False(good, told);
        Assert.Contains("so the rollout stopped", told, StringComparison.Ordinal);

        (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["mysqlSettings"] = "{}" });
        Assert.True(good, told);
        Assert.Equal(before, await Task.WhenAll(fixture.Machines.Select(machine => fixture.ExecAsync(machine, Release))));
        foreach (var machine in fixture.Machines.Where(machine => machine.Record.Id != fixture.Leader().Record.Id))
        {
            await StackFixture.FollowsAsync(machine, within: 60);
        }

        await watch.AssertMajorityRanAsync();
        await writer.NothingIsLostAsync(atLeast: 100);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(33)]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_lost_data_volume_is_recreated_and_its_node_cloned()
    {
        var lost = await FollowerAsync();
        await using var writer = await RowWriter.StartAsync(fixture);
        await using var watch = new MysqldWatch(fixture);
        var volumes = new Volumes(fixture.Place);
        var old = volumes.All.Single(volume => volume.Machine == lost.Record.Id).Id;
        await lost.ShutDownAsync();
        await volumes.DetachAsync(old);
        await volumes.DeleteAsync(old);

        var (good, told) = await fixture.UpAsync();
        Assert.True(good, told);
        Assert.NotEqual(old, volumes.All.Single(volume => volume.Machine == lost.Record.Id).Id);
        await StackFixture.FollowsAsync(lost, within: 90);
        await watch.AssertMajorityRanAsync();
        await writer.NothingIsLostAsync(atLeast: 100);
    }

    private string VolumesByNode() => string.Join(
        ' ', fixture.Machines.Select(machine => new Volumes(fixture.Place).All.Single(v => v.Machine == machine.Record.Id).Id));
}
