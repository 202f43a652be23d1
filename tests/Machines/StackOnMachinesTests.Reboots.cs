using MySqlHa.SqlText;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>A rolling reboot with the stack's units and volumes. <see cref="RollingRebootOnMachinesTests"/> has the other cases.</summary>
public sealed partial class StackOnMachinesTests
{
    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(7)]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_leader_that_needs_a_reboot_is_named_and_rebooted_without_losing_writes()
    {
        var leader = fixture.Leader();
        var other = fixture.Machines.First(machine => machine.Record.Id != leader.Record.Id);
        _ = await fixture.ExecAsync(leader, "sudo touch /run/reboot-required");
        await Eventually.HoldsAsync("status names the node", IsNamedAsync, every: TimeSpan.FromSeconds(2));

        var root = Programs.Tool("machine-root --where")!;
        await using var firmware = new Firmware(fixture.Machines, machine => machine.BootAsync(root));
        await using var writer = await RowWriter.StartAsync(fixture);
        var said = await fixture.ExecAsync(other, "sudo mysqlha reboot --rolling");
        Assert.EndsWith("1 rebooted; no machine needs a reboot", said, StringComparison.Ordinal);
        Assert.Equal([leader.Record.Name], firmware.Booted);
        await writer.NothingIsLostAsync(atLeast: 100);

        var (good, told) = await fixture.UpAsync();
        Assert.True(good, told);
        Assert.NotEqual(leader.Record.Id, fixture.Leader().Record.Id);

        async Task<bool> IsNamedAsync() =>
            (await fixture.ExecAsync(other, "sudo mysqlha status")).Contains($"reboot: {leader.Record.Name} ", StringComparison.Ordinal);
    }
}
