using System.Globalization;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>The stack's key <c>backup.scratchGb</c> with real disks and agents.</summary>
public sealed partial class AddedKeysOnMachinesTests
{
    private const string Scratch = "/var/lib/mysqlha-scratch";
    private const string Data = "/var/lib/mysqlha";

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(2)]
    public async Task Missing_copy_space_is_reported_and_a_scratch_volume_is_added_grown_and_removed_online()
    {
        await stack.OpenAsync();
        _ = await UpAsync([]);
        await stack.AdmitAsync();
        var boots = await OnAllAsync("cat /proc/sys/kernel/random/boot_id");
        _ = await OnAllAsync($"sudo fallocate -l $(($(df -k --output=avail {Data} | tail -n 1) - 1900000))K {Data}/ballast");
        await SetScratchAsync(null);
        await UntilAsync("mysqlha status", "name another one in 'backup.scratch'");

        await using var writer = await RowWriter.StartAsync(stack.Fixture);
        await SetScratchAsync(10);
        await UntilAsync("mysqlha backup list", "tables are equal");

        if (!OneMachineTests.MayGrowExt4())
        {
            // A volume that is not mounted is formatted with its new size.
            _ = await OnAllAsync($"timeout 100 sh -c 'until sudo umount {Scratch}; do sleep 1; done'");
        }

        await SetScratchAsync(13);
        Assert.All(
            await OnAllAsync($"df -k --output=size {Scratch} | tail -n 1"),
            size => Assert.InRange(long.Parse(size, CultureInfo.InvariantCulture), 12 << 20, 13 << 20));
        Assert.All(
            await OnAllAsync($"findmnt --fstab -no SOURCE {Scratch}"), line => Assert.Matches(@"\AUUID=[0-9a-f-]{36}\s*\z", line));

        // Remove the volume while a base copy is being written to it.
        await UntilAsync("mysqlha backup now --no-wait", "is making a base copy");
        await SetScratchAsync(null);
        Assert.Equal(3, new Volumes(stack.Fixture.Place).All.Count);
        Assert.All(await OnAllAsync("cat /etc/fstab /proc/mounts"), all => Assert.DoesNotContain(Scratch, all, StringComparison.Ordinal));
        Assert.Equal(boots, await OnAllAsync("cat /proc/sys/kernel/random/boot_id"));
        await writer.NothingIsLostAsync(atLeast: 10);
    }

    private async Task SetScratchAsync(int? gib) =>
        _ = await UpAsync(new() { ["backup"] = stack.Backup["backup"].Insert(1, $"\"scratchGb\": {gib ?? 0}, ") });

    private Task<string[]> OnAllAsync(string command) =>
        Task.WhenAll(stack.Fixture.Machines.Select(m => stack.Fixture.ExecAsync(m, command)));

    private async Task UntilAsync(string command, string words) => _ = await Eventually.ReadAsync(
        $"{command} says '{words}'",
        () => stack.Fixture.ExecAsync(stack.Fixture.Leader(), $"sleep 3; sudo {command} 2>&1 || true"),
        said => said.Contains(words, StringComparison.Ordinal),
        seconds: 600);
}
