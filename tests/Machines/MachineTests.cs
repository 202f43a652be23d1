using System.Text.Json.Nodes;
using MySqlHa.Machines.Engine;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>Machines by themselves, without the stack.</summary>
[Collection("machines")]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class MachineTests : IAsyncLifetime
{
    private MachineFixture _fixture = null!;

    public async ValueTask InitializeAsync() => _fixture = await MachineFixture.OpenAsync();

    public async ValueTask DisposeAsync() => await _fixture.DisposeAsync();

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    public async Task A_volume_outlives_a_power_cut_and_its_machine()
    {
        var machine = await _fixture.BootAsync("first", 11);
        var volumes = new Volumes(_fixture.Place);
        volumes.Create("vol-1", 1);
        await machine.PlugAsync(volumes.Attach("vol-1", machine.Record.Id));
        var device = Volumes.ById(volumes.Find("vol-1")!);
        await _fixture.ExecAsync(machine, $"sudo mkfs.ext4 -q {device}; sudo mkdir /data");
        var uuid = await _fixture.ExecAsync(machine, $"sudo blkid -p -o value -s UUID {device}");
        await _fixture.ExecAsync(machine, $"echo UUID={uuid} /data ext4 nofail 0 2 | sudo tee -a /etc/fstab");
        await _fixture.ExecAsync(machine, "sudo mount /data && echo kept | sudo tee /data/word && sudo sync");
        var boot = await _fixture.ExecAsync(machine, "cat /proc/sys/kernel/random/boot_id");

        await machine.PowerOffAsync();
        Assert.False(machine.IsRunning);
        await _fixture.BootAsync(machine);
        Assert.Equal("kept", await _fixture.ExecAsync(machine, "cat /data/word"));
        Assert.NotEqual(boot, await _fixture.ExecAsync(machine, "cat /proc/sys/kernel/random/boot_id"));
        await Assert.ThrowsAsync<MachinesException>(() => machine.UnplugAsync(volumes.Find("vol-1")!)); // it is mounted

        await machine.DeleteAsync();
        var next = await _fixture.BootAsync("next", 11);
        await next.PlugAsync(volumes.Attach("vol-1", next.Record.Id));
        Assert.Equal("kept", await _fixture.ExecAsync(next, $"sudo mkdir /data; sudo mount {device} /data; cat /data/word"));

        var taken = await Assert.ThrowsAsync<MachinesException>(() => _fixture.BootAsync("third", 11));
        Assert.Contains("InvalidIPAddress.InUse", taken.Message, StringComparison.Ordinal);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    public async Task A_machine_without_sshd_fails_at_the_dial_limit_and_is_reachable_once_healed()
    {
        var machine = await _fixture.BootAsync("mute", 12, MachineFault.NoSshd);
        var refused = await Assert.ThrowsAsync<MachinesException>(
            () => SshConnection.DialAsync(_fixture.Connection(machine, dials: 3), default));
        Assert.Matches($"after 3 failed attempts: dial {_fixture.At(12)}:22: .*refused", refused.Message);
        await _fixture.HealAsync(machine);
        Assert.Equal("mute", await _fixture.ExecAsync(machine, "hostname"));
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    public async Task Ssh_keeps_to_the_semantics_of_remote_commands()
    {
        var machine = await _fixture.BootAsync("words", 13);
        using var ssh = await SshConnection.DialAsync(_fixture.Connection(machine), default);
        Assert.Equal("typed in", (await ssh.RunAsync("cat", null, "typed in", null, default)).Out);
        Assert.Equal(7, (await ssh.RunAsync("exit 7", null, null, null, default)).ExitCode);

        // Debian's sshd takes LANG and LC_* only.
        Assert.Equal("C\n", (await ssh.RunAsync("echo $LC_MESSAGES", new JsonObject { ["LC_MESSAGES"] = "C" }, null, null, default)).Out);
        var refused = await Assert.ThrowsAsync<MachinesException>(
            () => ssh.RunAsync("true", new JsonObject { ["COLOUR"] = "blue" }, null, null, default));
        Assert.Contains("could not set environment variable \"COLOUR\"", refused.Message, StringComparison.Ordinal);

        var file = Path.Combine(_fixture.Folder, "file");
        await File.WriteAllTextAsync(file, "content");
        await ssh.CopyAsync(file, "/tmp/made/on/the/way/file", default);
        Assert.Equal("content", (await ssh.RunAsync("cat /tmp/made/on/the/way/file", null, null, null, default)).Out);

        var connection = _fixture.Connection(machine, dials: 1);
        connection["hostKey"] = _fixture.PublicKey; // not the machine's
        var stranger = await Assert.ThrowsAsync<MachinesException>(() => SshConnection.DialAsync(connection, default));
        Assert.Contains("Host key verification failed", stranger.Message, StringComparison.Ordinal);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    public async Task A_network_used_by_another_bridge_is_not_chosen() =>
        Assert.NotEqual(_fixture.Network, await MachineNetwork.FreeAsync());
}
