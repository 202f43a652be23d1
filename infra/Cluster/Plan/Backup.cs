namespace MySqlHa.Infra.Plan;

/// <summary>Where a cluster's backups go.</summary>
/// <param name="Line">The backup line of agent.yaml.</param>
/// <param name="To">A bucket that exists, with a prefix; null: the stack creates one.</param>
/// <param name="Service">The storage service's settings: region, endpoint, credentials.</param>
internal sealed record Backup(string Line, string? To, IReadOnlyDictionary<string, string> Service)
{
    /// <summary>Placeholder for the stack's own bucket, whose name is known only after it is created.</summary>
    public const string OwnBucket = "s3://{bucket of this stack}";

    /// <summary>Days for which the stack's bucket keeps an object that was deleted or overwritten.</summary>
    public const int RecoverableDays = 14;

    /// <summary>For how many days nobody can delete a new object; null: the bucket locks nothing.</summary>
    public int? LockDays { get; init; }

    /// <summary>GiB of each node's volume for base copies and proofs; null: they are made on the data volume.</summary>
    public int? ScratchGb { get; init; }

    public bool IsOwn => To is null;

    /// <summary>The line if the stack's default adds scratch volumes; null: the configuration decides about them.</summary>
    internal string? LineWithScratch { get; init; }

    /// <summary>Adds volumes on which a copy fits while the data volume is up to 80 % full.</summary>
    /// <param name="madeGb">The size of those that exist, which cannot shrink.</param>
    internal Backup WithDefaultScratch(int dataGb, int madeGb) =>
        LineWithScratch is null ? this : this with { Line = LineWithScratch, ScratchGb = Math.Max(madeGb, (dataGb * 9 / 10) + 5) };
}
