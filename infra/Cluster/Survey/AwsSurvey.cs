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

    /// <summary>Whether the last run had a <see cref="Watch"/>.</summary>
    public bool WasWatched { get; init; }

    /// <summary>See <see cref="SecondGroup"/>.</summary>
    public bool LacksSecondGroup { get; init; }

    /// <summary>See <see cref="OwnRoutes.HasEarlierRoute"/>.</summary>
    public bool? HasEarlierRoute { get; init; }

    /// <summary>The planned nodes for which neither a data volume nor a machine was found.</summary>
    public IReadOnlyList<PlannedNode> NewNodes { get; init; } = [];

    /// <summary>See <see cref="Questions.Sources"/>.</summary>
    public IReadOnlyList<Resource> Sources { get; init; } = [];

    /// <summary>Whether a component has volumes.</summary>
    public static async Task<bool> ExistsAsync(string name, string? owner, Resource component) =>
        await new Questions(component).VolumesAsync((Tags.Stack, [Tags.Owner(owner, name)])) is [_, ..];

    /// <summary>Throws <see cref="RunException"/> with all problems.</summary>
    public static async Task<AwsSurvey> OfAsync(Settings settings, ICensus census, Questions? questions = null)
    {
        questions ??= new Questions(null);
        var image = questions.AskAsync($"the image of Ubuntu {settings.Ubuntu}", () => ImageAsync(settings, questions));
        var volumes = questions.AskAsync("this stack's data volumes", () => VolumesAsync(settings, questions));
        var subnets = questions.AskAsync("this stack's subnets", () => SubnetsAsync(settings, questions));
        var offered = await questions.TryAsync($"which zones have {settings.InstanceType}", () => ZonesWithAsync(settings, questions));
        var scratch = (await volumes ?? []).Where(volume => volume.IsScratch).ToList();
        var found = new Found([.. (await volumes ?? []).Where(volume => !volume.IsScratch)], await subnets ?? []);
        var reboots = found.Volumes.Count == 0 ? Task.FromResult<string?>(null) : PendingReboots.WarningAsync(settings, questions, census);
        var routes = await questions.AskAsync(
            "this stack's routes",
            () => OwnRoutes.OfAsync(settings, found, OwnNames(settings), questions));
        var made = await image;
        settings = MadeVolumes.WithDefaults(settings, [.. found.Volumes, .. scratch]);
        var existing = await ExistingSurvey.OfAsync(settings, found, questions);
        questions.ThrowFailures();
        settings = existing.Settings with { AutoRanges = await AutoSource.RangesAsync(existing.Settings, questions, census) };
        var lacksGroup = await questions.AskAsync("the machines' security groups", () => SecondGroup.IsMissingAsync(settings, questions));
        questions.ThrowFailures();
        var hasNoMachine = await MissingMachines.AreAllMissingAsync(settings, found, questions);
        found = found with { Given = existing.Subnets, HasNoMachine = hasNoMachine };
        settings = settings with { Zones = ZoneChoice.Of(settings, found, offered) };
        List<string> problems =
        [
            .. existing.Problems,
            .. await OlderRelease.CheckAsync(settings, found, OwnNames(settings), questions),
            .. MadeVolumes.Check(settings, found),
            .. MadeVolumes.CheckScratch(settings, scratch),
            .. await MissingMachines.CheckAsync(settings, found, questions),
            .. await MachineTypes.CheckAsync(settings, found, questions),
            .. ZoneChoice.Check(settings, offered),
            .. await Quotas.CheckAsync(settings, found, questions),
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
            questions.Warn(
                $"owner '{owner}': no data volume in AWS has this name in its tag {Tags.Stack}: unless the cluster is new, correct owner");
        }

        if (MadeVolumes.MovedStandby(settings, found.Volumes) is { } moved)
        {
            questions.Warn(moved);
        }

        await Balancers.CheckAsync(plan!, questions);
        await LeftProfiles.CheckAsync(settings, found, questions);
        plan = found.Volumes.Count > 1 ? plan!.WithTypes(await MachineTypes.KeptAsync(settings, questions, census)) : plan;
        if (await reboots is { } pending)
        {
            questions.Warn(pending);
        }

        var newNodes = await MissingMachines.NewNodesAsync(plan!, found, questions);
        return new AwsSurvey(plan!, made!, [.. questions.Warnings, .. routes!.Warnings(settings)])
        {
            HasEarlierRoute = routes.HasEarlierRoute,
            NewNodes = newNodes,
            Note = hasNoMachine ? FreePlan.Note(settings) : null,
            HasScratch = scratch.Count > 0,
            WasWatched = found.Volumes.Any(volume => volume.Tags.ContainsKey(MadeVolumes.WatchTag)),
            LacksSecondGroup = lacksGroup,
            Sources = questions.Sources,
        };
    }

    /// <summary>Canonical's newest image, from its public SSM parameter.</summary>
    private static async Task<string> ImageAsync(Settings settings, Questions questions)
    {
        if (settings.Image is { } given)
        {
            return given;
        }

        var name = $"/aws/service/canonical/ubuntu/server/{settings.Ubuntu}/stable/current/"
            + $"{settings.Architecture.Canonical}/hvm/ebs-gp3/ami-id";
        return (await Aws.Ssm.GetParameter.InvokeAsync(new Aws.Ssm.GetParameterArgs { Name = name }, questions.Options)).InsecureValue;
    }

    /// <summary>The region's zones that offer the instance type, excluding Local Zones, which have longer names.</summary>
    private static async Task<IReadOnlyList<string>> ZonesWithAsync(Settings settings, Questions questions)
    {
        var found = await Aws.Ec2.GetInstanceTypeOfferings.InvokeAsync(new Aws.Ec2.GetInstanceTypeOfferingsArgs
        {
            LocationType = "availability-zone",
            Filters =
            {
                new Aws.Ec2.Inputs.GetInstanceTypeOfferingsFilterArgs { Name = "instance-type", Values = { settings.InstanceType } },
            },
        }, questions.Options);
        return [.. found.Locations.OrEmpty().Where(zone => zone.Length == settings.Region.Length + 1).Order(StringComparer.Ordinal)];
    }

    private static async Task<IReadOnlyList<MadeVolume>> VolumesAsync(Settings settings, Questions questions)
    {
        var ids = await questions.VolumesAsync((Tags.Stack, OwnNames(settings)));
        var all = await Task.WhenAll(ids.Select(id => VolumeAsync(id, questions)));
        var made = all.Where(volume => volume.IsScratch).ToList();
        foreach (var ofNode in all.Where(volume => volume.Node is not null).GroupBy(volume => volume.Node))
        {
            made.Add(ofNode.Count() == 1 ? ofNode.Single() : await PickVolumeAsync(settings, [.. ofNode], questions));
        }

        return made;
    }

    private static async Task<MadeVolume> VolumeAsync(string id, Questions questions)
    {
        var found = await Aws.Ebs.GetVolume.InvokeAsync(new Aws.Ebs.GetVolumeArgs
        {
            Filters = { new Aws.Ebs.Inputs.GetVolumeFilterArgs { Name = "volume-id", Values = { id } } },
        }, questions.Options);
        return new MadeVolume(id, found.Tags?.GetValueOrDefault("Name") ?? "", found.Size)
        {
            Zone = found.AvailabilityZone ?? "",
            Key = found.KmsKeyId ?? "",
            Tags = found.Tags?.ToDictionary() ?? [],
        };
    }

    /// <summary>
    /// Picks one of a node's volumes. The others were left by killed runs, or belong to a first-release stack with the same short name.
    /// </summary>
    private static async Task<MadeVolume> PickVolumeAsync(
        Settings settings, IReadOnlyList<MadeVolume> ofNode, Questions questions)
    {
        var own = ofNode.Where(volume => volume.Tags.GetValueOrDefault(Tags.Stack) == Tags.Owner(settings)).ToList();
        var mine = own.Count > 0 ? own : ofNode;
        if (mine.Count == 1)
        {
            return mine[0];
        }

        var attached = await questions.AttachedAsync(mine);
        var inUse = mine.FirstOrDefault(volume => attached.Contains(volume.Id));
        questions.Warn(
            $"there are {mine.Count} volumes {mine[0].Name}: {string.Join(", ", mine.Select(volume => volume.Id))}. "
            + (inUse is null ? "None is in use" : $"{inUse.Id} is in use")
            + "; the others were left by a run that was killed, or kept by a stack of the first release. Check them, and delete those"
            + " without data in AWS: they cost money");
        return inUse ?? mine[0];
    }

    private static async Task<IReadOnlyList<PlannedSubnet>> SubnetsAsync(Settings settings, Questions questions)
    {
        var found = await Aws.Ec2.GetSubnets.InvokeAsync(new Aws.Ec2.GetSubnetsArgs
        {
            Filters = { new Aws.Ec2.Inputs.GetSubnetsFilterArgs { Name = $"tag:{Tags.Stack}", Values = [.. OwnNames(settings)] } },
        }, questions.Options);
        return await Task.WhenAll(found.Ids.OrEmpty().Select(async id =>
        {
            var subnet = await Aws.Ec2.GetSubnet.InvokeAsync(new Aws.Ec2.GetSubnetArgs { Id = id }, questions.Options);
            return new PlannedSubnet(subnet.AvailabilityZone, subnet.CidrBlock);
        }));
    }

    /// <summary>The possible values of the stack tag; the first release wrote the short name.</summary>
    private static string[] OwnNames(Settings settings) =>
        settings.ResourcePrefix.Length > 0 ? [Tags.Owner(settings)] : [Tags.Owner(settings), Tags.Owner(settings).Split('/')[^1]];
}
