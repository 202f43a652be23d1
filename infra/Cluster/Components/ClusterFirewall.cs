using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Components;

/// <summary>
/// The security groups of the nodes and the load balancer. They have exactly the rules of the settings: the next up removes others. The
/// operator's own rules have a group of their own.
/// </summary>
internal sealed class ClusterFirewall : ComponentResource
{
    /// <summary>Marks the machines that have the second group.</summary>
    internal const string SecondGroupTag = "mysqlha:second-group";

    private readonly ClusterPlan _plan;
    private readonly ClusterNetwork _network;

    /// <param name="keepsRules">The inbound rules of the nodes' first group stay as they are.</param>
    internal ClusterFirewall(string name, ClusterPlan plan, ClusterNetwork network, bool keepsRules, ComponentResourceOptions? options)
        : base("mysqlha:infra:ClusterFirewall", plan.Resource(name), options)
    {
        (_plan, _network) = (plan, network);
        if (plan.Settings.HasLoadBalancer)
        {
            LoadBalancerGroupId = Group(
                $"{name}-load-balancer",
                $"Load balancer of {plan.ServiceGroup}",
                Ingress(Openings.OfLoadBalancer(plan.Settings)),
                [.. Openings.Of(plan.Settings).Where(opening => opening.Balancer).Select(ToNodes)]);
        }

        var first = Ingress(Openings.OfFirstGroup(plan.Settings));
        GroupId = Group($"{name}-nodes", $"Nodes of {plan.ServiceGroup}", first, [ToAnywhere()], keepsRules);
        if (Openings.HasSecondGroup(plan.Settings))
        {
            var second = Ingress(Openings.OfSecondGroup(plan.Settings));
            SecondGroupId = Group($"{name}-sessions", $"Session proxies of {plan.ServiceGroup}", second, []);
        }

        // Without lists of rules, not even empty ones, the provider leaves a group's rules alone.
        CustomGroupId = new Aws.Ec2.SecurityGroup(plan.Resource($"{name}-custom"), new Aws.Ec2.SecurityGroupArgs
        {
            Description = $"Nodes of {plan.ServiceGroup}: add your own rules here",
            VpcId = network.VpcId,
            Tags = Tags.Of(plan, $"{name}-custom"),
        }, new CustomResourceOptions { Parent = this }).Id;
        RegisterOutputs();
    }

    /// <summary>The nodes' security group.</summary>
    public Output<string> GroupId { get; }

    /// <summary>The nodes' group for the operator's own rules.</summary>
    public Output<string> CustomGroupId { get; }

    /// <summary>Null without a load balancer.</summary>
    public Output<string>? LoadBalancerGroupId { get; }

    /// <summary>See <see cref="Openings.HasSecondGroup"/>; null: the first group has all rules.</summary>
    internal Output<string>? SecondGroupId { get; }

    private Output<string> Group(
        string name,
        string description,
        IEnumerable<Aws.Ec2.Inputs.SecurityGroupIngressArgs> ingress,
        IEnumerable<Aws.Ec2.Inputs.SecurityGroupEgressArgs> egress,
        bool keepsRules = false) =>
        new Aws.Ec2.SecurityGroup(_plan.Resource(name), new Aws.Ec2.SecurityGroupArgs
        {
            Description = description,
            VpcId = _network.VpcId,
            Ingress = ingress.ToArray(),
            Egress = egress.ToArray(),
            Tags = Tags.Of(_plan, name),
        }, new CustomResourceOptions { Parent = this, IgnoreChanges = keepsRules ? ["ingress"] : [] }).Id;

    private IEnumerable<Aws.Ec2.Inputs.SecurityGroupIngressArgs> Ingress(IEnumerable<Opening> openings)
    {
        foreach (var opening in openings)
        {
            if (opening.Members)
            {
                var members = Rule(opening, $"{opening.Description} between the nodes");
                members.Self = true;
                yield return members;
            }

            if (opening.Balancer)
            {
                // This also covers clients: whichever address a node sees, the balancer's group grants the access.
                var balancer = Rule(opening, $"{opening.Description} through the load balancer");
                balancer.SecurityGroups = new[] { LoadBalancerGroupId! };
                yield return balancer;
            }

            if (opening.From.Count > 0)
            {
                var others = Rule(opening, opening.Description);
                others.CidrBlocks = opening.From.Select(range => range.ToString()).ToArray();
                yield return others;
            }

            if (opening.Groups.Count > 0)
            {
                var groups = Rule(opening, $"{opening.Description} of other security groups");
                groups.SecurityGroups = opening.Groups.ToArray();
                yield return groups;
            }
        }
    }

    private static Aws.Ec2.Inputs.SecurityGroupIngressArgs Rule(Opening opening, string description) => new()
    {
        Description = description,
        Protocol = opening.Protocol,
        FromPort = opening.Port,
        ToPort = opening.Port,
    };

    /// <summary>Egress to the nodes' address ranges: two groups that refer to each other could not be created.</summary>
    private Aws.Ec2.Inputs.SecurityGroupEgressArgs ToNodes(Opening opening) => new()
    {
        Description = $"{opening.Description} of the nodes",
        Protocol = opening.Protocol,
        FromPort = opening.Port,
        ToPort = opening.Port,
        CidrBlocks = _plan.Networks.ToArray(),
    };

    private static Aws.Ec2.Inputs.SecurityGroupEgressArgs ToAnywhere() => new()
    {
        Description = "out to anywhere",
        Protocol = "-1",
        FromPort = 0,
        ToPort = 0,
        CidrBlocks = { Cidr.Everywhere.ToString() },
    };
}
