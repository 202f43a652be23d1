using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>The backups that a standby follows. The standby's own backups go to the same place.</summary>
/// <param name="Place">The address of the bucket, with a prefix.</param>
/// <param name="Key">Secret: the text of the file with the backup keys.</param>
/// <param name="Cluster">The agent's <c>standby-of</c>.</param>
internal sealed partial record StandbySource(string Place, string Key, string Cluster)
{
    /// <summary>Stands in a preview for a bucket that does not exist yet.</summary>
    public const string UnknownPlace = $"s3://{SettingsReader.Placeholder}";

    public const string KeyStart = "MYSQLHA-BACKUP-KEY-";


    private static readonly string[] OtherSources = [StackKeys.RestoreFrom, StackKeys.LinkFrom];

    private static readonly string[] OwnKeys = [StackKeys.StandbyOf, StackKeys.StandbyKey, StackKeys.StandbyCluster];

    /// <summary>Null: the cluster is not founded as a standby.</summary>
    public static StandbySource? Read(ValueReader read)
    {
        var cluster = read.Text(StackKeys.StandbyCluster, ClusterPattern(), "auto, or at least the first 8 digits of a cluster's id");
        if (!read.Has(StackKeys.StandbyOf))
        {
            foreach (var other in OwnKeys.Where(read.Has))
            {
                read.Refuse(other, $"is given without {StackKeys.StandbyOf}", "set both or neither");
            }

            return null;
        }

        var place = read.Optional(
            StackKeys.StandbyOf, BackupReader.BucketPattern(), "the first stack's backupBucket, like s3://my-backups/mysql");
        var key = read.Raw(StackKeys.StandbyKey) ?? "";
        if (!key.Contains(KeyStart, StringComparison.Ordinal))
        {
            read.Refuse(
                StackKeys.StandbyKey,
                read.Has(StackKeys.StandbyKey) ? "(not shown)" : "is missing",
                $"save the first stack's backupKey in a file, and run `pulumi config set --secret {StackKeys.StandbyKey} < FILE`");
        }

        if (place != UnknownPlace && OtherSources.FirstOrDefault(read.Has) is { } source)
        {
            read.Refuse(source, $"is given with {StackKeys.StandbyOf}", "a standby gets all data from its primary: remove one of them");
        }

        return place is null ? null : new StandbySource(place, key, cluster);
    }

    [GeneratedRegex(@"\A(auto|[0-9a-f]{8,32})\z")]
    private static partial Regex ClusterPattern();
}
