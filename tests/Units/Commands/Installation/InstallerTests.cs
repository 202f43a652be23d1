using System.Text;
using MySqlHa.Installation;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Installation;

public sealed class InstallerTests
{
    private static readonly DebianFile Package = new("mysqlha.deb", "0.2.0", "amd64", [1, 2, 3]);

    [Fact]
    public async Task Fresh_machines_become_one_cluster_with_one_key()
    {
        var machines = ThreeFresh();

        var (report, _) = await RunAsync(machines);

        Assert.Equal((InstallReport.Done, "mysql.default", "db1"), (report.Outcome, report.Cluster, report.Leader));
        Assert.Matches("""^{\s*"outcome": "done",\s*"cluster": "mysql.default",\s*"leader": "db1",\s*"hosts": \[""", report.ToJson());
        Assert.All(machines, m => Assert.Equal(["packages", "node", "start"], m.Changes.Take(3)));
        Assert.All(machines, m => Assert.Equal(Package.Content, m.Inputs["packages"]));
        var key = Assert.Single(machines.Select(m => Encoding.ASCII.GetString(m.Inputs["node"])).Distinct());
        Assert.NotNull(RingKeys.Parse(key));
        // Scripts must not contain secrets, because a script may be shown if its step fails.
        var secret = key.Split('\n')[3];
        Assert.All(machines.SelectMany(m => m.Texts.Values), text => Assert.DoesNotContain(secret, text, StringComparison.Ordinal));
        Assert.Contains(
            "name: db2\nlisten: 10.0.0.12\npeers: [10.0.0.11, 10.0.0.12, 10.0.0.13]\nvoters: 3\n",
            machines[1].Texts["node"],
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task All_problems_are_reported_together_and_nothing_is_changed()
    {
        FakeMachine[] machines =
        [
            new("db1", [.. FakeMachine.Fresh("10.0.0.11"), "taken 3306 mysqld 812", "databases shop,blog"])
            {
                Closed = ["udp 10.0.0.12 9638", "tcp 10.0.0.12 3306"],
            },
            new("db2", [.. FakeMachine.Fresh("10.0.0.12").Select(f => f == "free 20000 20000" ? "free 300 300" : f)]),
            new("db3") { Refusal = "ssh: connect to host db3 port 22: Connection refused" },
            new("db4", [.. FakeMachine.Fresh("10.0.0.14").Select(f => f.Replace("amd64", "arm64", StringComparison.Ordinal))]),
        ];

        var (report, _) = await RunAsync(machines);

        Assert.Equal(InstallReport.Refused, report.Outcome);
        Assert.Equal(
            [
                "db3: ssh: connect to host db3 port 22: Connection refused",
                "db1: port 3306 is taken by mysqld (process 812): stop that service and disable it",
                "db1: /var/lib/mysql has databases (shop,blog): move them away, or import them as docs/start/own-data.md says",
                "db2: 300 MiB are free in /, and 1200 are needed: make room there",
                "db4: no package was given for its architecture arm64: pass one with --package FILE",
                "db1: does not reach db2 (10.0.0.12) on 3306/tcp, 9638/udp: open these ports in the firewalls between them",
            ],
            report.Problems);
        Assert.All(machines, m => Assert.Empty(m.Changes));
    }

    [Fact]
    public async Task Running_nodes_are_left_unchanged()
    {
        FakeMachine[] machines =
            [.. new[] { "db1", "db2", "db3" }.Select((name, i) => new FakeMachine(name, FakeMachine.Node(name, $"10.0.0.1{i + 1}")))];

        var (report, _) = await RunAsync(machines);

        Assert.Equal(InstallReport.Unchanged, report.Outcome);
        Assert.All(machines, m => Assert.Equal(["start"], m.Changes));
    }

    [Fact]
    public async Task An_added_machine_gets_the_key_and_voter_count_of_the_running_nodes()
    {
        FakeMachine[] machines =
        [
            .. new[] { "db1", "db2", "db3" }.Select(
                (name, i) => new FakeMachine(name, FakeMachine.Node(name, $"10.0.0.1{i + 1}", "group: production\nvoters: 5\n"))),
            new("db4", FakeMachine.Fresh("10.0.0.14")),
        ];

        var (report, _) = await RunAsync(machines);

        Assert.Equal((InstallReport.Done, "mysql.production"), (report.Outcome, report.Cluster));
        Assert.Equal("a key\nof theirs\n", Encoding.ASCII.GetString(machines[3].Inputs["node"]));
        Assert.Contains("group: production\nname: db4\n", machines[3].Texts["node"], StringComparison.Ordinal);
        Assert.Contains("voters: 5\n", machines[3].Texts["node"], StringComparison.Ordinal);
        Assert.Contains("SEEDS='10.0.0.11 10.0.0.12 10.0.0.13'", machines[3].Texts["packages"], StringComparison.Ordinal);
        Assert.All(machines.Take(3), m => Assert.Equal(["start"], m.Changes));
    }

    [Fact]
    public async Task An_upgrade_runs_one_node_at_a_time_with_the_leader_last()
    {
        var order = new List<string>();
        FakeMachine[] machines =
        [
            .. new[] { "db1", "db2", "db3" }.Select((name, i) => new FakeMachine(
                name, [.. FakeMachine.Node(name, $"10.0.0.1{i + 1}"), "older yes", $"role {(i == 0 ? "leader" : "follower")}"])
            {
                Ran = script => order.Add($"{name} {script}"),
            }),
        ];

        var (report, _) = await RunAsync(machines);

        Assert.Equal(InstallReport.Done, report.Outcome);
        Assert.Equal(["db2 packages", "db2 start", "db3 packages", "db3 start", "db1 packages", "db1 start"], order.Take(6));
    }

    [Fact]
    public async Task A_failed_step_stops_the_installation_and_reports_the_reason()
    {
        var machines = ThreeFresh(("packages", "apt-get install failed: no space"));

        var (report, _) = await RunAsync(machines);

        Assert.Equal(InstallReport.Failed, report.Outcome);
        Assert.Equal(["db3.example.com: apt-get install failed: no space"], report.Problems);
        Assert.All(machines, m => Assert.Equal(["packages"], m.Changes));
    }

    [Fact]
    public async Task A_dry_run_says_what_each_machine_needs()
    {
        var machines = ThreeFresh();

        var (report, told) = await RunAsync(machines, dryRun: true);

        Assert.Equal(InstallReport.Possible, report.Outcome);
        Assert.All(machines, m => Assert.Empty(m.Changes));
        Assert.Equal(
            "db1 (10.0.0.11, Debian GNU/Linux 13 (trixie)): needs MySQL, mysqlha 0.2.0, the ring key, agent.yaml, to be started", told[0]);
    }

    private static FakeMachine[] ThreeFresh((string Script, string Why)? failure = null) =>
    [
        new("db1", FakeMachine.Fresh("10.0.0.11")),
        new("db2", FakeMachine.Fresh("10.0.0.12")),
        new("ann@db3.example.com", FakeMachine.Fresh("10.0.0.13")) { Failure = failure },
    ];

    private static async Task<(InstallReport Report, List<string> Told)> RunAsync(FakeMachine[] machines, bool dryRun = false)
    {
        var told = new List<string>();
        var hosts = machines.Select(m => m.Host).ToList();
        var request = new InstallRequest(hosts, null, [Package], TimeSpan.FromMinutes(1), dryRun, MayAsk: false);
        return (await new Installer(request, machines, told.Add).RunAsync(default), told);
    }
}
