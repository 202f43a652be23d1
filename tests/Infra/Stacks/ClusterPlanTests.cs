using MySqlHa.Infra.Plan;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

public sealed class ClusterPlanTests
{
    [Fact]
    public void Nodes_are_assigned_to_zones_round_robin_with_an_address_in_the_zones_subnet()
    {
        var plan = Good.Plan(("nodes", "5"));
        Assert.Equal(["eu-central-1a", "eu-central-1b", "eu-central-1c", "eu-central-1a", "eu-central-1b"], plan.Nodes.Select(n => n.Zone));
        Assert.Equal(["10.20.0.11", "10.20.1.11", "10.20.2.11", "10.20.0.12", "10.20.1.12"], plan.Nodes.Select(n => n.PrivateIp));
        Assert.Equal(["10.20.0.0/24", "10.20.1.0/24", "10.20.2.0/24"], plan.Subnets.Select(s => s.Range));
    }

    [Theory]
    [InlineData(3, 3, 2, 1)]
    [InlineData(4, 3, 2, 1)]
    [InlineData(5, 5, 3, 2)]
    [InlineData(9, 7, 4, 3)]
    public void The_voter_count_is_odd_and_the_quorum_is_a_majority(int nodes, int voters, int quorum, int acks)
    {
        var plan = Good.Plan(("nodes", $"{nodes}"));
        Assert.Equal((nodes, voters, quorum, acks), (plan.Nodes.Count, plan.Voters, plan.Quorum, plan.AcksPerCommit));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(7)]
    [InlineData(9)]
    public void The_loss_of_any_one_zone_leaves_a_majority(int nodes)
    {
        var plan = Good.Plan(("nodes", $"{nodes}"));
        Assert.All(plan.Settings.Zones, lost => Assert.True(plan.Nodes.Count(n => n.Voter && n.Zone != lost) >= plan.Quorum));
    }

    [Fact]
    public void Adding_nodes_does_not_change_the_existing_ones()
    {
        var (three, five) = (Good.Plan(), Good.Plan(("nodes", "5")));
        Assert.Equal(three.Nodes, five.Nodes.Take(3));
        Assert.All(three.Nodes, node => Assert.Equal(Release.Of(three, node, "v").Id, Release.Of(five, node, "v").Id));
        Assert.All(three.Nodes, node => Assert.Equal(
            Steps.Stage(three, node, Release.Of(three, node, "v")).Replace("voters: 3", "voters: 5"),
            Steps.Stage(five, node, Release.Of(five, node, "v"))));
    }

    [Fact]
    public void The_release_id_tracks_agent_and_configuration_but_the_mysqld_id_ignores_the_agent()
    {
        var plan = Good.Plan();
        var node = plan.Nodes[0];
        var before = Release.Of(plan, node, "v1");
        var agent = Release.Of(plan, node, "v2");
        var setting = Good.Plan(("mysqlSettings", """{"max_connections": 500}"""));
        var mysqld = Release.Of(setting, node, "v1");
        Assert.Equal(before, Release.Of(plan, node, "v1"));
        Assert.NotEqual(before.Id, agent.Id);
        Assert.Equal(before.MysqldId, agent.MysqldId);
        Assert.NotEqual(before.Id, mysqld.Id);
        Assert.NotEqual(before.MysqldId, mysqld.MysqldId);
    }

    [Theory]
    [InlineData("m7g.large", "arm64", 8.0)]
    [InlineData("t4g.medium", "arm64", 4.0)]
    [InlineData("r8g.16xlarge", "arm64", 512.0)]
    [InlineData("m7i.large", "x64", 8.0)]
    [InlineData("t3.nano", "x64", 0.5)]
    [InlineData("c7gn.xlarge", "arm64", 8.0)]
    [InlineData("g5.xlarge", "x64", null)]
    [InlineData("a1.large", "arm64", null)]
    [InlineData("m7i.metal-24xl", "x64", null)]
    public void An_instance_type_name_gives_the_architecture_and_often_the_memory(string name, string architecture, double? memory)
    {
        Assert.Equal(architecture, InstanceTypeName.ArchitectureOf(name)!.Name);
        Assert.Equal(memory, InstanceTypeName.MemoryGb(name));
    }

    [Fact]
    public void The_buffer_pool_is_derived_from_the_machine_unless_it_is_given()
    {
        Assert.Equal("4915M", Good.Settings().MysqlSettings["innodb_buffer_pool_size"]);
        var given = Good.Settings(("mysqlSettings", """{"innodb-buffer-pool-size": "1G"}"""));
        Assert.Equal("1G", given.MysqlSettings["innodb_buffer_pool_size"]);
        Assert.Empty(Good.Settings(("instanceType", "a1.large")).MysqlSettings);
    }

    [Fact]
    public void Cluster_ports_are_open_between_members_and_to_others_only_as_configured()
    {
        string Open(params (string, string)[] values) => string.Join(
            " ",
            Openings.Of(Good.Settings(values))
                .Select(o => $"{o.Port}/{o.Protocol}{(o.Members ? "+members" : "")}[{string.Join(',', o.From)}]"));

        Assert.Equal(
            "22/tcp[192.0.2.77/32] 9631/tcp+members[192.0.2.77/32] 9638/tcp+members[] 9638/udp+members[] 3306/tcp+members[] "
            + "6446/tcp[] 6447/tcp[] 6450/tcp+members[] 6451/tcp+members[] 9631/tcp[]",
            Open());
        Assert.Equal(
            "22/tcp[192.0.2.0/24] 9631/tcp+members[192.0.2.77/32] 9638/tcp+members[] 9638/udp+members[] 3306/tcp+members[10.0.0.0/8] "
            + "6446/tcp[10.0.0.0/8] 6447/tcp[10.0.0.0/8] 6450/tcp+members[10.0.0.0/8] 6451/tcp+members[10.0.0.0/8] 9631/tcp[10.0.0.0/8]",
            Open(("sshFrom", """["192.0.2.0/24"]"""), ("clientsFrom", """["10.0.0.0/8"]""")));
    }

    [Fact]
    public void More_rules_than_the_default_quota_cause_a_warning()
    {
        static IEnumerable<string> Warnings(int count) => Openings
            .Warnings(Good.Settings(("clientsFrom", $"[{string.Join(',', Enumerable.Range(0, count).Select(n => $"\"10.{n}.0.0/16\""))}]")))
            .Where(warning => warning.Contains("quota", StringComparison.Ordinal));

        Assert.Empty(Warnings(18));
        Assert.Contains("needs 63 inbound rules", Assert.Single(Warnings(19)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10, 4, false, true)]
    [InlineData(11, 2, true, true)]
    [InlineData(13, 3, false, false)] // the operator's own group keeps its place
    [InlineData(13, 4, false, false)]
    [InlineData(14, 3, true, true)]
    public void The_port_for_the_binary_log_takes_no_stack_beyond_a_quota(int clients, int ownGroups, bool hasSecondGroup, bool isOpen)
    {
        static string List(int count, Func<int, string> item) => $"[\"{string.Join("\",\"", Enumerable.Range(0, count).Select(item))}\"]";
        var settings = Good.Settings(
            ("clientsFrom", List(clients, n => $"10.{n}.0.0/16")),
            ("subnetIds", List(3, n => $"subnet-0000000{n}")),
            ("securityGroupIds", List(ownGroups, n => $"sg-0000000{n}")));

        var warnings = Openings.BeyondQuota(settings).ToList();

        Assert.Equal(hasSecondGroup, Openings.HasSecondGroup(settings));
        Assert.Equal(isOpen, hasSecondGroup || Openings.OfFirstGroup(settings).Any(opening => opening.Port == 6451));
        Assert.Equal(isOpen, !warnings.Exists(warning => warning.StartsWith("port 6451 stays closed", StringComparison.Ordinal)));
        Assert.Equal(!hasSecondGroup, warnings.Exists(warning => warning.StartsWith("port 9631 stays closed", StringComparison.Ordinal)));
        Assert.DoesNotContain(warnings, warning => warning.Contains("inbound rules, and", StringComparison.Ordinal));
    }

    [Fact]
    public void Ports_open_to_the_whole_internet_cause_warnings()
    {
        var open = Good.Settings(("sshFrom", "0.0.0.0/0"), ("censusFrom", "auto, 0.0.0.0/0"));
        Assert.Equal(["ssh is", "the census"], Openings.Warnings(open).Select(w => string.Join(' ', w.Split(' ').Take(2))));
        Assert.Empty(Openings.Warnings(Good.Settings()));
    }
}
