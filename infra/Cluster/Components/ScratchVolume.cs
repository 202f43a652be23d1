using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Components;

/// <summary>
/// A machine's volume for base copies and restore tests. It holds nothing of value, so it has no protection and no last snapshot.
/// Detaching the volume never stops its machine, because Pulumi deletes the attachments of all nodes at once.
/// </summary>
internal sealed record ScratchVolume(Output<string> Id, Aws.Ec2.VolumeAttachment Attachment)
{
    /// <summary>Null: the plan has none.</summary>
    public static ScratchVolume? Of(ClusterPlan plan, PlannedNode node, Aws.Ec2.Instance machine, Resource parent)
    {
        if (plan.Settings.Backup?.ScratchGb is not { } planned)
        {
            return null;
        }

        var part = $"{node.Name}-scratch";
        var (size, grown) = Monitoring.SizeOf(plan.Settings, node, "scratch", planned);
        var speed = VolumeSpeed.OfScratch(plan.Settings, planned);
        var volume = new Aws.Ebs.Volume(plan.Resource(part), new Aws.Ebs.VolumeArgs
        {
            AvailabilityZone = node.Zone,
            Type = "gp3",
            Size = size,
            Iops = (speed?.Iops).OrNothing(),
            Throughput = (speed?.Throughput).OrNothing(),
            Encrypted = true,
            KmsKeyId = plan.Settings.Existing.KmsKeyId.OrNothing(),
            Tags = Tags.Of(plan, part),
        }, new CustomResourceOptions { Parent = parent, IgnoreChanges = ["kmsKeyId", .. grown] });
        return new ScratchVolume(volume.Id, new Aws.Ec2.VolumeAttachment(
            plan.Resource($"{part}-attachment"),
            new Aws.Ec2.VolumeAttachmentArgs { DeviceName = "/dev/sdg", InstanceId = machine.Id, VolumeId = volume.Id },
            new CustomResourceOptions { Parent = parent, DeleteBeforeReplace = true }));
    }
}
