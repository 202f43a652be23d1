using Xunit;

namespace MySqlHa.Tests.Machines.OnMachines;

/// <summary>The Debian package on one machine without MySQL.</summary>
[Collection("machines")]
public sealed class PackageTests : IAsyncLifetime
{
    private MachineRoom _room = null!;

    public async Task InitializeAsync() => _room = await MachineRoom.OpenAsync();

    public async Task DisposeAsync() => await _room.DisposeAsync();

    [MachinesFact]
    public async Task A_package_starts_nothing_before_the_machine_is_configured_and_leaves_what_is_not_its_own()
    {
        const string States = "systemctl is-active mysqlha mysqlha-guard mysqlha-fence | sort -u | xargs; systemctl is-enabled mysqlha";
        var machine = await _room.BootAsync("db", 11);
        await _room.CopyAsync(machine, await AgentPackage.MakeAsync("0.2.0", _room.Folder), "/tmp/mysqlha.deb");
        _ = await _room.SaysAsync(machine, "sudo dpkg -i /tmp/mysqlha.deb");
        Assert.Matches("^mysqlha [0-9]", await _room.SaysAsync(machine, "mysqlha version"));
        Assert.Equal("inactive\nenabled", await _room.SaysAsync(machine, $"{States}; true"));
        Assert.Equal("inactive\nenabled", await _room.SaysAsync(machine, $"sudo systemctl start mysqlha; {States}; true"));
        Assert.Equal("mysqlha 700", await _room.SaysAsync(machine, "stat -c '%U %a' /var/lib/mysqlha"));

        _ = await _room.SaysAsync(
            machine,
            "sudo sh -c 'echo x >/etc/mysqlha/agent.yaml; echo x >/etc/mysqlha/ring.key; mkdir /var/lib/mysqlha/mysql; dpkg -r mysqlha'");
        var told = await _room.SaysAsync(machine, "sudo dpkg --purge mysqlha");
        Assert.Contains("removed /etc/mysqlha/agent.yaml", told, StringComparison.Ordinal);
        Assert.Contains("kept MySQL's data in /var/lib/mysqlha, and the ring key", told, StringComparison.Ordinal);
        Assert.Equal("ring.key\nmysql", await _room.SaysAsync(machine, "sudo ls /etc/mysqlha; sudo ls /var/lib/mysqlha"));

        told = await _room.SaysAsync(machine, "sudo dpkg -i /tmp/mysqlha.deb && sudo MYSQLHA_PURGE_DATA=yes dpkg --purge mysqlha");
        Assert.Contains("removed MySQL's data", told, StringComparison.Ordinal);
        Assert.Equal("", await _room.SaysAsync(machine, "ls -d /etc/mysqlha /var/lib/mysqlha 2>/dev/null; true"));
    }
}
