using MySqlHa.Infra.Census;
using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Survey;

/// <summary>
/// Queries AWS before any resource is registered, also in a preview. Rejects an infeasible plan, with one sentence per problem, before
/// anything has changed.
/// </summary>
/// <param name="Image">The machines' image.</param>
/// <param name="Warnings">Problems that do not block the run.</param>
internal sealed record AwsSurvey(ClusterPlan Plan, string Image, IReadOnlyList<string> Warnings)
{
    /// <summary>Whether AWS has scratch volumes of this stack, planned or not.</summary>
    public bool HasScratch { get; init; }

    /// <summary>See <see cref="FreePlan"/>; null: there is nothing to say.</summary>
    public string? Note { get; init; }

    /// <summary>Whether the last run had a <see cref="Monitoring"/>.</summary>
    public bool WasMonitored { get; init; }

    /// <summary>See <see cref="SecondGroup"/>.</summary>
    public bool LacksSecondGroup { get; init; }

    /// <summary>See <see cref="OwnRoutes.HasEarlierRoute"/>.</summary>
    public bool? HasEarlierRoute { get; init; }

    /// <summary>The planned nodes for which neither a data volume nor a machine was found.</summary>
    public IReadOnlyList<PlannedNode> NewNodes { get; init; } = [];

    /// <summary>See <see cref="AwsQueries.Sources"/>.</summary>
    public IReadOnlyList<Resource> Sources { get; init; } = [];

    /// <summary>Whether a component has volumes.</summary>
    public static async Task<bool> ExistsAsync(string name, string? owner, Resource component) =>
        await new AwsQueries(component).VolumesAsync((Tags.Stack, [Tags.Owner(owner, name)])) is [_, ..];

    /// <summary>Throws <see cref="RunException"/> with all problems.</summary>
    public static async Task<AwsSurvey> OfAsync(Settings settings, ICensus census, AwsQueries? queries = null)
    {
        queries ??= new AwsQueries(null);
        var image = queries.AskAsync($"the image of Ubuntu {settings.Ubuntu}", () => ImageAsync(settings, queries));
        var volumes = queries.AskAsync("this stack's data volumes", () => VolumesAsync(settings, queries));
        var subnets = queries.AskAsync("this stack's subnets", () => SubnetsAsync(settings, queries));
        var offered = await queries.TryAsync($"which zones have {settings.InstanceType}", () => ZonesWithAsync(settings, queries));
        var scratch = (await volumes ?? []).Where(volume => volume.IsScratch).ToList();
        var found = new AwsState([.. (await volumes ?? []).Where(volume => !volume.IsScratch)], await subnets ?? []);
        var reboots = found.Volumes.Count == 0 ? Task.FromResult<string?>(null) : PendingReboots.WarningAsync(settings, queries, census);
        var routes = await queries.AskAsync(
            "this stack's routes",
            () => OwnRoutes.OfAsync(settings, found, OwnNames(settings), queries));
        var made = await image;
        settings = ExistingVolumes.WithDefaults(settings, [.. found.Volumes, .. scratch]);
        var existing = await ExistingSurvey.OfAsync(settings, found, queries);
        queries.ThrowFailures();
        settings = existing.Settings with { AutoRanges = await AutoSource.RangesAsync(existing.Settings, queries, census) };
        var lacksGroup = await queries.AskAsync("the machines' security groups", () => SecondGroup.IsMissingAsync(settings, queries));
        queries.ThrowFailures();
        var hasNoMachine = await MissingMachines.AreAllMissingAsync(settings, found, queries);
        found = found with { Given = existing.Subnets, HasNoMachine = hasNoMachine };
        settings = settings with { Zones = ZoneChoice.Of(settings, found, offered) };
        List<string> problems =
        [
            .. existing.Problems,
            .. await OlderRelease.CheckAsync(settings, found, OwnNames(settings), queries),
            .. ExistingVolumes.Check(settings, found),
            .. ExistingVolumes.CheckScratch(settings, scratch),
            .. await MissingMachines.CheckAsync(settings, found, queries),
            .. await MachineTypes.CheckAsync(settings, found, queries),
            .. ZoneChoice.Check(settings, offered),
            .. await Quotas.CheckAsync(settings, found, queries),
        ];
        ClusterPlan? plan = null;
        try
        {
            plan = settings.Zones.Count == 0 ? null : ClusterPlan.Of(settings, found);
            problems.AddRange(plan is null ? [] : ZoneChoice.Check(plan, offered));
        }
        catch (PlanException e)
        {
            problems.AddRange(e.Problems);
        }

        if (problems.Count > 0)
        {
            throw new RunException(new PlanException(problems).Message);
        }

        if (settings.Owner is { } owner && found.Volumes.Count == 0)
        {
            queries.Warn(
                $"owner '{owner}': no data volume in AWS has this name in its tag {Tags.Stack}: unless the cluster is new, correct owner");
        }

        if (ExistingVolumes.MovedStandby(settings, found.Volumes) is { } moved)
        {
            queries.Warn(moved);
        }

        await Balancers.CheckAsync(plan!, queries);
        await LeftProfiles.CheckAsync(settings, found, queries);
        plan = found.Volumes.Count > 1 ? plan!.WithTypes(await MachineTypes.KeptAsync(settings, queries, census)) : plan;
        if (await reboots is { } pending)
        {
            queries.Warn(pending);
        }

        var newNodes = await MissingMachines.NewNodesAsync(plan!, found, queries);
        return new AwsSurvey(plan!, made!, [.. queries.Warnings, .. routes!.Warnings(settings)])
        {
            HasEarlierRoute = routes.HasEarlierRoute,
            NewNodes = newNodes,
            Note = hasNoMachine ? FreePlan.Note(settings) : null,
            HasScratch = scratch.Count > 0,
            WasMonitored = found.Volumes.Any(volume => volume.Tags.ContainsKey(ExistingVolumes.MonitoringTag)),
            LacksSecondGroup = lacksGroup,
            Sources = queries.Sources,
        };
    }

    /// <summary>Canonical's newest image, from its public SSM parameter.</summary>
    private static async Task<string> ImageAsync(Settings settings, AwsQueries queries)
    {
        if (settings.Image is { } given)
        {
            return given;
        }

        var name = $"/aws/service/canonical/ubuntu/server/{settings.Ubuntu}/stable/current/"
            + $"{settings.Architecture.Canonical}/hvm/ebs-gp3/ami-id";
        return (await Aws.Ssm.GetParameter.InvokeAsync(new Aws.Ssm.GetParameterArgs { Name = name }, queries.Options)).InsecureValue;
    }

    /// <summary>The region's zones that offer the instance type, excluding Local Zones, which have longer names.</summary>
    private static async Task<IReadOnlyList<string>> ZonesWithAsync(Settings settings, AwsQueries queries)
    {
        var found = await Aws.Ec2.GetInstanceTypeOfferings.InvokeAsync(new Aws.Ec2.GetInstanceTypeOfferingsArgs
        {
            LocationType = "availability-zone",
            Filters =
            {
                new Aws.Ec2.Inputs.GetInstanceTypeOfferingsFilterArgs { Name = "instance-type", Values = { settings.InstanceType } },
            },
        }, queries.Options);
        return [.. found.Locations.OrEmpty().Where(zone => zone.Length == settings.Region.Length + 1).Order(StringComparer.Ordinal)];
    }

    private static async Task<IReadOnlyList<ExistingVolume>> VolumesAsync(Settings settings, AwsQueries queries)
    {
        var ids = await queries.VolumesAsync((Tags.Stack, OwnNames(settings)));
        var all = await Task.WhenAll(ids.Select(id => VolumeAsync(id, queries)));
        var made = all.Where(volume => volume.IsScratch).ToList();
        foreach (var ofNode in all.Where(volume => volume.Node is not null).GroupBy(volume => volume.Node))
        {
            made.Add(ofNode.Count() == 1 ? ofNode.Single() : await PickVolumeAsync(settings, [.. ofNode], queries));
        }

        return made;
    }

    private static async Task<ExistingVolume> VolumeAsync(string id, AwsQueries queries)
    {
        var found = await Aws.Ebs.GetVolume.InvokeAsync(new Aws.Ebs.GetVolumeArgs
        {
            Filters = { new Aws.Ebs.Inputs.GetVolumeFilterArgs { Name = "volume-id", Values = { id } } },
        }, queries.Options);
        return new ExistingVolume(id, found.Tags?.GetValueOrDefault("Name") ?? "", found.Size)
        {
            Zone = found.AvailabilityZone ?? "",
            Key = found.KmsKeyId ?? "",
            Tags = found.Tags?.ToDictionary() ?? [],
        };
    }

    /// <summary>
    /// Picks one of a node's volumes. The others were left by killed runs, or belong to a first-release stack with the same short name.
    /// </summary>
    private static async Task<ExistingVolume> PickVolumeAsync(
        Settings settings, IReadOnlyList<ExistingVolume> ofNode, AwsQueries queries)
    {
        var own = ofNode.Where(volume => volume.Tags.GetValueOrDefault(Tags.Stack) == Tags.Owner(settings)).ToList();
        var mine = own.Count > 0 ? own : ofNode;
        if (mine.Count == 1)
        {
            return mine[0];
        }

        var attached = await queries.AttachedAsync(mine);
        var inUse = mine.FirstOrDefault(volume => attached.Contains(volume.Id));
        queries.Warn(
            $"there are {mine.Count} volumes {mine[0].Name}: {string.Join(", ", mine.Select(volume => volume.Id))}. "
            + (inUse is null ? "None is in use" : $"{inUse.Id} is in use")
            + "; the others were left by a run that was killed, or kept by a stack of the first release. Check them, and delete those"
            + " without data in AWS: they cost money");
        return inUse ?? mine[0];
    }

    private static async Task<IReadOnlyList<PlannedSubnet>> SubnetsAsync(Settings settings, AwsQueries queries)
    {
        var found = await Aws.Ec2.GetSubnets.InvokeAsync(new Aws.Ec2.GetSubnetsArgs
        {
            Filters = { new Aws.Ec2.Inputs.GetSubnetsFilterArgs { Name = $"tag:{Tags.Stack}", Values = [.. OwnNames(settings)] } },
        }, queries.Options);
        return await Task.WhenAll(found.Ids.OrEmpty().Select(async id =>
        {
            var subnet = await Aws.Ec2.GetSubnet.InvokeAsync(new Aws.Ec2.GetSubnetArgs { Id = id }, queries.Options);
            return new PlannedSubnet(subnet.AvailabilityZone, subnet.CidrBlock);
        }));
    }

    /// <summary>The possible values of the stack tag; the first release wrote the short name.</summary>
    private static string[] OwnNames(Settings settings) =>
        settings.ResourcePrefix.Length > 0 ? [Tags.Owner(settings)] : [Tags.Owner(settings), Tags.Owner(settings).Split('/')[^1]];
}
