using System.Diagnostics;
using System.Text;
using MySqlConnector;
using MySqlHa.Machines.Hosts;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>Three machines with the package's units patch themselves while applications write. The output has what those saw.</summary>
[Collection("machines")]
[Trait(Tier.Name, Tier.Nightly)]
[Trait(Lane.Name, Lane.Alone)]
public sealed class RollingRebootOnMachinesTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const string UpdateKernel = "echo linux-image-aws | sudo tee /run/reboot-required /run/reboot-required.pkgs";
    private const string UpdateOpenSsl = "cd /usr/lib/*-linux-gnu && sudo cp libssl.so.3 new && sudo mv new libssl.so.3";
    private const string UpdateZones =
        "cd /usr/share/zoneinfo && sudo cp Asia/Tokyo Europe/Berlin && sudo sed -i '1s/.*/# version 2099a/' tzdata.zi";

    private MachineFixture _fixture = null!;
    private PackagedMachines _cluster = null!;
    private Machine[] _machines = [];
    private string _password = "";

    public async ValueTask InitializeAsync() => _fixture = await MachineFixture.OpenAsync();

    public async ValueTask DisposeAsync() => await _fixture.DisposeAsync();

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    public async Task Machines_reboot_in_turn_under_writes_and_one_that_does_not_return_stops_that()
    {
        Assert.SkipUnless(Has.Haproxy, "needs haproxy");
        using var host = await StartAsync();
        await using var sidecar = new Shop("sidecar", Login(ApplicationHost.Sidecar, 6450));
        await sidecar.StartAsync();
        await AllRebootBehindTheBalancerAsync();
        await CancelledNodeServesAgainAsync();
        await WindowRebootsAsync();
        await LostNodeStopsTheRebootsAsync();
        await AssertRowsAsync(sidecar);
        Assert.Empty(sidecar.Failures);
    }

    private async Task<ApplicationHost> StartAsync()
    {
        var package = await AgentPackage.OfStackAsync(_fixture.Folder);
        _machines = await Task.WhenAll(_fixture.BootAsync("db1", 11), _fixture.BootAsync("db2", 12), _fixture.BootAsync("db3", 13));
        _cluster = new PackagedMachines(_fixture, _machines);
        await _cluster.InstallAsync(package);
        var token = await _fixture.ExecAsync(_machines[0], "mysqlha token new --name shop --role proxy 2>/tmp/line");
        var line = await _fixture.ExecAsync(_machines[0], "tail -n 1 /tmp/line");
        _ = await Task.WhenAll(_machines.Select(machine => _fixture.ExecAsync(machine, "sudo tee /etc/mysqlha/tokens", line)));
        await _cluster.StartAsync(_ => "timing: wan\napi: { tokens: /etc/mysqlha/tokens }\n");
        _password = await _cluster.PasswordAsync();
        var host = new ApplicationHost(_fixture.Folder, [.. _machines.Select(m => m.Record.Address)]);
        await host.StartSidecarAsync(token, await _fixture.ExecAsync(_machines[0], "sudo mysqlha ring ca"));
        await host.StartBalancerAsync();
        return host;
    }

    private async Task AllRebootBehindTheBalancerAsync()
    {
        var order = await OrderAsync();
        Assert.StartsWith("no machine needs a reboot", await RebootAsync(order[0]), StringComparison.Ordinal);
        _ = await Task.WhenAll(order.Select(machine => _fixture.ExecAsync(machine, machine == order[0] ? UpdateOpenSsl : UpdateKernel)));
        const string Replaced = "replaced libraries in mysqld and the agent and the session proxy: libssl.so.3";
        string[] causes = [Replaced, "updates of linux-image-aws", "updates of linux-image-aws"];
        await UntilAsync(order[0], view => order.Select(machine => Member(view, machine).NeedsReboot?.Why).SequenceEqual(causes));
        await AssertBerlinIsAheadAsync(hours: 1);
        _ = await Task.WhenAll(order.Select(machine => _fixture.ExecAsync(machine, UpdateZones)));
        await UntilAsync(order[0], view => view.Members.All(m => m.NeedsReboot!.Why.Contains("time zones", StringComparison.Ordinal)));

        await using var pool = new Shop("pool", Login(ApplicationHost.Balancer, 6450, pooling: true));
        await using var held = new Shop("held", Login(ApplicationHost.Balancer, 6450));
        await using var bytes = new Shop("pool6446", Login(ApplicationHost.Balancer, 6446, pooling: true));
        await Task.WhenAll(pool.StartAsync(), held.StartAsync(), bytes.StartAsync());
        await using var firmware = new Firmware(_machines, _fixture.BootAsync);
        var clock = Stopwatch.StartNew();
        _ = await _fixture.ExecAsync(order[0], "sudo systemd-run mysqlha reboot --rolling");
        await Eventually.HoldsAsync("a machine reboots", () => firmware.Booted.Count > 0, seconds: 180);
        await UntilAsync(order[0], view => view.Rolling?.End?.Reason.Text == "3 rebooted; no machine needs a reboot");
        output.WriteLine($"three reboots: {clock.Elapsed.TotalSeconds:0} s");

        Assert.Equal(order.Select(m => m.Record.Name), firmware.Booted);
        Assert.Equal("mysqlha", await _fixture.ExecAsync(order[0], "ps -o user= -p $(systemctl show -P MainPID mysqlha)"));
        await AssertRowsAsync(pool, held, bytes);
        Assert.Empty(pool.Failures);
        Assert.NotEmpty(held.Failures);
        Assert.All(held.Failures, failure => Assert.Equal("BEGIN", failure.Step));
        await AssertBerlinIsAheadAsync(hours: 9);
    }

    private async Task AssertBerlinIsAheadAsync(int hours)
    {
        foreach (var machine in _machines)
        {
            await using var connection = await OpenAsync(machine, 3306);
            await using var command = new MySqlCommand("SELECT HOUR(CONVERT_TZ('2020-01-01', 'UTC', 'Europe/Berlin'))", connection);
            Assert.Equal($"{hours}", $"{await command.ExecuteScalarAsync()}");
        }
    }

    /// <summary>An open transaction keeps the old proxy running, and a new one has to serve beside it.</summary>
    private async Task CancelledNodeServesAgainAsync()
    {
        var order = await OrderAsync();
        await using var open = await OpenAsync(order[0], 6450);
        await using var transaction = await open.BeginTransactionAsync();
        var command = RebootAsync(order[2], "--all --grace 10m");
        await Eventually.HoldsAsync("port 6450 closes", async () => !await AcceptsAsync(order[0]), seconds: 125);
        _ = await RebootAsync(order[2], "--cancel");
        Assert.Contains("[cancelled]", await command, StringComparison.Ordinal);
        await Eventually.HoldsAsync("port 6450 opens", () => AcceptsAsync(order[0]), seconds: 60);
        await transaction.CommitAsync();
    }

    private async Task WindowRebootsAsync()
    {
        var order = await OrderAsync();
        _ = await _fixture.ExecAsync(order[1], UpdateKernel);
        var opens = DateTime.UtcNow.AddSeconds(65);
        var window = FormattableString.Invariant($"maintenance-window: {opens:ddd:HH:mm}-{opens.AddHours(1):ddd:HH:mm}");
        await using var firmware = new Firmware(_machines, _fixture.BootAsync);
        _ = await _fixture.ExecAsync(order[1], "sudo tee -a /etc/mysqlha/agent.yaml && sudo systemctl restart mysqlha", window);
        await UntilAsync(order[2], view => view.Rolling is { By: "maintenance-window", End.Outcome: OperatorOutcome.Done });
        Assert.Equal([order[1].Record.Name], firmware.Booted);
    }

    private async Task LostNodeStopsTheRebootsAsync()
    {
        var order = await OrderAsync();
        var said = await RebootAsync(order[2], "--all --timeout 1m");
        output.WriteLine(said);
        Assert.Contains($"{order[0].Record.Name} has not returned within 60 s", said, StringComparison.Ordinal);
        Assert.EndsWith("exit code 5", said, StringComparison.Ordinal);
        Assert.Equal([false, true, true], order.Select(machine => machine.IsRunning));
        await UntilAsync(order[2], IsAlarmed);
        await _fixture.BootAsync(order[0]);
        await UntilAsync(order[2], view => !IsAlarmed(view));

        static bool IsAlarmed(ClusterView view) => view.Verdict.Has(Alarm.RebootStopped);
    }

    private async Task AssertRowsAsync(params Shop[] shops)
    {
        await using var leader = await OpenAsync(await _cluster.LeaderAsync(), 3306);
        foreach (var shop in shops)
        {
            await shop.DisposeAsync();
            output.WriteLine(shop.ToString());
            await shop.AssertRowsAsync(leader);
        }
    }

    /// <summary>The followers, then the leader.</summary>
    private async Task<Machine[]> OrderAsync()
    {
        var leader = await _cluster.LeaderAsync();
        return [.. _machines.OrderBy(machine => machine == leader)];
    }

    private Task<string> RebootAsync(Machine on, string options = "") =>
        _fixture.ExecAsync(on, $"sudo mysqlha reboot --rolling {options} 2>&1; echo exit code $?");

    private async Task UntilAsync(Machine on, Func<ClusterView, bool> condition) => _ = await Eventually.ReadAsync(
        "the cluster reaches the expected state",
        () => _fixture.ExecAsync(on, "sudo mysqlha status --json || true"),
        json => json.StartsWith('{') && condition(ViewReader.View(Encoding.UTF8.GetBytes(json))),
        seconds: 8 * 60,
        every: TimeSpan.FromSeconds(4));

    private static MemberView Member(ClusterView view, Machine machine) => view.Members.Single(m => m.Name == machine.Record.Name);

    private async Task<bool> AcceptsAsync(Machine machine)
    {
        try
        {
            await using var connection = await OpenAsync(machine, 6450);
            return true;
        }
        catch (MySqlException)
        {
            return false;
        }
    }

    private async Task<MySqlConnection> OpenAsync(Machine machine, uint port)
    {
        var connection = new MySqlConnection(Login(machine.Record.Address, port).ConnectionString);
        await connection.OpenAsync();
        return connection;
    }

    private MySqlConnectionStringBuilder Login(string host, uint port, bool pooling = false) =>
        new() { Server = host, Port = port, UserID = "app", Password = _password, Pooling = pooling, SslMode = MySqlSslMode.Required };
}
