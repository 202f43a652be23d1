using System.Text.RegularExpressions;
using MySqlHa.Machines.Commands;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Machines;

/// <summary>Machines that get agent and MySQL from packages, and become a cluster.</summary>
internal sealed partial class PackagedMachines(MachineFixture fixture, IReadOnlyList<Machine> machines)
{
    public Task InstallAsync(string package) => Task.WhenAll(machines.Select(async machine =>
    {
        await fixture.CopyAsync(machine, package, "/tmp/mysqlha.deb");
        _ = await fixture.ExecAsync(
            machine, "sudo DEBIAN_FRONTEND=noninteractive apt-get -q -y install /tmp/mysqlha.deb mysql-server-core mysql-client-core");
    }));

    /// <summary>Starts the cluster with a new ring key.</summary>
    /// <param name="more">Additional configuration lines for a machine.</param>
    public async Task StartAsync(Func<Machine, string>? more = null)
    {
        var key = await fixture.ExecAsync(machines[0], "mysqlha ring new");
        await Task.WhenAll(machines.Select(async machine =>
        {
            var configuration =
                $"""
                listen: {machine.Record.Address}
                peers: [{string.Join(", ", machines.Select(m => m.Record.Address))}]
                ring-key: /etc/mysqlha/ring.key
                data: /var/lib/mysqlha
                guard: service
                {more?.Invoke(machine)}
                """;
            _ = await fixture.ExecAsync(
                machine, "sudo install -m 0600 -o mysqlha -g mysqlha /dev/stdin /etc/mysqlha/ring.key", key + "\n");
            _ = await fixture.ExecAsync(machine, "sudo tee /etc/mysqlha/agent.yaml", configuration);
            _ = await fixture.ExecAsync(machine, "sudo systemctl start mysqlha && sudo mysqlha wait --timeout 120s");
        }));
    }

    public async Task<Machine> LeaderAsync()
    {
        var roles = await Eventually.ReadAsync(
            "a node leads",
            () => Task.WhenAll(machines.Select(machine => NodeRole.AskAsync(machine.Record.Address, default))),
            roles => roles.Contains(NodeRole.Leader),
            seconds: 60,
            every: StackFixture.Pause,
            show: roles => string.Join(", ", roles));
        return machines.Zip(roles).First(one => one.Second == NodeRole.Leader).First;
    }

    /// <summary>The password of the applications' account.</summary>
    public async Task<string> PasswordAsync() =>
        Password().Match(await fixture.ExecAsync(await LeaderAsync(), "sudo cat /var/lib/mysqlha/client.cnf")).Groups[1].Value;

    [GeneratedRegex("(?m)^password *= *\"?([^\"\n]+)")]
    private static partial Regex Password();
}
