using System.Collections.Concurrent;
using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Survey;

/// <summary>A subnet that exists, and the network that it belongs to.</summary>
internal sealed record GivenSubnet(PlannedSubnet Planned, string VpcId);

/// <summary>Checks existing subnets: one per zone, with free addresses and a route to the package archives.</summary>
internal static class GivenSubnets
{
    // This many addresses are tried before a subnet counts as full.
    private const int Tries = 64;

    /// <summary>The cluster for which this process has reserved an address. That cluster's volumes may not exist yet.</summary>
    private static readonly ConcurrentDictionary<(string Stack, string Subnet, string Address), string> Planned = new();

    public static async Task<IReadOnlyList<GivenSubnet>> OfAsync(
        Settings settings, AwsState found, AwsQueries queries, List<string> problems)
    {
        var ids = settings.Existing.SubnetIds;
        if (ids.Count == 0)
        {
            return [];
        }

        var wanted = settings.Nodes - found.Volumes.Count(volume => volume.Address is not null);
        var all = await Task.WhenAll(
            ids.Select(id => queries.AskAsync($"the subnet {id}", () => LookUpAsync(settings, id, wanted, queries))));
        List<GivenSubnet> subnets = [.. all.OfType<GivenSubnet>()];
        if (subnets.Count < ids.Count)
        {
            return subnets; // failed look-ups are reported separately
        }

        Check(settings, subnets, problems);
        var egressProblems =
            await Task.WhenAll(subnets.Select(subnet => EgressAsync(settings, subnet.Planned.Id, subnet.VpcId, queries)));
        problems.AddRange(egressProblems.OfType<string>());
        return subnets;
    }

    /// <summary>Returns the network interface that has an address; null: none.</summary>
    public static async Task<string?> HolderAsync(string subnet, string address, AwsQueries queries) =>
        (await Aws.Ec2.GetNetworkInterfaces.InvokeAsync(new Aws.Ec2.GetNetworkInterfacesArgs
        {
            Filters =
            {
                new Aws.Ec2.Inputs.GetNetworkInterfacesFilterArgs { Name = "subnet-id", Values = { subnet } },
                new Aws.Ec2.Inputs.GetNetworkInterfacesFilterArgs { Name = "addresses.private-ip-address", Values = { address } },
            },
        }, queries.Options)).Ids.OrEmpty().FirstOrDefault();

    /// <summary>
    /// Returns what is wrong with the routes. The same program may still be creating them, so an update waits for five minutes.
    /// </summary>
    /// <param name="subnet">Null: new subnets, which get the network's main route table.</param>
    public static async Task<string?> EgressAsync(Settings settings, string? subnet, string vpc, AwsQueries queries)
    {
        var retries = queries.Sources.Count > 0 ? 60 : 0;
        for (var left = retries; await CheckEgressAsync(settings, subnet, vpc, queries) is { } problem; left--)
        {
            if (left == 0)
            {
                return problem;
            }

            if (Pulumi.Deployment.Instance.IsDryRun)
            {
                queries.Warn(problem);
                break;
            }

            await Task.Delay(TimeSpan.FromSeconds(5));
        }

        return null;
    }

    private static async Task<GivenSubnet> LookUpAsync(Settings settings, string id, int wanted, AwsQueries queries)
    {
        var subnet = await Aws.Ec2.GetSubnet.InvokeAsync(new Aws.Ec2.GetSubnetArgs { Id = id }, queries.Options);
        var planned = new PlannedSubnet(subnet.AvailabilityZone, subnet.CidrBlock)
        {
            Id = id,
            Free = wanted > 0 ? await FindFreeAsync(settings, id, subnet, wanted, queries) : [],
        };
        return new GivenSubnet(planned, subnet.VpcId);
    }

    /// <summary>
    /// Searches downwards from the last address, to avoid manually assigned addresses. A node keeps its address in a tag of its volume.
    /// </summary>
    private static async Task<IReadOnlyList<string>> FindFreeAsync(
        Settings settings, string id, Aws.Ec2.GetSubnetResult subnet, int wanted, AwsQueries queries)
    {
        var (free, range, owner) = (new List<string>(), Cidr.Parse(subnet.CidrBlock)!.Value, Tags.Owner(settings));
        // The last address of a subnet, and its first four, are AWS' own.
        var (last, first) = ((1 << (32 - range.Bits)) - 2, 4);
        for (var number = last; number >= first && number > last - Tries && free.Count < wanted; number--)
        {
            var address = range.Host(number);
            if (await HolderAsync(id, address, queries) is null
                && await queries.VolumesAsync((ExistingVolumes.AddressTag, [address]), (ExistingVolumes.NetworkTag, [subnet.VpcId])) is []
                && Planned.GetOrAdd((Tags.Owner(null, ""), id, address), owner) == owner)
            {
                free.Add(address);
            }
        }

        return free;
    }

    private static void Check(Settings settings, List<GivenSubnet> subnets, List<string> problems)
    {
        var vpc = settings.Existing.VpcId ?? subnets[0].VpcId;
        problems.AddRange(subnets.Where(subnet => subnet.VpcId != vpc).Select(subnet =>
            $"subnetIds '{subnet.Planned.Id}': it is in {subnet.VpcId}, not in {vpc}: use subnets of one VPC"));
        var zones = subnets.GroupBy(subnet => subnet.Planned.Zone).OrderBy(zone => zone.Key, StringComparer.Ordinal).ToList();
        problems.AddRange(zones.Where(zone => zone.Count() > 1).Select(zone =>
            $"subnetIds: {string.Join(" and ", zone.Select(subnet => subnet.Planned.Id))} are in {zone.Key}: use one subnet per zone"));
        if (zones.Count < Math.Min(3, settings.Nodes))
        {
            var names = string.Join(" and ", zones.Select(zone => zone.Key));
            problems.Add($"subnetIds: they are in {names}: use subnets in at least three zones, so that a majority "
                + "survives the loss of one");
        }
    }

    /// <summary>Returns why the machines would have no internet access; null if they have, or if the look-up fails.</summary>
    private static async Task<string?> CheckEgressAsync(Settings settings, string? subnet, string vpc, AwsQueries queries)
    {
        var (key, id) = subnet is null ? ("vpcId", vpc) : ("subnetIds", subnet);
        var table = await queries.TryAsync($"the routes of {id}", () => RoutesAsync(subnet, vpc, queries));
        if (table is null)
        {
            return null;
        }

        var egress = table.Routes.OrEmpty().FirstOrDefault(route => route.CidrBlock == Cidr.Everywhere.ToString());
        var isPublic = egress?.GatewayId?.StartsWith("igw-", StringComparison.Ordinal) == true;
        if (egress is null && settings.Image is not null)
        {
            queries.Warn($"{id} has no route to 0.0.0.0/0: MySQL's packages must be in {settings.Image}, or in a reachable archive");
            return null;
        }

        return egress is null
            ? $"{key} '{id}': its route table {table.RouteTableId} has no route to 0.0.0.0/0, and the machines fetch MySQL's packages: "
                + "use a subnet with a NAT gateway, or an image that contains the packages"
            : isPublic == settings.PublicAddresses ? null
            : isPublic
                ? $"{key} '{id}': its default route is an internet gateway, which serves only machines with public addresses: "
                    + "use a subnet with a NAT gateway, or set publicAddresses to true"
                : $"publicAddresses 'true': {id} has no route to an internet gateway, so the machines would be unreachable: "
                    + "set publicAddresses to false, or use a public subnet";
    }

    /// <summary>A subnet without a route table of its own has the network's main one.</summary>
    private static async Task<Aws.Ec2.GetRouteTableResult> RoutesAsync(string? subnet, string vpc, AwsQueries queries)
    {
        async Task<string?> FindAsync(params (string Name, string Value)[] filters)
        {
            var args = new Aws.Ec2.GetRouteTablesArgs();
            args.Filters.AddRange(filters.Select(filter =>
                new Aws.Ec2.Inputs.GetRouteTablesFilterArgs { Name = filter.Name, Values = { filter.Value } }));
            return (await Aws.Ec2.GetRouteTables.InvokeAsync(args, queries.Options)).Ids.OrEmpty().FirstOrDefault();
        }

        var id = (subnet is null ? null : await FindAsync(("association.subnet-id", subnet)))
            ?? await FindAsync(("association.main", "true"), ("vpc-id", vpc));
        return await Aws.Ec2.GetRouteTable.InvokeAsync(new Aws.Ec2.GetRouteTableArgs { RouteTableId = id }, queries.Options);
    }
}
