using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Survey;

/// <summary>
/// The provider replaces a network load balancer that loses a subnet, which changes the name that clients use. Removing the subnet directly
/// in AWS keeps the name.
/// </summary>
internal static class Balancers
{
    /// <summary>Warns of a load balancer that this plan would replace, with the command that keeps it.</summary>
    public static async Task CheckAsync(ClusterPlan plan, AwsQueries queries)
    {
        if (!plan.Settings.HasLoadBalancer)
        {
            return;
        }

        var all = await queries.TryAsync("which subnets the load balancer has", () => SubnetsAsync(plan.Settings, queries)) ?? [];
        foreach (var balancer in all.GroupBy(subnet => subnet.Balancer))
        {
            var staying = balancer
                .Where(subnet => plan.Subnets.Any(s => s.Zone == subnet.Zone && (s.Id ?? subnet.Id) == subnet.Id)).ToList();
            var going = balancer.Except(staying).ToList();
            if (going.Count > 0 && staying.Count > 0)
            {
                var (key, names) = plan.Settings.Existing.SubnetIds.Count > 0
                    ? ("subnetIds", going.Select(subnet => subnet.Id))
                    : ("zones", going.Select(subnet => subnet.Zone));
                queries.Warn(
                    $"{key}: without {string.Join(" and ", names.Order(StringComparer.Ordinal))} the load balancer is replaced and gets "
                    + $"another name. To keep it, first run `aws elbv2 set-subnets --region {plan.Settings.Region} --load-balancer-arn "
                    + $"{balancer.Key} --subnets {string.Join(' ', staying.Select(subnet => subnet.Id).Order(StringComparer.Ordinal))}`, "
                    + "then `pulumi up --refresh`");
            }
        }
    }

    /// <summary>The subnets of the stack's load balancer; empty if there is none yet.</summary>
    private static async Task<IReadOnlyList<(string Balancer, string Id, string Zone)>> SubnetsAsync(Settings settings, AwsQueries queries)
    {
        var asked = new Aws.LB.GetLbsArgs { Tags = { [Tags.Stack] = Tags.Owner(settings) } };
        var subnets = new List<(string, string, string)>();
        foreach (var arn in (await Aws.LB.GetLbs.InvokeAsync(asked, queries.Options)).Arns.OrEmpty())
        {
            var balancer = await Aws.LB.GetLoadBalancer.InvokeAsync(new Aws.LB.GetLoadBalancerArgs { Arn = arn }, queries.Options);
            foreach (var id in balancer.Subnets.OrEmpty())
            {
                var subnet = await Aws.Ec2.GetSubnet.InvokeAsync(new Aws.Ec2.GetSubnetArgs { Id = id }, queries.Options);
                subnets.Add((arn, id, subnet.AvailabilityZone));
            }
        }

        return subnets;
    }
}
