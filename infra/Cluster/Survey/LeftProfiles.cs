using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Survey;

/// <summary>Warns of instance profiles that the settings no longer name. The AWS provider can exchange a profile, not detach one.</summary>
internal static class LeftProfiles
{
    public static async Task CheckAsync(Settings settings, Found found, Questions questions)
    {
        if (found.Volumes.Count == 0 || settings is not { Existing.InstanceProfile: null, Watch: null, Backup: null or { IsOwn: false } })
        {
            return;
        }

        var asked = new Aws.Ec2.GetInstancesArgs
        {
            InstanceStateNames = ["running", "stopped"],
            Filters =
            {
                new Aws.Ec2.Inputs.GetInstancesFilterArgs { Name = $"tag:{Tags.Stack}", Values = { Tags.Owner(settings) } },
                new Aws.Ec2.Inputs.GetInstancesFilterArgs { Name = "iam-instance-profile.arn", Values = { "arn:*" } },
            },
        };
        var left = await questions.TryAsync("the machines' profiles", () => Aws.Ec2.GetInstances.InvokeAsync(asked, questions.Options));
        if (left?.Ids.OrEmpty() is [_, ..] ids)
        {
            questions.Warn($"an instance profile stays attached to {string.Join(", ", ids)}, with its rights: after this run, detach it "
                + "with `aws ec2 disassociate-iam-instance-profile`, or name it in instanceProfile");
        }
    }
}
