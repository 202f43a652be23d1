using MySqlHa.Installation;
using Xunit;

namespace MySqlHa.Tests.Units.Installation;

public sealed class SurveyTests
{
    [Theory]
    [InlineData("system debian 12 Debian GNU/Linux 12 (bookworm)", true)]
    [InlineData("system debian 0 Debian GNU/Linux forky/sid", true)]
    [InlineData("system debian 11 Debian GNU/Linux 11 (bullseye)", false)]
    [InlineData("system ubuntu 26.04 Ubuntu 26.04 LTS", true)]
    [InlineData("system ubuntu 22.04 Ubuntu 22.04.5 LTS", false)]
    [InlineData("system fedora 43 Fedora Linux 43", false)]
    [InlineData("system linuxmint 23 Linux Mint 23\nlike ubuntu debian", true)]
    public void Supported_systems_are_recognised(string facts, bool supported) =>
        Assert.Equal(supported, new Survey(facts.Split('\n')).IsSupported);

    [Theory]
    [InlineData("mysqld /usr/sbin/mysqld  Ver 8.0.46-0ubuntu0.24.04.1 for Linux on x86_64", "MySQL 8.0.46, and 8.4 is the oldest")]
    [InlineData("mysqld /usr/sbin/mysqld  Ver 11.8.3-MariaDB-0+deb13u1 for debian-linux-gnu on x86_64", "MariaDB, which does not work")]
    [InlineData("lacks mysql", "has no MySQL 8.4 or newer: add MySQL's own archive")]
    [InlineData("lacks mysql\narchive unreachable", "package archive does not answer")]
    [InlineData("stack yes", "the Pulumi stack installed it")]
    [InlineData("data yes", "has the data of a node in /var/lib/mysqlha but no")]
    [InlineData("missing  ip perl", "install ip, perl")]
    public void Each_problem_is_reported_with_a_remedy(string facts, string expected)
    {
        var all = FakeMachine.Fresh("10.0.0.11").Where(f => f[0] is not ('l' or 'o')).Concat(facts.Split('\n'));
        var machine = new FakeMachine("db1");
        var candidate = Candidate.Of([(machine, new Survey([.. all]))], [new DebianFile("", "1", "amd64", [])])[0];

        Assert.Contains(expected, Assert.Single(Obstacles.Of(candidate)), StringComparison.Ordinal);
    }

    [Theory]
    // The private network that all share; a container bridge has the same address everywhere.
    [InlineData("203.0.113.5/24 172.17.0.1/16 10.0.0.11/24", "203.0.113.6/24 172.17.0.1/16 10.0.0.12/24", "", "10.0.0.11 10.0.0.12")]
    // One address was given, so the other is chosen from the same network.
    [InlineData("10.0.0.11/24 10.9.0.11/24", "10.0.0.12/24 10.9.0.12/24", "10.9.0.11", "10.9.0.11 10.9.0.12")]
    // If several networks are shared, the one that ssh used is chosen.
    [InlineData("10.0.0.11/24 192.168.1.11/24", "10.0.0.12/24 192.168.1.12/24", "", "192.168.1.11 192.168.1.12", "192.168.1.11")]
    // None is shared, as in several zones of a cloud.
    [InlineData("198.51.100.7/32 10.0.1.11/24", "10.0.2.12/24", "", "10.0.1.11 10.0.2.12")]
    public void Nodes_talk_to_each_other_on_the_network_that_they_share(
        string first, string second, string given, string chosen, string? reachedAt = null)
    {
        var surveys = new[] { first, second }.Select(all => new Survey([.. all.Split(' ').Select(a => $"address {a}")])).ToList();

        var addresses = AddressChoice.Of(surveys, [given.Length > 0 ? given : null, null], [reachedAt, null]);

        Assert.Equal(chosen.Split(' '), addresses);
    }

    [Fact]
    public void Clusters_are_not_mixed()
    {
        var own = FakeMachine.Node("db1", "10.0.0.11", "group: a\n");
        var other = FakeMachine.Node("db2", "10.0.0.12", "group: b\ntopology: standalone\n").Select(f => f == "key 1234" ? "key 5678" : f);
        var all = Of(own, other, FakeMachine.Fresh("10.0.0.11"));

        Assert.Equal(
            [
                "db1, db3: have the same address 10.0.0.11: name each machine once, with the address at which the others reach it:"
                    + " HOST=ADDRESS",
                "the machines belong to several clusters: mysql.a has db1; mysql.b has db2",
                "the machines have different ring keys: db1; db2. If the key is being replaced, finish that first; else they belong to"
                    + " different clusters",
                "db2: is a node with topology: standalone: add others to it as docs/operation/members.md says",
            ],
            Obstacles.Among(all, null));
        Assert.Equal(
            ["2 machines are too few for a cluster: name 3 or more; for a single node see docs/operation/members.md"],
            Obstacles.Among(Of(FakeMachine.Fresh("10.0.0.1"), FakeMachine.Fresh("10.0.0.2")), null));
    }

    private static IReadOnlyList<Candidate> Of(params IEnumerable<string>[] machines) =>
        Candidate.Of([.. machines.Select((facts, i) => (new FakeMachine($"db{i + 1}") as IMachine, new Survey([.. facts])))], []);
}
