using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Components;

/// <summary>One subnet per zone, in a new VPC with an internet gateway or in an existing VPC.</summary>
internal sealed class ClusterNetwork : ComponentResource
{
    /// <summary>Marks a route table whose route to the internet is a resource of its own.</summary>
    internal const string RouteTag = "mysqlha:separate-route";

    private readonly Dictionary<string, Output<string>> _subnets = [];

    public ClusterNetwork(string name, ClusterPlan plan, ComponentResourceOptions? options = null)
        : this(name, plan, hasEarlierRoute: false, options)
    {
    }

    /// <param name="hasEarlierRoute">See <see cref="Survey.OwnRoutes.HasEarlierRoute"/>.</param>
    internal ClusterNetwork(string name, ClusterPlan plan, bool hasEarlierRoute, ComponentResourceOptions? options)
        : base("mysqlha:infra:ClusterNetwork", plan.Resource(name), options)
    {
        if (plan.Settings.Existing.SubnetIds.Count > 0)
        {
            _subnets = plan.Subnets.ToDictionary(subnet => subnet.Zone, subnet => Output.Create(subnet.Id!));
            VpcId = Output.Create(plan.Settings.Existing.VpcId!);
        }
        else if (plan.Settings.Existing.VpcId is { } given)
        {
            // Subnets without an association use the VPC's main route table.
            VpcId = Output.Create(given);
            MakeSubnets(name, plan, routes: null);
        }
        else
        {
            (VpcId, RouteTableId) = CreateVpc(name, plan, hasEarlierRoute);
            MakeSubnets(name, plan, RouteTableId);
        }

        RegisterOutputs();
    }

    public Output<string> VpcId { get; }

    /// <summary>Null in an existing VPC.</summary>
    public Output<string>? RouteTableId { get; }

    public Output<string> SubnetIn(string zone) => _subnets[zone];

    /// <summary>Creates a VPC with an internet gateway.</summary>
    private (Output<string> Vpc, Output<string> Routes) CreateVpc(string name, ClusterPlan plan, bool hasEarlierRoute)
    {
        var child = new CustomResourceOptions { Parent = this };
        var vpc = new Aws.Ec2.Vpc(plan.Resource($"{name}-vpc"), new Aws.Ec2.VpcArgs
        {
            CidrBlock = plan.Settings.Network.ToString(),
            EnableDnsSupport = true,
            EnableDnsHostnames = true,
            Tags = Tags.Of(plan, name),
        }, child);
        var gateway = new Aws.Ec2.InternetGateway(
            plan.Resource($"{name}-gateway"), new Aws.Ec2.InternetGatewayArgs { VpcId = vpc.Id, Tags = Tags.Of(plan, name) }, child);
        var tags = Tags.Of(plan, name);
        if (!hasEarlierRoute)
        {
            tags[RouteTag] = "yes";
        }

        // With a list of routes, the provider would delete all others, such as those to the applications.
        var routes = new Aws.Ec2.RouteTable(
            plan.Resource($"{name}-routes"), new Aws.Ec2.RouteTableArgs { VpcId = vpc.Id, Tags = tags }, child);
        if (!hasEarlierRoute)
        {
            _ = new Aws.Ec2.Route(plan.Resource($"{name}-internet"), new Aws.Ec2.RouteArgs
            {
                RouteTableId = routes.Id,
                DestinationCidrBlock = Cidr.Everywhere.ToString(),
                GatewayId = gateway.Id,
            }, new CustomResourceOptions
            {
                Parent = this,
                // The route ends with its table. Whatever a later survey finds, Pulumi must not delete it before.
                RetainOnDelete = true,
            });
        }

        return (vpc.Id, routes.Id);
    }

    private void MakeSubnets(string name, ClusterPlan plan, Output<string>? routes)
    {
        var child = new CustomResourceOptions { Parent = this };
        foreach (var planned in plan.Subnets)
        {
            var subnet = new Aws.Ec2.Subnet(plan.Resource($"{name}-{planned.Zone}"), new Aws.Ec2.SubnetArgs
            {
                VpcId = VpcId,
                AvailabilityZone = planned.Zone,
                CidrBlock = planned.Range,
                MapPublicIpOnLaunch = plan.Settings.PublicAddresses,
                Tags = Tags.Of(plan, $"{name}-{planned.Zone}"),
            }, child);
            _subnets[planned.Zone] = subnet.Id;
            if (routes is not null)
            {
                _ = new Aws.Ec2.RouteTableAssociation(
                    plan.Resource($"{name}-{planned.Zone}-routes"),
                    new Aws.Ec2.RouteTableAssociationArgs { SubnetId = subnet.Id, RouteTableId = routes },
                    child);
            }
        }
    }
}
