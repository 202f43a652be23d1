using System.Collections.Immutable;
using System.Reflection;
using Moq;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;
using MySqlHa.Provisioning;
using Pulumi;
using Pulumi.Testing;
using Pulumi.Utilities;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>The component in a user's Pulumi program.</summary>
[Collection(PulumiCollection.Name)]
public sealed class MySqlClusterTests
{
    [Fact]
    public async Task Two_clusters_in_one_program_share_no_name_and_no_data()
    {
        var run = await ProgramRun.OfAsync(census =>
        {
            _ = new MySqlCluster("shop", new MySqlClusterArgs { AgentArchive = ProgramRun.Archive }, census);
            _ = new MySqlCluster("wiki", new MySqlClusterArgs { AgentArchive = ProgramRun.Archive, Nodes = 1 }, census);
        });
        Assert.DoesNotContain(run.Resources.GroupBy(r => (r.Type, r.Name)), same => same.Count() > 1);
        Assert.All(run.Resources, r => Assert.Matches("^(shop|wiki)(-|$)", r.Name));
        var tagged = run.Resources.Where(r => r.Type == "aws:ebs/volume:Volume" && r.Name!.EndsWith("-data", StringComparison.Ordinal))
            .Select(r => (ImmutableDictionary<string, object>)r.Inputs["tags"]).ToList();
        Assert.Equal(
            [
                "acme/program/dev/shop mysql.shop-node1-data", "acme/program/dev/shop mysql.shop-node2-data",
                "acme/program/dev/shop mysql.shop-node3-data", "acme/program/dev/wiki mysql.wiki-node1-data",
            ],
            tagged.Select(tags => $"{tags["mysqlha:stack"]} {tags["Name"]}").Order(StringComparer.Ordinal));
    }

    /// <summary>Pulumi's automatic suffix would make the name too long for a load balancer.</summary>
    [Fact]
    public async Task A_cluster_with_a_long_name_gets_valid_load_balancer_names()
    {
        var run = await ProgramRun.OfAsync(census => _ = new MySqlCluster(
            "the_orders.of-all-our-customers",
            new MySqlClusterArgs { AgentArchive = ProgramRun.Archive, LoadBalancer = "internal", ClientsFrom = { "10.9.0.0/16" } },
            census));
        var names = run.Resources.Where(r => r.Type is "aws:lb/loadBalancer:LoadBalancer" or "aws:lb/targetGroup:TargetGroup")
            .Select(r => (string)r.Inputs["name"]).ToList();
        Assert.Equal(5, names.Distinct().Count());
        Assert.All(names, name => Assert.Matches("^the-orders-of-al-(nlb|writers|readers|sessions|binlog)-[0-9a-f]{6}$", name));
    }

    /// <summary>AWS refuses a load balancer whose name begins with "internal-".</summary>
    [Fact]
    public async Task A_cluster_named_internal_can_have_a_load_balancer()
    {
        var run = await ProgramRun.OfAsync(census => _ = new MySqlCluster(
            "internal",
            new MySqlClusterArgs { AgentArchive = ProgramRun.Archive, LoadBalancer = "internal", ClientsFrom = { "10.9.0.0/16" } },
            census));
        var name = (string)run.Resources.Single(r => r.Type == "aws:lb/loadBalancer:LoadBalancer").Inputs["name"];
        Assert.Matches("^db-internal-nlb-[0-9a-f]{6}$", name);
    }

    [Fact]
    public async Task Arguments_reach_the_machines_as_the_same_keys_of_a_stack_do()
    {
        var run = await ProgramRun.OfAsync(census => _ = new MySqlCluster(
            "shop",
            new MySqlClusterArgs
            {
                AgentArchive = ProgramRun.Archive,
                MysqlSettings = { ["max_connections"] = "500" },
                Agent = { ["log-level"] = "debug", ["proxy"] = """{"max-connections": 700}""" },
                Tags = { ["node3"] = new NodeTagsArgs { NoFailover = true, Priority = 5 } },
                SshFrom = { "198.51.100.0/24" },
                ProtectData = Output.Create(true),
            },
            census));
        var stage = (string)run.Resources.Single(r => r.Name == "shop-node3-stage").Inputs["stdin"];
        Assert.Contains("max_connections", stage, StringComparison.Ordinal);
        Assert.Contains("log-level: \"debug\"", stage, StringComparison.Ordinal);
        Assert.Contains("""proxy: {"max-connections":700}""", stage, StringComparison.Ordinal);
        Assert.Contains("""tags: {"nofailover":true,"priority":5}""", stage, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_error_names_the_invalid_argument()
    {
        var failure = await Assert.ThrowsAsync<RunException>(() => ProgramRun.OfAsync(census =>
            _ = new MySqlCluster("shop", new MySqlClusterArgs { Nodes = 2, Timing = "slow" }, census)));
        Assert.Contains("nodes '2': use 1, or a whole number from 3 to 9", failure.Message, StringComparison.Ordinal);
        Assert.Contains("timing 'slow': use fast, lan, balanced or wan", failure.Message, StringComparison.Ordinal);
        Assert.Contains(
            "name 'my cluster': AWS resource names begin with it: use 1 to 40 letters",
            (await Assert.ThrowsAsync<RunException>(() => ProgramRun.OfAsync(census =>
                _ = new MySqlCluster("my cluster", new MySqlClusterArgs { AgentArchive = ProgramRun.Archive }, census)))).Message,
            StringComparison.Ordinal);
    }

    /// <summary>For example, with the subnets of a network that the same program creates.</summary>
    [Fact]
    public async Task A_preview_before_its_network_exists_succeeds_and_its_outputs_are_unknown()
    {
        Output<string>? leader = null;
        var run = await ProgramRun.OfAsync(
            census => leader = new MySqlCluster(
                "shop", new MySqlClusterArgs { SubnetIds = OutputUtilities.CreateUnknown(ImmutableArray<string>.Empty) }, census).LeaderIp,
            preview: true);
        Assert.Equal("mysqlha:index:MySqlCluster", Assert.Single(run.Resources, made => made.Name != "shop-name").Type);
        Assert.False(await OutputUtilities.GetIsKnownAsync(leader!));
    }

    [Fact]
    public async Task Two_clusters_in_the_same_subnets_take_different_addresses()
    {
        var run = await ProgramRun.OfAsync(census => Array.ForEach(["orders", "billing"], name => _ = new MySqlCluster(
            name, new MySqlClusterArgs { AgentArchive = ProgramRun.Archive, SubnetIds = FakeTeam.Private.Select(s => s.Id).ToArray() },
                census)));

        Assert.Equal(
            6, run.Resources.Where(r => r.Type == "aws:ec2/instance:Instance").Select(r => r.Inputs["privateIp"]).Distinct().Count());
    }

    [Fact]
    public void Every_placeholder_is_a_valid_value_and_a_name_for_a_security_group_is_not()
    {
        var values = new Dictionary<string, string>(ArgumentReader.Placeholders) { ["subnetIds"] = """["subnet-0000000a"]""" };

        Assert.NotNull(
            SettingsReader.ReadComponent("orders", "dev", Good.Region, values, ["sshPrivateKey", "jumpHostPrivateKey"]).JumpHost);
        var refused = Assert.Throws<PlanException>(() => SettingsReader.ReadComponent("sg-orders", "dev", Good.Region, values, []));
        Assert.Contains("begins with sg-", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_arguments_are_exactly_the_stacks_keys() =>
        Assert.Equal(StackKeys.Names.Order(), InputNames.Of(typeof(MySqlClusterArgs)).Select(input => input.Name).Order());

    /// <summary>
    /// Pulumi's component host throws unless these rules hold. It serves every component of an assembly, including internal ones, and
    /// supports strings, numbers, booleans, and lists, maps and classes of these.
    /// </summary>
    [Fact]
    public void The_component_meets_the_requirements_of_pulumis_host()
    {
        var component = Assert.Single(
            typeof(MySqlCluster).Assembly.GetTypes(), type => typeof(ComponentResource).IsAssignableFrom(type) && !type.IsAbstract);
        var parameters = Assert.Single(component.GetConstructors()).GetParameters();
        Assert.Equal([typeof(string), typeof(MySqlClusterArgs), typeof(ComponentResourceOptions)], parameters.Select(p => p.ParameterType));
        Assert.Equal("args", parameters[1].Name);
        Type[] plain = [typeof(string), typeof(int), typeof(bool), typeof(string[])];
        const BindingFlags Own = BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly;
        Assert.All(component.GetProperties(Own), output =>
        {
            Assert.Contains(output.CustomAttributes, attribute => attribute.AttributeType == typeof(OutputAttribute));
            Assert.Contains(output.PropertyType.GetGenericArguments()[0], plain);
        });
        Type[] generic = [typeof(Input<>), typeof(InputList<>), typeof(InputMap<>)];
        Assert.All(typeof(MySqlClusterArgs).GetProperties(Own), input =>
        {
            Assert.Contains(input.PropertyType.GetGenericTypeDefinition(), generic);
            Assert.Contains(input.PropertyType.GetGenericArguments()[0], plain.Append(typeof(NodeTagsArgs)));
        });
        Assert.Equal(typeof(MySqlClusterArgs).GetProperties(Own).Length, InputNames.Of(typeof(MySqlClusterArgs)).Count());
        Assert.Equal(typeof(NodeTagsArgs).GetProperties(Own).Length, InputNames.Of(typeof(NodeTagsArgs)).Count());
    }
}
