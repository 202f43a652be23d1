using System.Collections.Immutable;
using MySqlHa.Infra.Plan;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>A fake account that answers the provider's look-ups. Like AWS, it applies the request's filters to lists.</summary>
internal sealed class FakeAws
{
    /// <summary>The stack tag that a <see cref="StackRun"/> named dev writes.</summary>
    public const string Stack = "shop/mysql-ha-stack/dev";

    public IReadOnlyList<ExistingVolume> Volumes { get; init; } = [];

    /// <summary>Ids of attached volumes.</summary>
    public IReadOnlyList<string> InUse { get; init; } = [];

    public IReadOnlyList<PlannedSubnet> Subnets { get; init; } = [];

    /// <summary>Zones that offer every instance type. One is a local zone, because AWS lists those too.</summary>
    public IReadOnlyList<string> Zones { get; init; } =
        ["eu-central-1c", "eu-central-1a", "eu-central-1b", "eu-central-1-ham-1a", "eu-central-1d", "eu-central-1e"];

    /// <summary>Subnets of this stack's load balancer; empty if there is no load balancer.</summary>
    public IReadOnlyList<string> Balancer { get; init; } = [];

    /// <summary>The number of Elastic IP addresses of this stack and of others.</summary>
    public (int Own, int Others) Addresses { get; init; }

    /// <summary>Quota values by quota code.</summary>
    public IReadOnlyDictionary<string, double> Quotas { get; init; } =
        new Dictionary<string, double> { ["L-0263D0A3"] = 50, ["L-1216C47A"] = 640 };

    /// <summary>The team's existing resources in the account.</summary>
    public FakeTeam Team { get; init; } = new();

    /// <summary>Errors to throw instead of answering, by function token.</summary>
    public IReadOnlyDictionary<string, string> Refuses { get; init; } = ImmutableDictionary<string, string>.Empty;

    public object Answer(string token, ImmutableDictionary<string, object> args)
    {
        if (Refuses.TryGetValue(token, out var why))
        {
            throw new InvalidOperationException(
                $"invocation of {token} returned an error: invoking {token}: 1 error occurred:\n\t* {why}\n\n");
        }

        return token switch
        {
            "aws:ssm/getParameter:getParameter" => new Dictionary<string, object> { ["insecureValue"] = "ami-0123456789abcdef0" },
            "aws:ebs/getEbsVolumes:getEbsVolumes" => Ids(Volumes.Where(volume => Passes(volume, Filters(args))).Select(v => v.Id)),
            "aws:ebs/getVolume:getVolume" => Described(Volumes.Single(volume => Passes(volume, Filters(args)))),
            _ when Team.Answer(token, args) is { } answer => answer,
            "aws:ec2/getSubnets:getSubnets" => Ids(Subnets.Select(subnet => subnet.Zone)),
            "aws:ec2/getSubnet:getSubnet" => Described(Subnets.Single(subnet => subnet.Zone == (string)args["id"])),
            "aws:ec2/getSecurityGroups:getSecurityGroups" => Ids(["sg-nodes"]),
            "aws:ec2/getInstances:getInstances" => Ids([]), // none is stopped
            "aws:ec2/getInstanceTypeOfferings:getInstanceTypeOfferings" => Offered(args),
            "aws:ec2/getInstanceType:getInstanceType" => new Dictionary<string, object> { ["defaultVcpus"] = 2.0 },
            "aws:ec2/getEips:getEips" => List(
                "allocationIds", Enumerable.Repeat("eipalloc-1", Addresses.Own + (args.ContainsKey("tags") ? 0 : Addresses.Others))),
            "aws:lb/getLbs:getLbs" => List("arns", Balancer.Take(1).Select(_ => "arn:nlb")),
            "aws:lb/getLoadBalancer:getLoadBalancer" => List("subnets", Balancer),
            "aws:servicequotas/getServiceQuota:getServiceQuota" =>
                new Dictionary<string, object> { ["value"] = Quotas[(string)args["quotaCode"]] },
            _ => throw new NotSupportedException(token),
        };
    }

    /// <summary>The data volumes that the stack creates for a plan, starting with node1's.</summary>
    public static ExistingVolume[] VolumesOf(ClusterPlan plan) =>
    [
        .. plan.Nodes.Select((node, index) => new ExistingVolume(
            $"vol-{index + 1}", ExistingVolumes.NameOf(plan, node.Name), plan.Settings.DataGb)
        {
            Zone = node.Zone,
            Tags = new Dictionary<string, string>(ExistingVolumes.TagsOf(plan, node))
            {
                ["mysqlha:group"] = plan.ServiceGroup, ["mysqlha:stack"] = Stack,
            },
        }),
    ];

    /// <summary>An account with the subnets and the attached volumes of a plan.</summary>
    public static FakeAws With(ClusterPlan plan) =>
        new() { Volumes = VolumesOf(plan), InUse = [.. VolumesOf(plan).Select(volume => volume.Id)], Subnets = plan.Subnets };

    internal static Dictionary<string, string[]> Filters(ImmutableDictionary<string, object> args) =>
        ((ImmutableArray<object>)args["filters"]).Cast<ImmutableDictionary<string, object>>().ToDictionary(
            filter => (string)filter["name"], filter => ((ImmutableArray<object>)filter["values"]).Cast<string>().ToArray());

    private bool Passes(ExistingVolume volume, Dictionary<string, string[]> filters) => filters.All(filter => filter.Key switch
    {
        "volume-id" => filter.Value.Contains(volume.Id),
        "status" => filter.Value.Contains(InUse.Contains(volume.Id) ? "in-use" : "available"),
        "tag:mysqlha:stack" => filter.Value.Contains(volume.Tags.GetValueOrDefault("mysqlha:stack", "dev")),
        "tag:mysqlha:address" or "tag:mysqlha:network" => filter.Value.Contains(volume.Tags.GetValueOrDefault(filter.Key[4..])),
        _ => throw new NotSupportedException(filter.Key),
    });

    private Dictionary<string, object> Offered(ImmutableDictionary<string, object> args)
    {
        Assert.Equal("availability-zone", args["locationType"]);
        _ = Assert.Single(Filters(args)["instance-type"]);
        return List("locations", Zones);
    }

    internal static Dictionary<string, object> Ids(IEnumerable<string> ids) => List("ids", ids);

    // A provider omits an empty list instead of returning it.
    private static Dictionary<string, object> List(string name, IEnumerable<string> items) =>
        items.Cast<object>().ToImmutableArray() is { Length: > 0 } some ? new() { [name] = some } : [];

    private static Dictionary<string, object> Described(ExistingVolume volume) => new()
    {
        ["availabilityZone"] = volume.Zone,
        ["size"] = (double)volume.Gb,
        ["kmsKeyId"] = volume.Key,
        ["tags"] = volume.Tags.ToImmutableDictionary(tag => tag.Key, object (tag) => tag.Value).SetItem("Name", volume.Name),
    };

    private static Dictionary<string, object> Described(PlannedSubnet subnet) =>
        new() { ["availabilityZone"] = subnet.Zone, ["cidrBlock"] = subnet.Range };
}
