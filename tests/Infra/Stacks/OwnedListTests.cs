using System.Collections.Immutable;
using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>The provider removes what others add to a list among a resource's inputs. So operators need another way for each.</summary>
[Collection(PulumiCollection.Name)]
public sealed class OwnedListTests
{
    /// <summary>The key by which an operator adds to the list; null: nobody has to.</summary>
    private static readonly Dictionary<string, string?> Keys = new()
    {
        ["SecurityGroup.ingress"] = "clientsFrom",
        ["SecurityGroup.egress"] = null,
        ["Instance.vpcSecurityGroupIds"] = "securityGroupIds",
        ["LoadBalancer.subnets"] = "zones",
        ["LoadBalancer.securityGroups"] = "clientsFrom",
        ["Listener.defaultActions"] = null,
        ["TargetGroup.targetHealthStates"] = null,
        ["BucketLifecycleConfiguration.rules"] = "backup",
        ["BucketServerSideEncryptionConfiguration.rules"] = "backup",
        ["MetricAlarm.alarmActions"] = "alarmsTo",
        ["MetricAlarm.okActions"] = "alarmsTo",
    };

    [Fact]
    public async Task The_stack_owns_no_list_to_which_operators_must_add_by_hand()
    {
        var run = await StackRun.OfAsync(new Dictionary<string, string>
        {
            ["loadBalancer"] = "internal",
            ["clientsFrom"] = "10.20.0.0/16",
            ["alarmsTo"] = "arn:aws:sns:eu-central-1:123456789012:own",
        });

        var owned = run.Resources.Where(r => r.Type.StartsWith("aws:", StringComparison.Ordinal)).SelectMany(ListsOf);
        Repository.None(owned.Except(Keys.Keys));
        Repository.None(Keys.Values.OfType<string>().Except(StackKeys.Names));
        Assert.Empty(ListsOf(run.Named("firewall-custom")));
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public async Task The_group_for_own_rules_is_attached_if_a_machine_has_room_for_it(int others, bool fits)
    {
        var values = new Dictionary<string, string>
        {
            ["subnetIds"] = """["subnet-0000000a", "subnet-0000000b", "subnet-0000000c"]""",
            ["securityGroupIds"] = $"[{string.Join(',', Enumerable.Range(1, others).Select(n => $"\"sg-0000000{n}\""))}]",
        };
        var groups = (await StackRun.OfAsync(values)).Named("node1-machine").List<string>("vpcSecurityGroupIds").ToList();

        Assert.Equal(5, groups.Count);
        Assert.Equal(fits, groups.Contains("firewall-custom-id"));
        Assert.Equal(!fits, Openings.BeyondQuota(SettingsReader.Read("dev", Good.Region, values)).Any());
    }

    private static IEnumerable<string> ListsOf(RecordedResource resource) =>
        resource.Inputs.Where(input => input.Value is ImmutableArray<object>).Select(list => $"{resource.Type.Split(':')[^1]}.{list.Key}");
}
