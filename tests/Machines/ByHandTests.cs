using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Machines.InstallSteps;

namespace MySqlHa.Tests.Machines;

/// <summary>Follows docs/start/install.md line by line. The tests run in order and share state.</summary>
[Collection("machines")]
[TestMethodOrderer(typeof(StoryOrder))]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ByHandTests(InstallFixture fixture) : IClassFixture<InstallFixture>
{
    private const string Mysqld = "cut -d ' ' -f 1,22 /proc/$(cat /var/lib/mysqlha/run/mysqld.pid)/stat";

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(1)]
    public async Task The_documented_commands_create_a_three_node_cluster()
    {
        await fixture.OpenAsync();
        await fixture.OpenArchiveAsync();
        await fixture.BootAsync("db1", "db2", "db3");
        await CopyPackageAsync(fixture.Machines);
        // As on Debian 12 or 13, whose archive has no MySQL.
        _ = await fixture.TypeAsync(
            fixture.Named("db3"),
            "printf 'Package: mysql-server-core mysql-client-core\\nPin: release *\\nPin-Priority: -1\\n' >/etc/apt/preferences.d/none");

        foreach (var (on, line, said) in Lines.TakeWhile(l => l.On != On.Repository))
        {
            if (line.Contains("agent.yaml --check", StringComparison.Ordinal))
            {
                await ConfigureAsync(fixture.Machines);
            }

            await TypeAsync(on, line, said);
        }

        Assert.Contains(
            "mysql-community-server-core", await fixture.TypeAsync(fixture.Named("db3"), "dpkg -S /usr/sbin/mysqld"),
            StringComparison.Ordinal);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(2)]
    public async Task Nodes_stop_restart_and_reboot_as_the_page_says()
    {
        var (first, second) = (fixture.Named("db1"), fixture.Named("db2"));
        Assert.Contains("mysqlconnector", await fixture.TypeAsync(first, "mysqlha dsn"), StringComparison.OrdinalIgnoreCase);
        _ = await fixture.TypeAsync(first, "mysqlha config set innodb_buffer_pool_size=128M");
        Assert.Contains("leads", await fixture.TypeAsync(first, "journalctl -u mysqlha"), StringComparison.Ordinal);

        Assert.Contains("is stopped", await fixture.TypeAsync(second, "mysqlha stop --yes"), StringComparison.Ordinal);
        Assert.False(second.Runs("mysqld"));
        _ = await fixture.TypeAsync(second, "systemctl start mysqlha && mysqlha wait");

        var mysqld = await fixture.TypeAsync(first, Mysqld);
        _ = await fixture.TypeAsync(first, "systemctl restart mysqlha && mysqlha wait");
        Assert.Equal(mysqld, await fixture.TypeAsync(first, Mysqld));

        _ = await fixture.TypeAsync(second, "systemd-run --on-active=1 reboot");
        await Eventually.HoldsAsync("db2 goes down", () => !second.IsRunning, seconds: 90, every: StackFixture.Pause);
        // A container exits instead of rebooting.
        await fixture.Hosts.BootAsync(second);
        await second.WaitForSshAsync(TimeSpan.FromSeconds(90));
        _ = await fixture.TypeAsync(second, "mysqlha wait --timeout 120");
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(3)]
    public async Task A_manually_installed_agent_migrates_to_the_package_while_running()
    {
        await fixture.BootAsync("db4");
        var other = fixture.Named("db4");
        _ = await fixture.TypeAsync(other, "apt-get install -y --no-install-recommends mysql-server-core mysql-client-core");
        var lines = Lines.SkipWhile(l => l.On != On.Repository).ToList();
        foreach (var (on, line, said) in lines.TakeWhile(l => l.On == On.Repository))
        {
            await TypeAsync(on, line, said);
        }

        var archive = $"mysqlha-{Repository.Version}.tar.gz";
        await fixture.Hosts.CopyAsync(other, Path.Combine(Repository.Root, "artifacts", archive), archive);
        foreach (var file in Directory.GetFiles(Path.Combine(Repository.Root, "infra", "Packaging", "Debian")))
        {
            await fixture.Hosts.CopyAsync(other, file, $"Debian/{Path.GetFileName(file)}");
        }

        foreach (var (on, line, said) in lines.SkipWhile(l => l.On == On.Repository))
        {
            await TypeAsync(on, line, said);
        }

        var key = Lines.First(l => l.On == On.Workstation).Line.Replace("ssh db2", "ssh db4", StringComparison.Ordinal);
        _ = await fixture.TypeHereAsync(key, fixture.Hosts.Folder);
        await ConfigureAsync([other]);
        _ = await fixture.TypeAsync(other, "systemctl start mysqlha && mysqlha wait --timeout 120");

        var mysqld = await fixture.TypeAsync(other, Mysqld);
        await CopyPackageAsync([other]);
        foreach (var line in Moving)
        {
            _ = await fixture.TypeAsync(other, line);
        }

        Assert.Equal(mysqld, await fixture.TypeAsync(other, Mysqld));
        Assert.Equal("/usr/lib/systemd/system/mysqlha.service", await fixture.TypeAsync(other, "systemctl show -P FragmentPath mysqlha"));
    }

    /// <summary>Writes the file that the page shows, with each machine's own name and address.</summary>
    private async Task ConfigureAsync(IEnumerable<Machine> machines)
    {
        var page = Repository.Lines("docs/start/install.md");
        var yaml = string.Join('\n', page.SkipWhile(l => l != "```yaml").Skip(1).TakeWhile(l => l != "```"));
        foreach (var machine in machines)
        {
            var own = fixture.Here(yaml).Replace("name: db1", $"name: {machine.Record.Name}", StringComparison.Ordinal)
                .Replace($"listen: {fixture.Hosts.At(11)}", $"listen: {machine.Record.Address}", StringComparison.Ordinal);
            _ = await fixture.Hosts.ExecAsync(machine, "sudo tee /etc/mysqlha/agent.yaml", own + "\n");
        }
    }

    private async Task CopyPackageAsync(IEnumerable<Machine> machines)
    {
        var package = await AgentPackage.MakeAsync(Repository.Version, fixture.Hosts.Folder);
        await Task.WhenAll(machines.Select(machine => fixture.Hosts.CopyAsync(machine, package, Path.GetFileName(package))));
    }

    private async Task TypeAsync(On on, string line, string said)
    {
        var told = on switch
        {
            On.OneCommand => [said], // InstallCommandOnMachinesTests
            On.WithoutMysql => [await fixture.TypeAsync(fixture.Named("db3"), line)],
            On.Each => await Task.WhenAll(fixture.Machines.Select(machine => fixture.TypeAsync(machine, line))),
            On.First => [await fixture.TypeAsync(fixture.Named("db1"), line)],
            On.Workstation => [await fixture.TypeHereAsync(line, fixture.Hosts.Folder)],
            On.Repository => [await fixture.TypeHereAsync(line, Repository.Root)],
            _ => new[] { await fixture.TypeAsync(fixture.Named("db4"), line) },
        };
        Assert.All(told, t => Assert.Contains(said, t, StringComparison.Ordinal));
    }
}
