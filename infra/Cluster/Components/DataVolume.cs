using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Components;

/// <summary>A node's data volume. It outlives its machine, and its tags tell later runs where the node is.</summary>
internal static class DataVolume
{
    public static Aws.Ebs.Volume Of(ClusterPlan plan, PlannedNode node, ClusterNetwork network, Resource parent)
    {
        var settings = plan.Settings;
        var data = ExistingVolumes.PartOf(node.Name);
        var tags = Tags.Of(plan, data);
        foreach (var (key, value) in ExistingVolumes.TagsOf(plan, node))
        {
            tags[key] = value;
        }

        var (size, grown) = Monitoring.SizeOf(settings, node, "data", settings.DataGb);
        return new Aws.Ebs.Volume(plan.Resource(data), new Aws.Ebs.VolumeArgs
        {
            AvailabilityZone = node.Zone,
            Type = "gp3",
            Size = size,
            Iops = settings.Iops.OrNothing(),
            Throughput = settings.Throughput.OrNothing(),
            Encrypted = true,
            KmsKeyId = settings.Existing.KmsKeyId.OrNothing(),
            FinalSnapshot = true,
            Tags = tags,
        }, new CustomResourceOptions
        {
            Parent = parent,
            Protect = settings.ProtectData ? true : null,
            // A volume that would leave no final snapshot is kept in AWS instead of being deleted.
            RetainOnDelete = settings.HasNewDefaults ? null : true,
            // Wait for the zone's subnet, so that an unavailable zone leaves no volume behind.
            DependsOn = { network },
            // Changing the zone or key would replace the volume with an empty one. The plan never does that; this is a safeguard.
            // Volumes of 0.1.0 lack finalSnapshot. To change it alone, the provider sends an empty ModifyVolume, which is refused.
            IgnoreChanges = ["availabilityZone", "kmsKeyId", "finalSnapshot", .. grown],
            // The final snapshot takes most of this time.
            CustomTimeouts = new CustomTimeouts { Delete = TimeSpan.FromHours(6) },
        });
    }
}
