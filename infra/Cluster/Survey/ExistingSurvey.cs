using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Survey;

/// <summary>Looks up the existing resources in AWS and checks that they fit together.</summary>
/// <param name="Settings">With the key's ARN, the network's id and the subnets' zones.</param>
/// <param name="Subnets">The configured subnets.</param>
/// <param name="Problems">One sentence each.</param>
internal sealed record ExistingSurvey(Settings Settings, IReadOnlyList<PlannedSubnet> Subnets, IReadOnlyList<string> Problems)
{
    public static async Task<ExistingSurvey> OfAsync(Settings settings, AwsState found, AwsQueries queries)
    {
        var problems = new List<string>();
        var key = await KeyAsync(settings, queries, problems);
        var role = RoleAsync(settings, queries);
        var subnets = await GivenSubnets.OfAsync(settings, found, queries, problems);
        var vpc = settings.Existing.VpcId ?? (subnets.Count > 0 ? subnets[0].VpcId : null);
        var existing = settings.Existing with { KmsKeyId = key, InstanceRole = await role, VpcId = vpc };
        settings = settings with { Existing = existing };
        if (subnets.Count > 0)
        {
            settings = settings with { Zones = [.. subnets.Select(subnet => subnet.Planned.Zone).Distinct()], ZonesGiven = true };
        }
        else if (existing.VpcId is not null)
        {
            await CheckRangeAsync(settings, found, queries, problems);

            // Subnets that exist may have been given route tables of their own.
            problems.AddRange(found.Subnets.Count == 0
                && await GivenSubnets.EgressAsync(settings, null, existing.VpcId, queries) is { } why ? [why] : []);
        }

        await CheckGroupsAsync(settings, queries, problems);
        return new ExistingSurvey(settings, [.. subnets.Select(subnet => subnet.Planned)], problems);
    }

    /// <summary>The IPv4 ranges of a VPC; empty if the look-up fails.</summary>
    public static async Task<IReadOnlyList<Cidr>> RangesOfAsync(string vpc, AwsQueries queries)
    {
        var network = await queries.AskAsync(
            $"the network {vpc}", () => Aws.Ec2.GetVpc.InvokeAsync(new Aws.Ec2.GetVpcArgs { Id = vpc }, queries.Options));
        var blocks = network?.CidrBlockAssociations.OrEmpty().Select(range => range.CidrBlock).Append(network.CidrBlock) ?? [];
        return [.. blocks.Distinct().Select(Cidr.Parse).OfType<Cidr>()];
    }

    /// <summary>Resolves the key to its ARN, which is how AWS reports a volume's key.</summary>
    private static async Task<string?> KeyAsync(Settings settings, AwsQueries queries, List<string> problems)
    {
        if (settings.Existing.KmsKeyId is not { } given)
        {
            return null;
        }

        var key = await queries.AskAsync(
            $"the key {given}", () => Aws.Kms.GetKey.InvokeAsync(new Aws.Kms.GetKeyArgs { KeyId = given }, queries.Options));
        if (key is { Enabled: false })
        {
            problems.Add($"kmsKeyId '{given}': this key is {key.KeyState}: use an enabled key");
        }

        return key?.Arn ?? given;
    }

    /// <summary>Looks up the profile's role, so that the stack's own bucket can grant it access.</summary>
    private static async Task<string?> RoleAsync(Settings settings, AwsQueries queries)
    {
        if (settings is not { Existing.InstanceProfile: { } name, Backup.IsOwn: true }
            || queries.Unknown.Contains(StackKeys.InstanceProfile))
        {
            return null;
        }

        var profile = await queries.AskAsync(
            $"the instance profile {name}",
            () => Aws.Iam.GetInstanceProfile.InvokeAsync(new Aws.Iam.GetInstanceProfileArgs { Name = name }, queries.Options));
        return profile?.RoleArn;
    }

    /// <summary>Checks that the range for new subnets is a free part of the existing VPC.</summary>
    private static async Task CheckRangeAsync(Settings settings, AwsState found, AwsQueries queries, List<string> problems)
    {
        var vpc = settings.Existing.VpcId!;
        var ranges = await RangesOfAsync(vpc, queries);
        if (ranges.Count == 0)
        {
            return;
        }

        if (!ranges.Any(range => range.Contains(settings.Network)))
        {
            problems.Add($"network '{settings.Network}': {vpc} has {string.Join(" and ", ranges)}: use a free part of that");
            return;
        }

        var others = await queries.AskAsync($"the subnets of {vpc}", () => SubnetsOfAsync(vpc, queries)) ?? [];
        var own = found.Subnets.Select(subnet => subnet.Range).ToHashSet();
        problems.AddRange(others.Where(other => !own.Contains(other.Range) && Overlap(settings.Network, other.Range)).Select(other =>
            $"network '{settings.Network}': it overlaps with {other.Id} ({other.Range}): use a free part of "
            + string.Join(" or ", ranges)));
    }

    private static async Task<IReadOnlyList<(string Id, string Range)>> SubnetsOfAsync(string vpc, AwsQueries queries)
    {
        var found = await Aws.Ec2.GetSubnets.InvokeAsync(new Aws.Ec2.GetSubnetsArgs
        {
            Filters = { new Aws.Ec2.Inputs.GetSubnetsFilterArgs { Name = "vpc-id", Values = { vpc } } },
        }, queries.Options);
        return await Task.WhenAll(found.Ids.OrEmpty().Select(async id =>
            (id, (await Aws.Ec2.GetSubnet.InvokeAsync(new Aws.Ec2.GetSubnetArgs { Id = id }, queries.Options)).CidrBlock)));
    }

    private static bool Overlap(Cidr one, string other) => Cidr.Parse(other) is { } range && one.Overlaps(range);

    private static async Task CheckGroupsAsync(Settings settings, AwsQueries queries, List<string> problems)
    {
        foreach (var id in queries.Unknown.Contains(StackKeys.SecurityGroupIds) ? [] : settings.Existing.SecurityGroupIds)
        {
            var group = await queries.AskAsync($"the security group {id}", () =>
                Aws.Ec2.GetSecurityGroup.InvokeAsync(new Aws.Ec2.GetSecurityGroupArgs { Id = id }, queries.Options));
            if (!settings.Existing.HasNetwork)
            {
                problems.Add(
                    $"securityGroupIds '{id}': a group belongs to one network, and a new one is created: also set vpcId or subnetIds");
            }
            else if (group is not null && settings.Existing.VpcId is { } vpc && group.VpcId != vpc)
            {
                problems.Add(
                    $"securityGroupIds '{id}': it belongs to {group.VpcId}, and the machines are in {vpc}: use groups of {vpc}");
            }
        }
    }
}
