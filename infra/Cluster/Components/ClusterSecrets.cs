using MySqlHa.Infra.Plan;
using Pulumi;

namespace MySqlHa.Infra.Components;

/// <summary>The secrets that every node gets.</summary>
/// <param name="BackupKey">Null: the cluster has no backups.</param>
/// <param name="StoredBackupKey">The copy of the backup key in Secrets Manager; null: there is none.</param>
internal sealed record ClusterSecrets(
    Output<string> RingKey, Output<string>? BackupKey, Resource? StoredBackupKey, Output<string> PageToken)
{
    /// <param name="first">The installation whose agent makes the first value of each secret.</param>
    /// <param name="member">Index of the machine that is asked for the current keys.</param>
    /// <param name="below">Makes the options of a component of the cluster.</param>
    public static ClusterSecrets Of(
        ClusterPlan plan, ClusterResources aws, Installation first, Output<int> member, Func<ComponentResourceOptions> below)
    {
        var ringKey = new RingKey("ring-key", plan, first.NewRingKey(), aws.Login, aws.Machines, member, below()).Now;
        var backupKey = plan.Settings.Backup is null
            ? null
            : new BackupKey("backup-key", plan, first.FirstBackupKey(), aws.Login, aws.Machines, member, below()).Now;
        var stored = backupKey is null ? null : aws.OwnBackups?.StoreKey(backupKey);
        return new ClusterSecrets(ringKey, backupKey, stored, first.NewPageToken());
    }
}
