using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;

namespace MySqlHa.Infra.Survey;

/// <summary>
/// Pulumi changes a security group before the machines that use it. So rules can leave the first group only in a run after the one that
/// gave each machine the second group.
/// </summary>
internal static class SecondGroup
{
    private static readonly string[] States = ["pending", "running", "stopping", "stopped"];

    /// <summary>Whether the settings need the second group, and an existing machine lacks it.</summary>
    public static async Task<bool> IsMissingAsync(Settings settings, AwsQueries queries)
    {
        if (!Openings.HasSecondGroup(settings))
        {
            return false;
        }

        var all = await queries.MachinesAsync(settings, States);
        var ready = await queries.MachinesAsync(settings, States, ($"tag:{ClusterFirewall.SecondGroupTag}", "yes"));
        var isMissing = all.Except(ready).Any();
        if (isMissing)
        {
            queries.Warn("the machines get a second security group, and until they have it the rules of the first one "
                + "stay as they are: run `pulumi up` once more to apply changes of clientsFrom, sshFrom, censusFrom, ringFrom and "
                + "loadBalancer");
        }

        return isMissing;
    }
}
