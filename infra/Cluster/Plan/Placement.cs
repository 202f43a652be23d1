using System.Globalization;

namespace MySqlHa.Infra.Plan;

/// <summary>
/// Assigns each node a zone and an address. Existing volumes and subnets cannot move, so the order and number of zones affect only new
/// ones. A new node goes to the zone with the fewest nodes.
/// </summary>
internal static class Placement
{
    // AWS reserves the first four addresses of a subnet; the other addresses below the first node's are left for other uses.
    private const int FirstHost = 11;

    /// <summary>The subnet of each zone, in the zones' order.</summary>
    public static IReadOnlyList<PlannedSubnet> Subnets(Settings settings, AwsState found)
    {
        if (found.Given.Count > 0)
        {
            return [.. found.Given.OrderBy(subnet => subnet.Zone, StringComparer.Ordinal)];
        }

        var count = 1 << (ClusterPlan.SubnetBits - settings.Network.Bits);
        List<string> ranges =
            [.. Enumerable.Range(0, count).Select(number => settings.Network.Subnet(ClusterPlan.SubnetBits, number).ToString())];
        // Also excludes the ranges of zones being removed: their subnets are deleted last.
        var free = ranges.Except(found.Subnets.Select(subnet => subnet.Range)).ToList();
        var subnets = new List<PlannedSubnet>();
        foreach (var (index, zone) in settings.Zones.Index())
        {
            var range = found.Subnets.FirstOrDefault(subnet => subnet.Zone == zone && ranges.Contains(subnet.Range))?.Range
                ?? (free.Contains(ranges[index]) ? ranges[index] : free.FirstOrDefault())
                ?? throw new PlanException(
                [
                    $"network '{settings.Network}': all its {count} subnets are taken, and {zone} needs one: run pulumi up without {zone} "
                    + "in zones first, to free the subnets of removed zones",
                ]);
            _ = free.Remove(range);
            subnets.Add(new PlannedSubnet(zone, range));
        }

        return subnets;
    }

    public static IReadOnlyList<PlannedNode> Nodes(Settings settings, AwsState found, IReadOnlyList<PlannedSubnet> subnets, int voters)
    {
        List<string> names = [.. Enumerable.Range(1, settings.Nodes).Select(NameOf)];
        var places = new Dictionary<string, (string Zone, string Address)>();
        var taken = found.Volumes.Select(volume => volume.Address).OfType<string>().ToHashSet();

        string NextIn(PlannedSubnet subnet)
        {
            if (subnet.Id is not null)
            {
                return subnet.Free.FirstOrDefault(taken.Add)
                    ?? throw new PlanException([$"subnetIds '{subnet.Id}': it has no free address for another node: release one"]);
            }

            var range = Cidr.Parse(subnet.Range)!.Value;
            return Enumerable.Range(FirstHost, 200).Select(range.Host).First(taken.Add);
        }

        foreach (var name in names)
        {
            if (found.VolumeOf(name) is { } volume && subnets.FirstOrDefault(subnet => subnet.Zone == volume.Zone) is { } home)
            {
                var stays = volume.Address is { } address && Cidr.Parse($"{address}/32") is { } host
                    && Cidr.Parse(home.Range)!.Value.Contains(host);
                places[name] = (home.Zone, stays ? volume.Address! : NextIn(home));
            }
        }

        foreach (var name in names.Where(name => !places.ContainsKey(name)))
        {
            var emptiest = subnets.MinBy(subnet => places.Values.Count(place => place.Zone == subnet.Zone))!;
            places[name] = (emptiest.Zone, NextIn(emptiest));
        }

        return [.. names.Select((name, index) => new PlannedNode(name, places[name].Zone, places[name].Address, index < voters))];
    }

    private static string NameOf(int number) => $"node{number.ToString(CultureInfo.InvariantCulture)}";
}
