using MySqlHa.Tests.Unit.DayTwo.Model;
using MySqlHa.Tests.Unit.Infra;
using Xunit;

namespace MySqlHa.Tests.Unit.DayTwo;

/// <summary>Tests the judge: each test removes a safeguard from the stack and checks that the damage is detected.</summary>
[Collection(PulumiCollection.Name)]
public sealed class FoundTests
{
    [Fact]
    public async Task Volumes_that_move_with_their_zones_leave_those_with_the_data_waiting_for_their_deletion()
    {
        var stack = await LivingStack.OfAsync();
        stack.Without = Mends.WithVolumesThatMove;
        stack.Cloud.IsUnknown = true;
        stack.Cloud.RefusesOnce = now => now.Parts.Values.Count(part => part.Type == Types.Volume) == 6;
        Assert.False(await stack.UpAsync(Changes("zones", """["eu-central-1b", "eu-central-1c", "eu-central-1a"]""")));
        var waiting = Judge.Of(stack, good: false).Where(w => w.EndsWith("waits for its deletion", StringComparison.Ordinal));
        Assert.Equal(3, waiting.Count());
    }

    [Fact]
    public async Task Going_back_after_a_failed_rollout_runs_nothing_and_says_that_all_is_well()
    {
        var stack = await LivingStack.OfAsync();
        stack.Without = Mends.WithoutNotedChanges;
        Assert.True(await stack.UpAsync(), stack.Told);
        Assert.False(await stack.UpAsync(Changes("mysqlSettings", $$"""{"{{Rules.UnknownSetting}}": "500"}""")));
        Assert.True(await stack.UpAsync(), stack.Told);
        Assert.Contains(Judge.Of(stack, good: true), wrong => wrong.EndsWith("but up reported success", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Machines_of_another_architecture_are_all_replaced_without_waiting_for_the_cluster()
    {
        var stack = await LivingStack.OfAsync();
        stack.Cloud.IsUnknown = true;
        _ = await stack.UpAsync(Changes("architecture", "x64", ("instanceType", "m7i.large")));
        Assert.Contains(stack.Cloud.Harm, harm => harm.EndsWith("node1 and node2 are down at once", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Volumes_that_a_later_release_replaces_take_down_one_machine_after_the_other()
    {
        var stack = await LivingStack.OfAsync();
        stack.Without = Mends.WithoutWaiting;
        Assert.True(await stack.UpAsync(), stack.Told);
        stack.Without = Mends.WithOtherVolumesAndNoWait;
        stack.Cloud.CreatesLate = "-prepare"; // delayed, so that the other machines have begun before it fails on the first one
        _ = await stack.UpAsync();
        Assert.Contains(stack.Cloud.Harm, harm => harm.EndsWith("are down at once", StringComparison.Ordinal));
    }

    private static Dictionary<string, string?> Changes(string key, string value, params (string Key, string Value)[] others) =>
        others.Prepend((key, value)).ToDictionary(c => c.Item1, string? (c) => c.Item2);
}
