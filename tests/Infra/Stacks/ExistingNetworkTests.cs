using MySqlHa.Infra.Plan;
using Pulumi;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>A cluster in a team's existing network, with the team's keys, security groups and names.</summary>
[Collection(PulumiCollection.Name)]
public sealed class ExistingNetworkTests
{
    private const string Subnets = """["subnet-0000000c", "subnet-0000000a", "subnet-0000000b"]""";
    private const string Private = "-----BEGIN OPENSSH PRIVATE KEY-----\ns3cr3t\n-----END OPENSSH PRIVATE KEY-----";

    private static readonly Dictionary<string, string> Team = new()
    {
        ["subnetIds"] = Subnets,
        ["jumpHost"] = "ec2-user@jump.example.com:2222",
        ["jumpHostKey"] = "ssh-ed25519 AAAAC3",
        ["jumpHostPrivateKey"] = Private,
        ["securityGroupIds"] = """["sg-0000000a"]""",
        ["clientsFrom"] = """["10.9.0.0/16", "sg-0000000b"]""",
        ["instanceProfile"] = "backup-reader",
        ["placementGroup"] = "spread",
        ["tenancy"] = "dedicated",
        ["kmsKeyId"] = "alias/databases",
        ["iops"] = "6000",
        ["throughput"] = "500",
        ["resourceTags"] = """{"CostCenter": "42"}""",
        ["namePrefix"] = "acme-",
    };

    [Fact]
    public async Task With_existing_subnets_no_network_resources_or_public_addresses_are_created()
    {
        var run = await StackRun.OfAsync(Team, aws: new FakeAws { Team = new FakeTeam { Taken = ["10.7.0.254", "10.7.0.252"] } });
        string[] network =
        [
            "aws:ec2/vpc:Vpc", "aws:ec2/subnet:Subnet", "aws:ec2/internetGateway:InternetGateway", "aws:ec2/routeTable:RouteTable",
            "aws:ec2/routeTableAssociation:RouteTableAssociation", "aws:ec2/eip:Eip",
        ];
        Assert.DoesNotContain(run.Resources, resource => network.Contains(resource.Type));
        var machines = run.Of("aws:ec2/instance:Instance").OrderBy(machine => machine.Name, StringComparer.Ordinal).ToList();
        Assert.Equal(["subnet-0000000a", "subnet-0000000b", "subnet-0000000c"], machines.Select(machine => machine.Text("subnetId")));
        Assert.Equal(["10.7.0.253", "10.7.1.62", "10.7.2.14"], machines.Select(machine => machine.Text("privateIp")));
        Assert.All(machines, machine => Assert.Equal(false, machine.Inputs["associatePublicIpAddress"]));
        Assert.All(run.Of("aws:ec2/securityGroup:SecurityGroup"), group => Assert.Equal(FakeTeam.Vpc, group.Text("vpcId")));
    }

    [Fact]
    public async Task Machines_and_volumes_use_the_teams_settings()
    {
        var run = await StackRun.OfAsync(Team);
        Assert.All(run.Of("aws:ec2/instance:Instance"), machine =>
        {
            Assert.Equal(["firewall-nodes-id", "sg-0000000a", "firewall-custom-id"], machine.List<string>("vpcSecurityGroupIds"));
            Assert.Equal("backup-reader spread dedicated", $"{machine.Inputs["iamInstanceProfile"]} {machine.Inputs["placementGroup"]} "
                + machine.Inputs["tenancy"]);
            Assert.Equal(FakeTeam.Key, machine.Map("rootBlockDevice")["kmsKeyId"]);
        });
        Assert.All(run.DataVolumes, volume =>
        {
            Assert.Equal((6000.0, 500.0, FakeTeam.Key), (volume.Inputs["iops"], volume.Inputs["throughput"], volume.Inputs["kmsKeyId"]));
            Assert.StartsWith("acme-mysql.production-node", (string)volume.Map("tags")["Name"], StringComparison.Ordinal);
        });
        Assert.All(run.Resources.Where(r => r.Inputs.ContainsKey("tags")), r => Assert.Equal("42", r.Map("tags")["CostCenter"]));
        var rules = run.Named("firewall-nodes").List<System.Collections.Immutable.ImmutableDictionary<string, object>>("ingress");
        Assert.Contains(rules, rule => Equals(rule["fromPort"], 3306.0) && rule.TryGetValue("securityGroups", out var groups)
            && ((System.Collections.Immutable.ImmutableArray<object>)groups).Contains("sg-0000000b"));
    }

    [Fact]
    public async Task Every_command_goes_through_the_jump_host_to_a_private_address()
    {
        var run = await StackRun.OfAsync(Team);
        var connections = run.Resources.Where(r => r.Inputs.ContainsKey("connection")).Select(r => r.Map("connection")).ToList();
        Assert.NotEmpty(connections);
        Assert.All(connections, connection =>
        {
            Assert.StartsWith("10.7.", (string)connection["host"], StringComparison.Ordinal);
            var proxy = (System.Collections.Immutable.ImmutableDictionary<string, object>)connection["proxy"];
            Assert.Equal(
                ("jump.example.com", 2222.0, "ec2-user", "ssh-ed25519 AAAAC3", Private),
                (proxy["host"], proxy["port"], proxy["user"], proxy["hostKey"], proxy["privateKey"]));
        });
        run.Census.Verify(census => census.LeaderAsync(
            Moq.It.Is<IReadOnlyList<MySqlHa.Infra.Census.CensusNode>>(nodes => nodes.All(node => node.Address == node.PrivateIp)),
            Moq.It.IsAny<TimeSpan>()));
    }

    [Fact]
    public async Task An_existing_cluster_keeps_its_addresses_and_its_key()
    {
        var settings = Team.ToDictionary(pair => pair.Key, pair => pair.Value);
        var first = await StackRun.OfAsync(settings);
        var made = first.DataVolumes.Select(volume => new ExistingVolume(
            $"vol-{volume.Name[4]}", (string)volume.Map("tags")["Name"], 100)
        {
            Zone = volume.Text("availabilityZone"),
            Key = FakeTeam.Key,
            Tags = volume.Map("tags").ToDictionary(tag => tag.Key, tag => (string)tag.Value),
        }).ToList();
        var later = await StackRun.OfAsync(settings, volumes: made);
        static IEnumerable<string> Addresses(StackRun run) =>
            run.Of("aws:ec2/instance:Instance").Select(machine => $"{machine.Name} {machine.Text("privateIp")}").Order();
        Assert.Equal(Addresses(first), Addresses(later));

        // The fake account has no machines, so whatever has a node's address is a stranger.
        var taken = new FakeAws { Volumes = made, Team = new FakeTeam { Taken = [made[0].Address!] } };
        var refused = await Assert.ThrowsAsync<RunException>(() => StackRun.OfAsync(settings, aws: taken));
        Assert.Contains($"has its address {made[0].Address}: free the address", refused.Message, StringComparison.Ordinal);

        var second = await StackRun.OfAsync(settings, stack: "second", aws: new FakeAws { Volumes = made });
        Assert.Empty(Addresses(first).Intersect(Addresses(second)));

        _ = settings.Remove("kmsKeyId");
        refused = await Assert.ThrowsAsync<RunException>(() => StackRun.OfAsync(settings, volumes: made));
        Assert.Contains("a volume keeps its key", refused.Message, StringComparison.Ordinal);

        settings["kmsKeyId"] = "alias/databases";
        Assert.Contains(
            "and a volume keeps its key: set kmsKeyId to it; for another key create a second stack",
            await StackRun.RefusedAsync(settings, new FakeAws { Volumes = [.. made.Select(volume => volume with { Key = "arn:other" })] }),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Subnets_are_created_in_a_free_range_of_an_existing_VPC()
    {
        var settings = new Dictionary<string, string> { ["vpcId"] = FakeTeam.Vpc, ["network"] = "10.7.64.0/20" };
        var run = await StackRun.OfAsync(settings);
        Assert.Equal(3, run.Of("aws:ec2/subnet:Subnet").Count());
        Assert.All(run.Of("aws:ec2/subnet:Subnet"), subnet => Assert.Equal(FakeTeam.Vpc, subnet.Text("vpcId")));
        Assert.Empty(run.Of("aws:ec2/vpc:Vpc").Concat(run.Of("aws:ec2/internetGateway:InternetGateway")).Concat(run.Of("aws:ec2/eip:Eip")));

        var closed = new FakeAws { Team = new FakeTeam { Subnets = [FakeTeam.Private[1] with { Way = "" }] } };
        Assert.Contains("has no route to 0.0.0.0/0", await StackRun.RefusedAsync(settings, closed), StringComparison.Ordinal);

        settings["network"] = "10.7.0.0/20";
        var error = await StackRun.RefusedAsync(settings, new FakeAws());
        Assert.Contains(
            "network '10.7.0.0/20': it overlaps with subnet-0000000a (10.7.0.0/24): use a free part of 10.7.0.0/16", error,
            StringComparison.Ordinal);
        settings["network"] = "10.8.0.0/20";
        Assert.Contains(
            $"network '10.8.0.0/20': {FakeTeam.Vpc} has 10.7.0.0/16", await StackRun.RefusedAsync(settings, new FakeAws()),
            StringComparison.Ordinal);
    }

    /// <summary>All problems are reported together, and no resource is registered.</summary>
    [Fact]
    public async Task An_inconsistent_configuration_is_refused_with_all_its_problems()
    {
        var team = new FakeTeam
        {
            Subnets =
            [
                new("subnet-0000000a", "eu-central-1a", "10.7.0.0/24", Way: ""),
                new("subnet-0000000b", "eu-central-1a", "10.7.1.0/24", Way: "igw-1"),
                new("subnet-0000000c", "eu-central-1c", "10.8.2.0/24", Vpc: "vpc-00000002"),
            ],
            GroupVpc = "vpc-00000003",
            KeyState = "PendingDeletion",
        };
        var error = await StackRun.RefusedAsync(
            new Dictionary<string, string>(Team) { ["vpcId"] = FakeTeam.Vpc }, new FakeAws { Team = team });
        Assert.All(
            new[]
            {
                "kmsKeyId 'alias/databases': this key is PendingDeletion",
                "subnetIds 'subnet-0000000c': it is in vpc-00000002, not in vpc-0123456789abcdef0",
                "subnetIds: subnet-0000000a and subnet-0000000b are in eu-central-1a: use one subnet per zone",
                "subnetIds: they are in eu-central-1a and eu-central-1c: use subnets in at least three zones",
                "subnetIds 'subnet-0000000a': its route table rtb-subnet-0000000a has no route to 0.0.0.0/0",
                "subnetIds 'subnet-0000000b': its default route is an internet gateway",
                "securityGroupIds 'sg-0000000a': it belongs to vpc-00000003",
            },
            problem => Assert.Contains(problem, error, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("vpcId", "vpc-00000001", "vpcId 'vpc-00000001': also set subnetIds")]
    [InlineData("subnetIds", """["a"]""", "subnetIds 'a': use a list of ids, like [\"subnet-0123456789abcdef0\"]")]
    [InlineData("publicAddresses", "false", "publicAddresses 'false': machines in a new VPC need public addresses to download MySQL")]
    [InlineData("jumpHost", "jump", "jumpHost 'jump': use user@host or user@host:port")]
    [InlineData("jumpHost", "me@jump", "jumpHost 'me@jump': its key is missing: run `pulumi config set --secret jumpHostPrivateKey")]
    [InlineData("jumpHost", "me@jump", "jumpHost 'me@jump': it cannot be verified: set jumpHostKey")]
    [InlineData("jumpHostKey", "ssh-ed25519 AAAA", "jumpHostKey is given without jumpHost: set both or neither")]
    [InlineData("kmsKeyId", "key", "kmsKeyId 'key': use the id, the ARN or the alias (alias/NAME) of a KMS key")]
    [InlineData(
        "kmsKeyId", "arn:aws:kms:us-east-1:123456789012:alias/x", "the key is in us-east-1: use a key in eu-central-1")]
    [InlineData("iops", "100", "iops '100': use a whole number from 3000 to 80000")]
    [InlineData("iops", "60000", "iops '60000': a volume of 100 GiB has at most 50000: lower iops, or raise dataGb")]
    [InlineData("throughput", "1000", "throughput '1000': 3000 iops carry at most 750 MiB/s: lower throughput, or raise iops")]
    [InlineData("instanceProfile", "arn:aws:iam::1:instance-profile/x", "use the name of an instance profile, not its ARN")]
    [InlineData("tenancy", "host", "tenancy 'host': use default or dedicated")]
    [InlineData("resourceTags", """{"aws:x": "1"}""", "resourceTags.aws:x is not a valid tag name")]
    [InlineData("resourceTags", """{"Name": "1"}""", "resourceTags.Name is set by the cluster itself: remove this tag")]
    [InlineData("resourceTags", """{"a": "<b>"}""", "resourceTags.a '<b>': use up to 256 letters, digits, spaces")]
    [InlineData("namePrefix", "a b", "namePrefix 'a b': use 1 to 64 letters, digits and")]
    public void The_error_for_an_invalid_value_has_the_key_and_the_value(string key, string value, string error)
    {
        var failure = Assert.Throws<PlanException>(() => Good.Settings((key, value)));
        Assert.Contains(error, failure.Message, StringComparison.Ordinal);
    }
}
