using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.GeneratedRights;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Linking;

/// <summary>Drawn accounts may do on each port, and after each move, what they may on a plain server that gets the same SQL.</summary>
[Collection(LinkCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class RightsStoryTests(LinkCluster cluster, ITestOutputHelper output) : LinkStory(cluster, output)
{
    private readonly RightsVerdict _verdict = new();
    private List<DrawnAccounts> _seeds = [];
    private HashSet<Allowed> _expected = [];

    private string Folder => Path.GetDirectoryName(Old.PasswordFile)!;

    private string Backups => Path.Combine(Folder, "backups");

    [Fact]
    public async Task Rights_are_those_of_a_plain_server_on_each_port_and_after_each_move()
    {
        var numbers = Enumerable.Range(Scale.Seed % 20_000 * 10_000, Scale.Number("TEST_RIGHTS") ?? Scale.Of(nightly: 10, soak: 100));
        var isLiteral = Scale.Seed % 2 == 1;
        _seeds = [DrawnAccounts.Reported(), .. numbers.Select(seed => new DrawnAccounts(seed, isLiteral))];
        await using var judge = new OldServer { BindAddress = SandboxCluster.AddressOf(8) };
        await Task.WhenAll(BeginAsync(Old, isLiteral), BeginAsync(judge, isLiteral), NewClusterAsync("--backup", Backups));
        _expected = await new Probes(judge.BindAddress, 3306).RunAsync(_seeds);

        _verdict.Named.AddRange((await LinkAsync(0, ["start", .. Source])).Split('\n'));
        _ = await ReadyAsync();
        await ProbeAsync("before the switch, port 6450", new Probes(SandboxCluster.AddressOf(1), 6450), hidesAddress: true);
        _ = await ChangeAsync("switch");
        await ProbePortsAsync("after the switch");
        await SandboxProgram.RunAsync("kill-node", "leader");
        _ = await Cluster.ReadyAsync(within: 600);
        await ProbePortsAsync("after a failover");

        var changes = _seeds.SelectMany(seed => seed.DrawChanges()).Append("DO 1").ToArray();
        await judge.DoAsync(changes);
        await SandboxProgram.RunAsync("mysql", "--", "-e", string.Join("; ", changes));
        _expected = await new Probes(judge.BindAddress, 3306).RunAsync(_seeds);
        _ = await ChangeAsync("back");
        await ProbeAsync("after the way back, the source", new Probes(OldServer.Host, 3306));
        _ = await ChangeAsync("switch");
        _ = await LinkAsync(0, "end", "--yes");

        await LoadCodeAsync(judge, new DrawnCode(numbers));
        await NewClusterAsync("--restore-from", Backups, "--to", "latest");
        var leader = SandboxCluster.AddressOf((await Cluster.HealthyAsync(within: 180)).LeaderNumber);
        await ProbeAsync("after a restore, port 3306", new Probes(leader, 3306));
        _verdict.AssertNoFault();
    }

    private async Task BeginAsync(OldServer server, bool isLiteral)
    {
        await server.StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, gtids: false, $"--partial-revokes={(isLiteral ? "ON" : "OFF")}");
        await server.DoAsync([.. DrawnAccounts.Before, .. _seeds.SelectMany(seed => seed.Statements), .. DrawnAccounts.After]);
    }

    private async Task ProbePortsAsync(string when)
    {
        var number = (await Cluster.HealthyAsync(within: 180)).LeaderNumber;
        var (leader, follower) = (SandboxCluster.AddressOf(number), SandboxCluster.AddressOf((number % 3) + 1));
        await ProbeAsync($"{when}, port 3306 of the leader", new Probes(leader, 3306));
        await ProbeAsync($"{when}, port 3306 of a follower", new Probes(follower, 3306, probe => !probe.Writes));
        await ProbeAsync($"{when}, port 6450", new Probes(follower, 6450), hidesAddress: true);
        await ProbeAsync($"{when}, port 6446", new Probes(follower, 6446), hidesAddress: true);
        await ProbeAsync($"{when}, port 6447", new Probes(leader, 6447, probe => !probe.Writes), hidesAddress: true);
        await ProbeAsync($"{when}, port 6451", new Probes(leader, 6451, probe => !probe.Writes), hidesAddress: true);
    }

    private async Task ProbeAsync(string where, Probes probes, bool hidesAddress = false)
    {
        var expected = _expected.Where(one => one.Probe == Probe.Login || probes.Only?.Invoke(one.Probe) != false);
        var faults = _verdict.Compare(where, expected, await probes.RunAsync(_seeds), hidesAddress);
        Say($"{where}: {faults} faults");
    }

    private async Task LoadCodeAsync(OldServer judge, DrawnCode code)
    {
        await judge.DoAsync([.. code.Accounts, .. code.Objects]);
        await using var onJudge = await judge.ConnectAsync();
        var expected = await code.ProbeAsync(onJudge, DrawnCode.Home);
        var dump = Path.Combine(Folder, "code.sql");
        await File.WriteAllTextAsync(dump, code.Dump);
        await RunAsync("import", dump);
        await using var caller = await Cluster.ConnectThroughAsync(1, 6446, within: 30);
        Assert.Equal(expected, await code.ProbeAsync(caller, DrawnCode.Home));

        await RunAsync("backup", "now", "--queue");
        await RunAsync(
            "restore-schema", DrawnCode.Home, "--as", "restored", "--to", "latest", "--temp", Path.Combine(Folder, "temp"),
            "--mysqld", MysqldOnThisMachine.Mysqld);
        Assert.Equal(expected, await code.ProbeAsync(caller, "restored"));
    }

    private async Task RunAsync(params string[] words)
    {
        var (exit, said, errors) = await MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(10), words);
        await Cluster.AssertAsync(exit == 0, said + errors);
    }
}
