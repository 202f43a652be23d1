using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>
/// A failed step leaves the inputs of its last successful run in the state. After the change is reverted, the inputs equal these again, but
/// the step must still run. A change marker, replaced before the step began, triggers it.
/// </summary>
[Collection(PulumiCollection.Name)]
public sealed class ChangeMarkerTests
{
    private const string Local = "command:local:Command";

    [Theory]
    [InlineData("mysqlSettings", """{"max_connections": 500}""", "node1-release", "node2-release", "node3-release")]
    [InlineData("tags", """{"node2": {"nofailover": true}}""", "node2-release")]
    [InlineData(
        "nodes", "5", "members", "node4-machine", "node5-machine",
        "node1-release", "node2-release", "node3-release", "node4-release", "node5-release")]
    [InlineData(
        "instanceType", "m7g.xlarge", "node1-machine", "node2-machine", "node3-machine", "node1-release", "node2-release", "node3-release")]
    [InlineData("sshFrom", """["192.0.2.0/24"]""")]
    public async Task A_change_updates_only_the_affected_markers(string key, string value, params string[] changed)
    {
        var (before, after) = (await MarkersAsync([]), await MarkersAsync(new() { [key] = value }));
        Assert.Equal(
            changed.Order(), after.Where(marker => before.GetValueOrDefault(marker.Key) != marker.Value).Select(n => n.Key).Order());
        Assert.Equal(before, await MarkersAsync([]));
    }

    [Fact]
    public async Task A_marker_runs_no_command_and_precedes_the_steps_that_it_triggers()
    {
        var run = await StackRun.OfAsync();
        foreach (var marker in run.Of(Local).Where(r => r.Name.EndsWith("-change", StringComparison.Ordinal)))
        {
            Assert.False(marker.Inputs.ContainsKey("create"));
            Assert.All(run.Resources.Where(r => r.List<object>("triggers").Contains($"{marker.Name}-id")),
                step => Assert.True(marker.Position < step.Position));
        }

        foreach (var node in new[] { "node1", "node2", "node3" })
        {
            Assert.True(run.Named($"{node}-machine-change").Position < run.Named($"{node}-machine").Position);
            Assert.Equal(
                [$"{node}-machine-id", $"{node}-machine-change-id", $"{node}-attachment-id"],
                run.Named($"{node}-reach").List<string>("triggers"));
            Assert.All(
                ["prepare", "stage", "first-round", "second-round"],
                (string step) => Assert.Contains($"{node}-release-change-id", run.Named($"{node}-{step}").List<string>("triggers")));
        }

        Assert.Contains("members-change-id", run.Named("node1-members").List<string>("triggers"));
    }

    [Fact]
    public async Task Only_a_change_to_a_machine_makes_the_next_machine_wait_for_it()
    {
        // Otherwise the stack would wait for a node that a bad setting keeps down, before correcting that setting.
        var run = await StackRun.OfAsync();
        Assert.All(
            run.Resources.Where(r => r.Name.EndsWith("-reach", StringComparison.Ordinal)),
            step => Assert.Equal(["connection", "create", "stdin"], step.Options.IgnoreChanges.Order()));
    }

    [Fact]
    public async Task A_stopped_machine_is_started_and_keeps_its_address()
    {
        var run = await StackRun.OfAsync();
        foreach (var node in new[] { "node1", "node2", "node3" })
        {
            var running = run.Named($"{node}-running");
            Assert.Equal(($"{node}-machine-id", "running"), (running.Text("instanceId"), running.Text("state")));
            Assert.True(run.Named($"{node}-attachment").Position < running.Position);
            Assert.True(running.Position < run.Named($"{node}-reach").Position);
            Assert.Equal($"{node}-machine-id", run.Named($"{node}-address").Text("instance"));
        }
    }

    /// <summary>The triggers of each change marker, by name.</summary>
    private static async Task<Dictionary<string, string>> MarkersAsync(Dictionary<string, string> settings) =>
        (await StackRun.OfAsync(settings)).Of(Local).Where(r => r.Name.EndsWith("-change", StringComparison.Ordinal))
            .ToDictionary(r => r.Name[..^"-change".Length], r => string.Join(' ', r.List<object>("triggers")));
}
