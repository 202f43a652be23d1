using System.Collections.Immutable;
using MySqlHa.Configuration;
using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Infra.Stacks;
using MySqlHa.Tests.Support;
using Pulumi;
using Pulumi.Utilities;
using Xunit;

namespace MySqlHa.Tests.Contracts.StackAndAgent;

/// <summary><c>nodes: 1</c>: one machine with a standalone agent, which can later grow to three nodes.</summary>
[Collection(PulumiCollection.Name)]
public sealed class OneNodeTests : IDisposable
{
    private static readonly Dictionary<string, string> One = new() { ["nodes"] = "1" };
    private readonly DirectoryInfo _etc = Directory.CreateTempSubdirectory("mha-one-node-");

    public void Dispose() => _etc.Delete(recursive: true);

    [Fact]
    public async Task A_single_machine_leads_and_the_outputs_point_to_it()
    {
        var run = await StackRun.OfAsync(One, leader: "node1");
        _ = Assert.Single(run.Of("aws:ec2/instance:Instance"));
        Assert.Contains("VOTERS='1'\nNAMES='node1'\n", run.Named("node1-members").Text("stdin"), StringComparison.Ordinal);
        Assert.Equal("198.51.100.1", await OutputUtilities.GetValueAsync(run.Outputs["leaderIp"]));
        var ips = (ImmutableArray<object>)(await OutputUtilities.GetValueAsync(run.Outputs["nodeIps"]))!;
        Assert.Equal(["198.51.100.1"], ips.Cast<string>());
    }

    [Fact]
    public void The_topology_is_standalone_for_one_node_and_leader_for_three()
    {
        AgentOptions Read(ClusterPlan plan) =>
            AgentOptionsFile.Read(Release.Of(plan, plan.Nodes[0], "v").AgentYaml, "agent.yaml", AgentContractTests.NoFlags);

        var alone = Read(Good.Plan(("nodes", "1")));
        Assert.Equal((Topology.Standalone, 0), (alone.Topology, alone.Peers.Length));
        var three = Read(Good.Plan());
        Assert.Equal((Topology.Leader, 2, 3), (three.Topology, three.Peers.Length, three.Voters));
    }

    [Fact]
    public void A_one_node_plan_has_a_warning_and_needs_only_one_zone()
    {
        var plan = Good.Plan(("nodes", "1"), ("zones", """["eu-central-1b"]"""));
        Assert.Equal((1, 1, 0), (plan.Voters, plan.Quorum, plan.AcksPerCommit));
        Assert.Contains("no failover is possible", plan.Warning, StringComparison.Ordinal);
        Assert.Null(Good.Plan().Warning);
        var wrong = Assert.Throws<PlanException>(() => Good.Plan(("nodes", "1"), ("zones", "[]")));
        Assert.Equal(["zones []: list at least one zone"], wrong.Problems);
    }

    [Fact]
    public async Task Growing_to_three_keeps_the_first_nodes_machine_disk_and_mysqld()
    {
        var (one, three) = (await StackRun.OfAsync(One, leader: "node1"), await StackRun.OfAsync(leader: "node1"));
        foreach (var name in new[] { "node1-machine", "node1-data", "node1-attachment", "node1-prepare" })
        {
            Assert.Equal(
                one.Named(name).Texts().Where(t => t.Path != "stdin").OrderBy(t => t.Path),
                three.Named(name).Texts().Where(t => t.Path != "stdin").OrderBy(t => t.Path));
        }

        var (alone, first) = (Good.Plan(("nodes", "1")), Good.Plan());
        Assert.Equal(Release.Of(alone, alone.Nodes[0], "v").MysqldId, Release.Of(first, first.Nodes[0], "v").MysqldId);
        Assert.NotEqual(Release.Of(alone, alone.Nodes[0], "v").Id, Release.Of(first, first.Nodes[0], "v").Id);
    }

    [Fact]
    public async Task Shrinking_from_three_nodes_to_one_is_refused_in_the_preview()
    {
        ExistingVolume[] made =
        [
            new("vol-3", "mysql.production-node3-data", 100), new("vol-1", "mysql.production-node1-data", 100),
            new("vol-2", "mysql.production-node2-data", 100),
        ];
        Assert.Contains(
            "nodes '1': this stack has mysql.production-node2-data (vol-2) and mysql.production-node3-data (vol-3), and a cluster "
            + "does not shrink to one node: use a whole number from 3 to 9, or create another stack with 1",
            await StackRun.RefusedAsync(One, new FakeAws { Volumes = made }),
            StringComparison.Ordinal);
        _ = await StackRun.OfAsync(One, leader: "node1", volumes: made[1..2]);
    }

    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [InlineData("topology: standalone\n", "agent v is not on the machine")]
    [InlineData(
        "peers:\n", "nodes is 1, but this node belongs to a cluster, which cannot shrink to one node: set nodes to 3 or more; noth")]
    [InlineData(null, "agent v is not on the machine")]
    public async Task A_cluster_member_refuses_a_standalone_configuration(string? installed, string expected)
    {
        var plan = Good.Plan(("nodes", "1"));
        if (installed is not null)
        {
            File.WriteAllText(Path.Combine(_etc.FullName, "agent.yaml"), installed);
            File.WriteAllText(Path.Combine(_etc.FullName, "release"), "0123456789ab");
        }

        var step = Steps.Stage(plan, plan.Nodes[0], Release.Of(plan, plan.Nodes[0], "v"))
            .Replace("/etc/mysqlha", _etc.FullName, StringComparison.Ordinal)
            .Replace("/opt/mysqlha", Path.Combine(_etc.FullName, "opt"), StringComparison.Ordinal);
        var (code, output) = await LocalShell.RunAsync("-s", step);
        Assert.Equal(1, code);
        Assert.StartsWith($"node1 (10.20.0.11): {expected}", output, StringComparison.Ordinal);
    }
}
