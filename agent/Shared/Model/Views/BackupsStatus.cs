using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>
/// What a member knows about the cluster's backups. Members check different parts of them; null: this member does not know.
/// </summary>
public sealed record BackupsStatus
{
    /// <summary>From the leader: everything that was committed until then is archived.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ArchivedUntil { get; init; }

    /// <summary>When the newest base copy was begun.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Copied { get; init; }

    /// <summary>The newest comparison of the restored backups with a follower.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ProofStatus? Proof { get; init; }

    /// <summary>The newest attempt at a comparison that had no result. A member forgets its own after its next result.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FailedProof? FailedProof { get; init; }

    /// <summary>From the leader: transactions that it has to archive, and that only other members may still have in their logs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WantedLog? Wanted { get; init; }

    /// <summary>How much storage the backups use.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StoredStatus? Stored { get; init; }

    /// <summary>What the last survey of the storage has found.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RestorableStatus? Restorable { get; init; }

    /// <summary>Only about the member itself: its server is cloned for a base copy, so MySQL would refuse another clone of it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ClonesItself { get; init; }

    /// <summary>Only about the member itself; null: it makes neither a base copy nor a proof.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BackupWork? Work { get; init; }

    /// <summary>The newest facts of several members; null: no member knows anything.</summary>
    public static BackupsStatus? Of(IEnumerable<BackupsStatus?> known)
    {
        var all = known.OfType<BackupsStatus>().ToList();
        return all.Count == 0 ? null : new BackupsStatus
        {
            ArchivedUntil = all.Max(b => b.ArchivedUntil),
            Copied = all.Max(b => b.Copied),
            Wanted = all.Select(b => b.Wanted).OfType<WantedLog>().MaxBy(w => w.Epoch),
            Proof = all.Select(b => b.Proof).OfType<ProofStatus>().MaxBy(p => p.Begun),
            FailedProof = all.Select(b => b.FailedProof).OfType<FailedProof>().MaxBy(p => p.At),
            Stored = all.Select(b => b.Stored).OfType<StoredStatus>().MaxBy(s => s.At),
            Restorable = all.Select(b => b.Restorable).OfType<RestorableStatus>().MaxBy(r => r.At),
        };
    }
}

/// <summary>The newest part of what can be restored. It is in each report of a member, so it is short.</summary>
/// <param name="At">When the storage was surveyed.</param>
/// <param name="Periods">Oldest first.</param>
/// <param name="IsOpen">The last period reached the end of the archived log, and grows with it.</param>
/// <param name="Copies">Usable base copies, oldest first.</param>
/// <param name="CopyCount">The number of all usable base copies.</param>
public sealed record RestorableStatus(
    DateTimeOffset At, IReadOnlyList<RestorablePeriod> Periods, bool IsOpen, IReadOnlyList<RestorableCopy> Copies, int CopyCount)
{
    /// <summary>The most periods, and the most copies.</summary>
    public const int Most = 5;
}

/// <param name="Id">Its name in the storage.</param>
/// <param name="Ended">When it was complete.</param>
public sealed record RestorableCopy(string Id, DateTimeOffset Ended);

/// <summary>What a member does with all of its data, so that the others can keep out of its way.</summary>
/// <param name="Kind">One of the constants.</param>
public sealed record BackupWork(string Kind)
{
    public const string Copy = "copy";
    public const string Proof = "proof";

    /// <summary>A proof that begins when no other member makes one.</summary>
    public const string QueuedProof = "queued-proof";

    /// <summary>Since when this work keeps the member from a base copy; null: none is due.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? CopyDueSince { get; init; }
}

/// <param name="Begun">When the comparison was begun.</param>
/// <param name="Seconds">How long it took.</param>
/// <param name="Holds">The backups were restored, and no table differs.</param>
/// <param name="Tables">How many tables were compared.</param>
public sealed record ProofStatus(DateTimeOffset Begun, long Seconds, bool Holds, int Tables)
{
    /// <summary>The share of the data that was compared.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Percent { get; init; }

    /// <summary>On a standby: the id of the primary, whose backups were restored; null: they were the cluster's own.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Primary { get; init; }

    /// <summary>On a standby: the transactions of the base copy that was restored; null: not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public GtidSet? Copied { get; init; }

    /// <summary>On a standby: the <see cref="StandbyRecord.Mark"/> of the data that was compared, or empty; null: not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public GtidSet? Mark { get; init; }

    /// <summary>A table has other rows than in the backups.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Differs { get; init; }

    /// <summary>Some tables were not compared.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Skips { get; init; }

    /// <summary>False: the standby has another primary or a new copy since. Its node reports the old result for a while.</summary>
    public bool IsAbout(StandbyRecord standby) => Primary == standby.Turn.Primary && Mark?.Equals(standby.Mark ?? GtidSet.Empty) != false;
}

/// <summary>A proof that could not be made, which says nothing about the backups.</summary>
/// <param name="Node">The member that tried it.</param>
/// <param name="At">When it gave up.</param>
/// <param name="Why">The reason, for people.</param>
public sealed record FailedProof(string Node, DateTimeOffset At, string Why);

/// <param name="Epoch">The epoch whose leader needs the transactions.</param>
/// <param name="Transactions">The transactions that it lacks.</param>
public sealed record WantedLog(long Epoch, GtidSet Transactions);

/// <param name="At">When the objects were counted.</param>
/// <param name="Bytes">The stored, compressed size.</param>
/// <param name="Objects">The number of stored objects.</param>
public sealed record StoredStatus(DateTimeOffset At, long Bytes, long Objects)
{
    /// <summary>Approximate monthly cost of storage and writes, in US cents; null: the storage is not Amazon's S3.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? MonthlyCents { get; init; }

    /// <summary>The size of deleted objects that a versioned bucket still keeps; null: the bucket does not tell.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? OldVersionBytes { get; init; }
}
