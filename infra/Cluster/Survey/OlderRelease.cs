using System.Globalization;
using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Survey;

/// <summary>
/// Finds a stack whose agents are older than <see cref="Release.OldestAgent"/>. Agents may be out of reach or hide their versions, so AWS
/// is asked: every later stack has a rule for port 6451. Where that says nothing, each machine checks before a node is touched.
/// </summary>
internal static class OlderRelease
{
    /// <param name="owners">The possible values of the stack tag.</param>
    public static async Task<IEnumerable<string>> CheckAsync(Settings settings, AwsState found, string[] owners, AwsQueries queries)
    {
        var mayLackRule = Openings.Omitted(settings).Any(opening => opening.Port == Ports.Binlog);
        if (settings.AcceptsInterruption || found.Volumes.Count == 0 || found.HasNoMachine || mayLackRule)
        {
            return [];
        }

        // An update that was interrupted after a change of the stack's name may have left the group with another tag.
        var isOlder = await HasRuleAsync(Ports.Binlog, owners, queries) == false
            && await HasRuleAsync(Ports.Ring, owners, queries) == true;
        return !isOlder
            ? []
            :
            [
                $"acceptInterruption is not set: this stack's agents are older than {Release.OldestAgent}, so the upgrade stops all nodes "
                + "for about a minute, and loses no data: when your applications can wait, run `pulumi config set acceptInterruption true`",
            ];
    }

    /// <summary>Null: AWS does not say.</summary>
    private static async Task<bool?> HasRuleAsync(int port, string[] owners, AwsQueries queries)
    {
        var query = new Aws.Ec2.GetSecurityGroupsArgs
        {
            Filters =
            {
                new Aws.Ec2.Inputs.GetSecurityGroupsFilterArgs { Name = $"tag:{Tags.Stack}", Values = [.. owners] },
                new Aws.Ec2.Inputs.GetSecurityGroupsFilterArgs
                {
                    Name = "ip-permission.from-port",
                    Values = { port.ToString(CultureInfo.InvariantCulture) },
                },
            },
        };
        var groups = await queries.TryAsync(
            "which release this stack has", () => Aws.Ec2.GetSecurityGroups.InvokeAsync(query, queries.Options));
        return groups is null ? null : groups.Ids.OrEmpty().Length > 0;
    }
}
