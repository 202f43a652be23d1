namespace MySqlHa.Infra.Plan;

/// <summary>Zones that have the instance type. Not every zone of a region has every type, and some regions have only two zones.</summary>
internal static class ZoneChoice
{
    private const int Enough = 3;

    /// <summary>The configured zones; by default the zones already in use, then the first that offer the type.</summary>
    /// <param name="offered">Zones that have the type; null: the look-up failed.</param>
    public static IReadOnlyList<string> Of(Settings settings, AwsState found, IReadOnlyList<string>? offered)
    {
        if (settings.ZonesGiven)
        {
            return settings.Zones;
        }

        var data = found.Volumes.Select(volume => volume.Zone).Where(zone => zone.Length > 0).Distinct().ToList();
        var others = found.Subnets.Select(subnet => subnet.Zone).Order(StringComparer.Ordinal)
            .Concat((offered ?? settings.Zones).Order(StringComparer.Ordinal)).Distinct().Except(data);
        return [.. data.Concat(others.Take(Math.Max(0, Enough - data.Count))).Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns one sentence per problem.</summary>
    public static IEnumerable<string> Check(Settings settings, IReadOnlyList<string>? offered)
    {
        var (type, region) = (settings.InstanceType, settings.Region);
        if (offered is { Count: 0 })
        {
            yield return $"instanceType '{type}': {region} has no such type: use a type that it offers, like "
                + settings.Architecture.DefaultInstanceType;
        }
        else if (!settings.ZonesGiven && settings.Zones.Count < Math.Min(Enough, settings.Nodes))
        {
            yield return $"aws:region '{region}': it has {type} only in {string.Join(" and ", settings.Zones)}, and without a third "
                + "zone the loss of one can cost the majority: use another region or instanceType, or set nodes to 1";
        }
    }

    /// <summary>Checks the zones of the planned nodes. A zone without nodes need not offer the type.</summary>
    public static IEnumerable<string> Check(ClusterPlan plan, IReadOnlyList<string>? offered)
    {
        var type = plan.Settings.InstanceType;
        return plan.Nodes.Where(node => offered is { Count: > 0 } && !offered.Contains(node.Zone)).GroupBy(node => node.Zone).Select(zone =>
            $"instanceType '{type}': {zone.Key} lacks it, and {string.Join(" and ", zone.Select(node => node.Name))} would be there; "
            + $"{string.Join(", ", offered!)} have it: use another type or other zones");
    }
}
