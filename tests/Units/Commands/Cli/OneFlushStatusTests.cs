using System.Text.Json.Nodes;
using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

[Collection(CommandLineRun.Collection)]
public sealed class OneFlushStatusTests
{
    private const string Line = "one flush: in force on db2; not on db1 (the node has a defect); not on db3 (it is switched off)";

    private static readonly OneFlushState InForce = new(InForce: true, "");

    private static readonly ClusterView Unconfigured = SampleCluster.SeenByLeader with
    {
        Members = [.. SampleCluster.SeenByLeader.Members.Select(m => m with { Standing = MemberStanding.Voter })],
    };

    private static readonly ClusterView Mixed = Unconfigured
        .With(SampleCluster.Id1, m => m with { OneFlush = new OneFlushState(InForce: false, "the node has a defect") })
        .With(SampleCluster.Id2, m => m with { OneFlush = InForce });

    [Fact]
    public void There_is_no_line_if_no_node_has_the_option() => Assert.Null(OneFlushLine.Of(Unconfigured));

    [Fact]
    public void A_silent_node_is_not_shown_as_switched_off()
    {
        var view = Mixed
            .With(SampleCluster.Id1, m => m with { OneFlush = InForce })
            .With(SampleCluster.Id3, m => m with { Mysqld = MysqldState.Unknown });
        Assert.Equal("one flush: in force on db1, db2; not on db3 (no recent report)", OneFlushLine.Of(view));
    }

    [Fact]
    public async Task Status_says_where_it_is_in_force_and_why_not_elsewhere()
    {
        await using var api = await RunningApi.StartAsync(Mixed);

        var text = await CommandLineRun.AgainstAsync(api, "status");
        var json = await CommandLineRun.AgainstAsync(api, "status", "--json");

        Assert.Contains(Line, text.Output, StringComparison.Ordinal);
        AssertStates(json.Output, "members");
    }

    [Fact]
    public void The_sandbox_shows_the_same()
    {
        var nodes = Mixed.Members.Select(m => new SandboxNode(m.Number, m.Address.Host, "/nowhere")).ToList();
        var processes = nodes.ToDictionary(node => node, _ => new NodeProcesses([], [], []));

        Assert.Contains($"\n  {Line}\n", StatusTable.Of(nodes, processes, Mixed), StringComparison.Ordinal);
        AssertStates(StatusDocument.Of(nodes, processes, Mixed, null).ToJson(), "nodes");
    }

    [Fact]
    public void The_metric_is_1_only_where_it_is_in_force()
    {
        var lines = Metrics.Of(Mixed, default, default).Split('\n');
        var samples = lines.Where(line => line.StartsWith("mysqlha_member_one_flush{", StringComparison.Ordinal));
        Assert.Equal(["0", "1", "0"], samples.Select(sample => sample.Split(' ')[^1]));
    }

    private static void AssertStates(string json, string list)
    {
        var nodes = JsonNode.Parse(json)![list]!;
        Assert.Equal("""{"inForce":false,"reason":"the node has a defect"}""", nodes[0]!["oneFlush"]!.ToJsonString());
        Assert.Equal("""{"inForce":true,"reason":""}""", nodes[1]!["oneFlush"]!.ToJsonString());
        Assert.False(nodes[2]!.AsObject().ContainsKey("oneFlush"));
    }
}
