namespace MySqlHa.Backups;

/// <summary>Where and how the cluster is backed up: the key <c>backup</c>, which has to be the same on every node.</summary>
/// <param name="To">A bucket or a folder that every node can access.</param>
/// <param name="Key">Absolute path of the file with the backup keys (<see cref="BackupKeyFile"/>).</param>
public sealed record BackupSettings(BackupAddress To, string Key)
{
    /// <summary>Time between two base copies. Default: a day.</summary>
    public TimeSpan Every { get; init; } = TimeSpan.FromDays(1);

    /// <summary>How far back the cluster can be restored to any moment. Default: 7 days.</summary>
    public TimeSpan Keep { get; init; } = TimeSpan.FromDays(7);

    /// <summary>How to access the bucket; not used for a folder.</summary>
    public S3Options S3 { get; init; } = new();

    /// <summary>Limit for base copies and for the restore of a proof, in MiB/s; null: the agent chooses.</summary>
    public int? Rate { get; init; }

    /// <summary>The base copies that are kept for longer than <see cref="Keep"/>. Default: none.</summary>
    public KeepRule Rule { get; init; }

    /// <summary>
    /// Absolute path of the folder in which base copies and proofs work; null: the node's data directory. An agent starts without it,
    /// because a lost scratch disk must not keep a node down.
    /// </summary>
    public string? Scratch { get; init; }

    public IBackupStorage Open() => To.Open(S3);
}
