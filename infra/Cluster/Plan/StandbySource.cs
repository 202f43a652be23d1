using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>The backups that a standby follows. Its own backups go to the same place.</summary>
/// <param name="Place">The address of the bucket, with a prefix.</param>
/// <param name="Key">Secret: the text of the file with the backup keys.</param>
/// <param name="Cluster">The agent's <c>standby-of</c>.</param>
internal sealed partial record StandbySource(string Place, string Key, string Cluster)
{
    /// <summary>Stands in a preview for a bucket that does not exist yet.</summary>
    public const string UnknownPlace = $"s3://{SettingsReader.Placeholder}";

    public const string KeyStart = "MYSQLHA-BACKUP-KEY-";

    private const string PlaceKey = "standbyOf";
    private const string KeyKey = "standbyKey";
    private const string ClusterKey = "standbyCluster";

    private static readonly string[] OtherSources = ["restoreFrom", "linkFrom"];

    public static IReadOnlyList<string> Keys { get; } = [PlaceKey, KeyKey, ClusterKey];

    /// <summary>Null: the cluster is not founded as a standby.</summary>
    public static StandbySource? Read(ValueReader read)
    {
        var cluster = read.Text(ClusterKey, ClusterPattern(), "auto, or at least the first 8 digits of a cluster's id", "auto");
        if (!read.Has(PlaceKey))
        {
            foreach (var other in Keys.Where(read.Has))
            {
                read.Refuse(other, $"is given without {PlaceKey}", "set both or neither");
            }

            return null;
        }

        var place = read.Optional(PlaceKey, BackupReader.BucketPattern(), "the first stack's backupBucket, like s3://my-backups/mysql");
        var key = read.Raw(KeyKey) ?? "";
        if (!key.Contains(KeyStart, StringComparison.Ordinal))
        {
            read.Refuse(
                KeyKey,
                read.Has(KeyKey) ? "(not shown)" : "is missing",
                $"save the first stack's backupKey in a file, and run `pulumi config set --secret {KeyKey} < FILE`");
        }

        if (place != UnknownPlace && OtherSources.FirstOrDefault(read.Has) is { } source)
        {
            read.Refuse(source, $"is given with {PlaceKey}", "a standby gets all data from its primary: remove one of them");
        }

        return place is null ? null : new StandbySource(place, key, cluster);
    }

    [GeneratedRegex(@"\A(auto|[0-9a-f]{8,32})\z")]
    private static partial Regex ClusterPattern();
}
