using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>The Debian package on one machine without MySQL.</summary>
[Collection("machines")]
[Trait(Tier.Name, Tier.Full)]
public sealed class PackageTests : IAsyncLifetime
{
    private MachineFixture _fixture = null!;

    public async ValueTask InitializeAsync() => _fixture = await MachineFixture.OpenAsync();

    public async ValueTask DisposeAsync() => await _fixture.DisposeAsync();

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    public async Task The_package_starts_nothing_until_configured_and_purging_keeps_user_data()
    {
        const string States = "systemctl is-active mysqlha mysqlha-guard mysqlha-fence | sort -u | xargs; systemctl is-enabled mysqlha";
        var machine = await _fixture.BootAsync("db", 11);
        await _fixture.CopyAsync(machine, await AgentPackage.MakeAsync("0.2.0", _fixture.Folder), "/tmp/mysqlha.deb");
        _ = await _fixture.ExecAsync(machine, "sudo dpkg -i /tmp/mysqlha.deb");
        Assert.Matches("^mysqlha [0-9]", await _fixture.ExecAsync(machine, "mysqlha version"));
        Assert.Equal("inactive\nenabled", await _fixture.ExecAsync(machine, $"{States}; true"));
        Assert.Equal("inactive\nenabled", await _fixture.ExecAsync(machine, $"sudo systemctl start mysqlha; {States}; true"));
        Assert.Equal("mysqlha 700", await _fixture.ExecAsync(machine, "stat -c '%U %a' /var/lib/mysqlha"));

        _ = await _fixture.ExecAsync(
            machine,
            "sudo sh -c 'echo x >/etc/mysqlha/agent.yaml; echo x >/etc/mysqlha/ring.key; mkdir /var/lib/mysqlha/mysql; dpkg -r mysqlha'");
        var told = await _fixture.ExecAsync(machine, "sudo dpkg --purge mysqlha");
        Assert.Contains("removed /etc/mysqlha/agent.yaml", told, StringComparison.Ordinal);
        Assert.Contains("kept MySQL's data in /var/lib/mysqlha, and the ring key", told, StringComparison.Ordinal);
        Assert.Equal("ring.key\nmysql", await _fixture.ExecAsync(machine, "sudo ls /etc/mysqlha; sudo ls /var/lib/mysqlha"));

        told = await _fixture.ExecAsync(machine, "sudo dpkg -i /tmp/mysqlha.deb && sudo MYSQLHA_PURGE_DATA=yes dpkg --purge mysqlha");
        Assert.Contains("removed MySQL's data", told, StringComparison.Ordinal);
        Assert.Equal("", await _fixture.ExecAsync(machine, "ls -d /etc/mysqlha /var/lib/mysqlha 2>/dev/null; true"));
    }
}
