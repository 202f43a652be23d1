using System.Collections.Immutable;
using Pulumi.Utilities;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

[Collection(PulumiCollection.Name)]
public sealed class LoadBalancerTests
{
    private const string Group = "aws:ec2/securityGroup:SecurityGroup";
    private const string Host = "load-balancer-nlb-7f3a.elb.example";
    private const string Targets = "aws:lb/targetGroup:TargetGroup";

    [Fact]
    public async Task By_default_there_is_no_load_balancer_and_the_endpoints_are_empty()
    {
        var run = await StackRun.OfAsync();
        Assert.DoesNotContain(run.Resources, r => r.Type.StartsWith("aws:lb/", StringComparison.Ordinal));
        Assert.Equal(["firewall-custom", "firewall-nodes"], run.Of(Group).Select(group => group.Name).Order(StringComparer.Ordinal));
        Assert.Equal(["", "", "", ""], await EndpointsAsync(run));
    }

    [Theory]
    [InlineData("internal", true)]
    [InlineData("internet-facing", false)]
    public async Task One_address_in_all_zones_routes_writers_to_the_leader_and_readers_to_followers(string scheme, bool isInternal)
    {
        var run = await OfAsync(scheme);
        var balancer = Assert.Single(run.Of("aws:lb/loadBalancer:LoadBalancer"));
        Assert.Equal(("network", isInternal, true),
            (balancer.Text("loadBalancerType"), balancer.Inputs["internal"], balancer.Inputs["enableCrossZoneLoadBalancing"]));
        Assert.Equal(run.Of("aws:ec2/subnet:Subnet").Select(s => $"{s.Name}-id").Order(), balancer.List<string>("subnets").Order());
        Assert.Equal(["firewall-load-balancer-id"], balancer.List<string>("securityGroups"));
        Assert.Equal([$"{Host}:6446", $"{Host}:6447", $"{Host}:6450", $"{Host}:6451"], await EndpointsAsync(run));

        Assert.Equal(
            [
                "load-balancer-nlb-arn TCP 6446 forward load-balancer-writers-arn",
                "load-balancer-nlb-arn TCP 6447 forward load-balancer-readers-arn",
                "load-balancer-nlb-arn TCP 6450 forward load-balancer-sessions-arn",
                "load-balancer-nlb-arn TCP 6451 forward load-balancer-binlog-arn",
            ],
            run.Of("aws:lb/listener:Listener").OrderBy(l => l.Inputs["port"]).Select(l =>
            {
                var action = Assert.Single(l.List<ImmutableDictionary<string, object>>("defaultActions"));
                return $"{l.Text("loadBalancerArn")} {l.Text("protocol")} {l.Inputs["port"]} {action["type"]} {action["targetGroupArn"]}";
            }));
    }

    [Fact]
    public async Task Health_checks_use_the_agents_http_api_and_an_unhealthy_node_loses_its_connections()
    {
        var run = await OfAsync("internal");
        foreach (var (name, port) in new[] { ("writers", 6446.0), ("readers", 6447.0), ("binlog", 6451.0) })
        {
            var group = run.Of(Targets).Single(g => g.Name == $"load-balancer-{name}");
            Assert.Equal(("TCP", port, "instance", "true"),
                (group.Text("protocol"), group.Inputs["port"], group.Text("targetType"), group.Text("preserveClientIp")));
            var check = group.Map("healthCheck");
            Assert.Equal(("HTTP", "9631", "/readiness", "200"), (check["protocol"], check["port"], check["path"], check["matcher"]));
            // The values are within AWS's limits, and a check times out before the next one starts.
            Assert.InRange((double)check["interval"], 5, 10);
            Assert.InRange((double)check["timeout"], 2, (double)check["interval"]);
            Assert.InRange((double)check["healthyThreshold"], 2, 10);
            Assert.InRange((double)check["unhealthyThreshold"], 2, 10);
            var state = Assert.Single(group.List<ImmutableDictionary<string, object>>("targetHealthStates"));
            Assert.Equal(true, state["enableUnhealthyConnectionTermination"]);
            Assert.Equal((true, 0.0), (group.Inputs["connectionTermination"], group.Inputs["deregistrationDelay"]));
        }
    }

    [Fact]
    public async Task The_port_for_sessions_has_its_own_check_and_an_unhealthy_node_keeps_its_connections()
    {
        var group = (await OfAsync("internal")).Of(Targets).Single(g => g.Name == "load-balancer-sessions");
        var check = group.Map("healthCheck");
        Assert.Equal(("HTTP", "9631", "/sessions", "200-499"), (check["protocol"], check["port"], check["path"], check["matcher"]));
        var state = Assert.Single(group.List<ImmutableDictionary<string, object>>("targetHealthStates"));
        Assert.Equal((false, 360_000.0), (state["enableUnhealthyConnectionTermination"], state["unhealthyDrainingInterval"]));
    }

    [Theory]
    [InlineData("3", 3)]
    [InlineData("5", 5)]
    public async Task Every_node_is_in_every_group(string nodes, int count)
    {
        var run = await OfAsync("internal", ("nodes", nodes));
        var attached = run.Of("aws:lb/targetGroupAttachment:TargetGroupAttachment")
            .Select(a => $"{a.Text("targetGroupArn")} {a.Text("targetId")} {a.Inputs["port"]}");
        (string, int)[] groups = [("readers", 6447), ("writers", 6446), ("sessions", 6450), ("binlog", 6451)];
        var wanted = Enumerable.Range(1, count).SelectMany(n => groups
            .Select(group => $"load-balancer-{group.Item1}-arn node{n}-machine-id {group.Item2}"));
        Assert.Equal(wanted.Order(StringComparer.Ordinal), attached.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Clients_reach_the_balancer_and_it_reaches_only_the_proxy_and_agent_ports()
    {
        var run = await OfAsync("internal", ("sshFrom", """["192.0.2.0/24"]"""), ("censusFrom", """["192.0.2.0/24"]"""));
        var balancer = run.Of(Group).Single(g => g.Name == "firewall-load-balancer");
        Assert.Equal(
            [
                "tcp 6446-6446 from 10.9.0.0/16", "tcp 6447-6447 from 10.9.0.0/16", "tcp 6450-6450 from 10.9.0.0/16",
                "tcp 6451-6451 from 10.9.0.0/16",
            ],
            StackTests.RulesOf(balancer, "ingress"));
        Assert.Equal(
            [
                "tcp 6446-6446 to 10.20.0.0/16", "tcp 6447-6447 to 10.20.0.0/16", "tcp 6450-6450 to 10.20.0.0/16",
                "tcp 6451-6451 to 10.20.0.0/16", "tcp 9631-9631 to 10.20.0.0/16",
            ],
            StackTests.RulesOf(balancer, "egress"));
        Assert.Equal(
            [
                "tcp 22-22 from 192.0.2.0/24", "tcp 3306-3306 from 10.9.0.0/16", "tcp 3306-3306 from the nodes",
                "tcp 6446-6446 from 10.9.0.0/16", "tcp 6446-6446 from firewall-load-balancer-id",
                "tcp 6447-6447 from 10.9.0.0/16", "tcp 6447-6447 from firewall-load-balancer-id",
                "tcp 6450-6450 from 10.9.0.0/16", "tcp 6450-6450 from firewall-load-balancer-id", "tcp 6450-6450 from the nodes",
                "tcp 6451-6451 from 10.9.0.0/16", "tcp 6451-6451 from firewall-load-balancer-id", "tcp 6451-6451 from the nodes",
                "tcp 9631-9631 from 10.9.0.0/16", "tcp 9631-9631 from 192.0.2.0/24", "tcp 9631-9631 from firewall-load-balancer-id",
                "tcp 9631-9631 from the nodes", "tcp 9638-9638 from the nodes", "udp 9638-9638 from the nodes",
            ],
            StackTests.RulesOf(run.Of(Group).Single(g => g.Name == "firewall-nodes"), "ingress"));
    }

    [Fact]
    public async Task The_endpoint_is_unknown_in_a_preview()
    {
        var run = await StackRun.OfAsync(Settings("internal"), preview: true);
        _ = Assert.Single(run.Of("aws:lb/loadBalancer:LoadBalancer"));
        Assert.False(await OutputUtilities.GetIsKnownAsync(run.Outputs["writerEndpoint"]));
    }

    [Theory]
    [InlineData("true")]
    [InlineData("false")]
    public async Task Every_port_can_keep_the_address_of_the_client(string preserves)
    {
        var run = await OfAsync("internal", ("preserveClientIp", preserves));
        var ports = run.Of(Targets).Select(group => $"{group.Inputs["port"]} {group.Text("preserveClientIp")}");
        Assert.Equal(((int[])[6446, 6447, 6450, 6451]).Select(port => $"{port} {preserves}"), ports.Order(StringComparer.Ordinal));
    }

    /// <summary>The provider replaces a load balancer that loses a subnet, although AWS can remove the subnet in place.</summary>
    [Fact]
    public async Task Removing_a_zone_would_rename_the_balancer_and_the_preview_says_how_to_avoid_that()
    {
        var plan = Good.Plan();
        var settings = Good.Settings(
            ("loadBalancer", "internal"), ("clientsFrom", """["10.20.0.0/16"]"""),
            ("zones", """["eu-central-1a","eu-central-1b","eu-central-1d"]"""));
        async Task<IReadOnlyList<string>> WarningsAsync(params string[] balancer) => (await StackRun.SurveyAsync(settings, new FakeAws
        {
            Volumes = [.. FakeAws.VolumesOf(plan).Take(2)], Subnets = plan.Subnets, Balancer = balancer,
        })).Warnings;

        Assert.Equal(
            "zones: without eu-central-1c the load balancer is replaced and gets another name. To keep it, first run `aws elbv2 "
            + "set-subnets --region eu-central-1 --load-balancer-arn arn:nlb --subnets eu-central-1a eu-central-1b`, "
            + "then `pulumi up --refresh`",
            Assert.Single(await WarningsAsync("eu-central-1a", "eu-central-1b", "eu-central-1c")));
        Assert.Empty(await WarningsAsync("eu-central-1a", "eu-central-1b"));
        Assert.Empty(await WarningsAsync());
    }

    private static Task<StackRun> OfAsync(string scheme, params (string Key, string Value)[] more) =>
        StackRun.OfAsync(Settings(scheme, more));

    private static Dictionary<string, string> Settings(string scheme, params (string Key, string Value)[] more) =>
        more.Append(("loadBalancer", scheme)).Append(("clientsFrom", """["10.9.0.0/16"]""")).ToDictionary(s => s.Item1, s => s.Item2);

    private static async Task<List<string>> EndpointsAsync(StackRun run) =>
    [
        $"{await OutputUtilities.GetValueAsync(run.Outputs["writerEndpoint"])}",
        $"{await OutputUtilities.GetValueAsync(run.Outputs["readerEndpoint"])}",
        $"{await OutputUtilities.GetValueAsync(run.Outputs["sessionEndpoint"])}",
        $"{await OutputUtilities.GetValueAsync(run.Outputs["binlogEndpoint"])}",
    ];
}
