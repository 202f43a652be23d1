using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Survey;

/// <summary>The route table of the stack's own VPC, as it is in AWS.</summary>
/// <param name="Destinations">The ranges that the table has routes for.</param>
/// <param name="HasEarlierRoute">
/// Releases up to 0.4.0 created the route to the internet as a part of the table. That route stays there: AWS refuses a second
/// one, and deleting the first would cut the machines off. Null: no table was found.
/// </param>
internal sealed record OwnRoutes(IReadOnlyList<Cidr> Destinations, bool? HasEarlierRoute)
{
    private static readonly OwnRoutes None = new([], HasEarlierRoute: null);

    /// <param name="owners">The possible values of the stack tag, the most exact one first.</param>
    public static async Task<OwnRoutes> OfAsync(Settings settings, AwsState found, IEnumerable<string> owners, AwsQueries queries)
    {
        if (settings.Existing.HasNetwork || found.Subnets.Count == 0)
        {
            return None;
        }

        foreach (var owner in owners)
        {
            var tables = await Aws.Ec2.GetRouteTables.InvokeAsync(new Aws.Ec2.GetRouteTablesArgs
            {
                Filters = { new Aws.Ec2.Inputs.GetRouteTablesFilterArgs { Name = $"tag:{Tags.Stack}", Values = { owner } } },
            }, queries.Options);

            // A killed run may have left a second table.
            var all = await Task.WhenAll(tables.Ids.OrEmpty().Select(id => ReadAsync(id, queries)));
            if (all.Length > 0)
            {
                return new OwnRoutes([.. all.SelectMany(table => table.Destinations)], all.Any(table => table.HasEarlierRoute == true));
            }
        }

        return None;
    }

    /// <summary>One warning for each key with private ranges to which the machines could not answer.</summary>
    public IEnumerable<string> Warnings(Settings settings)
    {
        if (settings.Existing.HasNetwork)
        {
            return [];
        }

        Cidr[] routed = [settings.Network, .. Destinations.Where(range => range != Cidr.Everywhere)];
        (string Key, IReadOnlyList<Cidr> Ranges)[] keys =
        [
            ("clientsFrom", settings.ClientsFrom),
            ("sshFrom", settings.SshFrom),
            ("censusFrom", settings.CensusFrom),
            ("ringFrom", settings.RingFrom),
        ];
        return
            from key in keys
            let cutOff = key.Ranges.Where(range => range.IsPrivate && !routed.Any(range.Overlaps)).ToList()
            where cutOff.Count > 0
            select $"{key.Key} '{string.Join(", ", cutOff)}': the cluster has its own VPC ({settings.Network}), with no route to these "
                + "private addresses: for a new cluster set subnetIds, or else connect the networks as in docs/aws/connect.md, 'Peering'";
    }

    private static async Task<OwnRoutes> ReadAsync(string id, AwsQueries queries)
    {
        var table = await Aws.Ec2.GetRouteTable.InvokeAsync(new Aws.Ec2.GetRouteTableArgs { RouteTableId = id }, queries.Options);
        List<Cidr> destinations = [.. table.Routes.OrEmpty().Select(route => Cidr.Parse(route.CidrBlock)).OfType<Cidr>()];
        var isEarlier = table.Tags?.ContainsKey(ClusterNetwork.RouteTag) != true;
        return new OwnRoutes(destinations, isEarlier && destinations.Contains(Cidr.Everywhere));
    }
}
