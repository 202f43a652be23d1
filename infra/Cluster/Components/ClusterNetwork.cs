using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Components;

/// <summary>One subnet per zone, in a new VPC with an internet gateway or in an existing VPC.</summary>
public sealed class ClusterNetwork : ComponentResource
{
    private readonly Dictionary<string, Output<string>> _subnets = [];

    public ClusterNetwork(string name, ClusterPlan plan, ComponentResourceOptions? options = null)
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
            (VpcId, var routes) = CreateVpc(name, plan);
            MakeSubnets(name, plan, routes);
        }

        RegisterOutputs();
    }

    public Output<string> VpcId { get; }

    public Output<string> SubnetIn(string zone) => _subnets[zone];

    /// <summary>Creates a VPC with an internet gateway.</summary>
    private (Output<string> Vpc, Output<string> Routes) CreateVpc(string name, ClusterPlan plan)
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
        var routes = new Aws.Ec2.RouteTable(plan.Resource($"{name}-routes"), new Aws.Ec2.RouteTableArgs
        {
            VpcId = vpc.Id,
            Routes = { new Aws.Ec2.Inputs.RouteTableRouteArgs { CidrBlock = Cidr.Everywhere.ToString(), GatewayId = gateway.Id } },
            Tags = Tags.Of(plan, name),
        }, child);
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
