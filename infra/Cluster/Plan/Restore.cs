using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>The backups that a new cluster begins with.</summary>
/// <param name="From">Address of the bucket.</param>
/// <param name="To">The moment: latest, a time or a transaction.</param>
/// <param name="Key">Secret: text of the file with the backup keys.</param>
internal sealed partial record Restore(string From, string To, string Key)
{
    private static readonly string[] OwnKeys =
        [StackKeys.RestoreFrom, StackKeys.RestoreTo, StackKeys.RestoreAsStoredAt, StackKeys.RestoreKey, StackKeys.RestorePreparedXa];

    /// <summary>As in 'mysqlha restore --prepared-xa'; null: the restore stops at such a transaction.</summary>
    public string? PreparedXa { get; init; }

    /// <summary>As in 'mysqlha restore --as-stored-at'; null: the bucket is read as it is.</summary>
    public string? AsStoredAt { get; init; }

    /// <summary>The bucket's name.</summary>
    public string Bucket => From["s3://".Length..].Split('/')[0];

    /// <summary>Null if the cluster starts empty.</summary>
    internal static Restore? Read(ValueReader read, Settings settings)
    {
        var to = read.Text(
            StackKeys.RestoreTo, MomentPattern(), "latest, a time like 2026-03-08T14:20:00Z, a transaction (UUID:NUMBER), or a base copy");
        var xa = read.Optional(
            StackKeys.RestorePreparedXa, XaPattern(),
            "commit or rollback, or a list like commit:6F31,rollback:6F32 with global ids in hex");
        var storedAt = read.Optional(StackKeys.RestoreAsStoredAt, TimePattern(), "a time like 2026-03-08T14:20:00Z");
        var key = read.Raw(StackKeys.RestoreKey);
        if (key?.Contains("MYSQLHA-BACKUP-KEY-", StringComparison.Ordinal) == false)
        {
            read.Refuse(StackKeys.RestoreKey, "(not shown)", "use the text of the file with the backup key");
        }

        if (!read.Has(StackKeys.RestoreFrom))
        {
            foreach (var other in OwnKeys.Where(read.Has))
            {
                read.Refuse(other, $"is given without {StackKeys.RestoreFrom}", "set both or neither");
            }

            return null;
        }

        var from = read.Optional(
            StackKeys.RestoreFrom, BackupReader.BucketPattern(), "a bucket with backups, like s3://my-backups/mysql") ?? "";
        if (key is null)
        {
            read.Refuse(
                StackKeys.RestoreFrom,
                $"'{from}'",
                $"the backup key is missing: run `pulumi config set --secret {StackKeys.RestoreKey} < FILE`");
        }
        else if (from.Length > 0 && settings is { Backup: null, BackupByDefault: null, Existing.InstanceProfile: null })
        {
            read.Refuse(
                StackKeys.RestoreFrom, $"'{from}'", "without backups of its own the cluster cannot read this bucket: set instanceProfile");
        }

        return from.Length > 0 && key is not null ? new Restore(from, to, key) { PreparedXa = xa, AsStoredAt = storedAt } : null;
    }

    [GeneratedRegex(@"\A\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d)?Z\z")]
    private static partial Regex TimePattern();

    [GeneratedRegex(@"\A((commit|rollback)(:([0-9a-fA-F]{2})*)?(,(?!\z)|\z))+\z")]
    private static partial Regex XaPattern();

    [GeneratedRegex(
        @"\A(latest|\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d{1,7})?)?Z|[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}:[1-9]\d*"
        + @"|\d{8}T\d{6}Z-[0-9a-f]{8})\z")]
    private static partial Regex MomentPattern();
}
