using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.SqlText;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>Three machines that have agent and MySQL from packages.</summary>
[Collection("machines")]
[Trait(Tier.Name, Tier.Nightly)]
[Trait(Lane.Name, Lane.Alone)]
public sealed class PackagedClusterTests : IAsyncLifetime
{
    private const int PerSecond = 300;

    private const string Mysqld = "cut -d ' ' -f 1,22 /proc/$(sudo cat /var/lib/mysqlha/run/mysqld.pid)/stat";

    private MachineFixture _fixture = null!;

    public async ValueTask InitializeAsync() => _fixture = await MachineFixture.OpenAsync();

    public async ValueTask DisposeAsync() => await _fixture.DisposeAsync();

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    public async Task An_upgrade_by_package_leaves_mysqld_alone_and_fails_no_write()
    {
        var (old, next) = (await AgentPackage.MakeAsync("0.2.0", _fixture.Folder), await AgentPackage.MakeAsync("0.2.1", _fixture.Folder));
        var machines = await Task.WhenAll(_fixture.BootAsync("db1", 11), _fixture.BootAsync("db2", 12), _fixture.BootAsync("db3", 13));
        var cluster = new PackagedMachines(_fixture, machines);
        await cluster.InstallAsync(old);
        await cluster.StartAsync();

        var leader = await cluster.LeaderAsync();
        var password = await cluster.PasswordAsync();
        DbConnection Connect() => MysqlDriver.Remote(leader.Record.Address, 3306, "app", password);

        // The proxy holds passwords, so it forbids dumps. The kernel then gives its memory to root instead of the agent's user.
        const string MemoryOwner = "stat -c %U /proc/$(pgrep -o -u mysqlha -f ' proxy --data ')/mem";
        Assert.Equal("root", await _fixture.ExecAsync(leader, MemoryOwner));

        var before = await Task.WhenAll(machines.Select(machine => _fixture.ExecAsync(machine, Mysqld)));
        await using (var writer = await RowWriter.StartAsync(Connect, PerSecond))
        {
            foreach (var machine in machines.OrderBy(machine => machine == leader))
            {
                await _fixture.CopyAsync(machine, next, "/tmp/next.deb");
                var agent = await _fixture.ExecAsync(machine, "systemctl show -p MainPID mysqlha mysqlha-guard");
                _ = await _fixture.ExecAsync(
                    machine, "sudo dpkg -i /tmp/next.deb && sudo mysqlha wait --address \"$(hostname -I | xargs)\"");
                Assert.NotEqual(agent, await _fixture.ExecAsync(machine, "systemctl show -p MainPID mysqlha mysqlha-guard"));
            }

            await writer.NothingFailedAsync(PerSecond);
        }

        Assert.Equal(before, await Task.WhenAll(machines.Select(machine => _fixture.ExecAsync(machine, Mysqld))));
        Assert.Same(leader, await cluster.LeaderAsync());

        // A leader that is removed hands over, and no mysqld or session proxy runs without an agent.
        _ = await _fixture.ExecAsync(leader, "sudo dpkg -r mysqlha");
        Assert.Equal("mysql", await _fixture.ExecAsync(leader, "pgrep mysqld; pgrep -x mysqlha; sudo ls /var/lib/mysqlha | grep -x mysql"));
        Assert.NotSame(leader, await cluster.LeaderAsync());
    }
}
