using MySqlHa.Infra.Plan;

namespace MySqlHa.Infra.Survey;

/// <summary>Warns of instance profiles that the settings no longer name. The AWS provider can exchange a profile, not detach one.</summary>
internal static class LeftProfiles
{
    public static async Task CheckAsync(Settings settings, AwsState found, AwsQueries queries)
    {
        var hasProfile =
            settings is not { Existing.InstanceProfile: null, Monitoring: null, Standby: null, Backup: null or { IsOwn: false } };
        if (found.Volumes.Count == 0 || hasProfile)
        {
            return;
        }

        var left = await queries.TryAsync(
            "the machines' profiles",
            () => queries.MachinesAsync(settings, ["running", "stopped"], ("iam-instance-profile.arn", "arn:*")));
        if (left.OrEmpty() is [_, ..] ids)
        {
            queries.Warn($"an instance profile stays attached to {string.Join(", ", ids)}, with its rights: after this run, detach it "
                + "with `aws ec2 disassociate-iam-instance-profile`, or name it in instanceProfile");
        }
    }
}
