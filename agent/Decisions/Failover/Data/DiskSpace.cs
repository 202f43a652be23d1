namespace MySqlHa.Failover;

/// <summary>How much room the disk of a node's data has.</summary>
public enum DiskRoom
{
    Enough,

    /// <summary>Binary logs are purged that every member has executed, and that are archived.</summary>
    Low,

    /// <summary>Also binary logs that a minority or the archive still needs are purged. Such members are cloned.</summary>
    Scarce,
}

/// <summary>The disk of a node's data, in bytes.</summary>
public sealed record DiskSpace(long Free, long Size)
{
    public const long MiB = 1 << 20;

    /// <summary>With less than this, the disk counts as full.</summary>
    public const long MinFree = 32 * MiB;

    /// <summary>
    /// Once full, the disk counts as full until it has this much free space, so that the leader does not change again with each purged log.
    /// </summary>
    public const long Enough = 64 * MiB;

    // Room is low below a tenth of the disk, within these bounds, and scarce below half of that.
    private const long MinLow = 128 * MiB;
    private const long MaxLow = 16 * 1024 * MiB;

    public DiskRoom Room(DiskRoom before)
    {
        bool IsBelow(DiskRoom room) => Free < (before >= room ? EndOf(room) : LimitOf(room));
        if (IsBelow(DiskRoom.Scarce))
        {
            return DiskRoom.Scarce;
        }

        return IsBelow(DiskRoom.Low) ? DiskRoom.Low : DiskRoom.Enough;
    }

    /// <summary>The bytes that have to be freed to end this shortage.</summary>
    public long Lacks(DiskRoom shortage) => Math.Max(0, EndOf(shortage) - Free);

    private long LimitOf(DiskRoom shortage) => Math.Clamp(Size / 10, MinLow, MaxLow) / (shortage == DiskRoom.Scarce ? 2 : 1);

    /// <summary>A shortage ends a quarter above its limit, so that the state does not change with each log.</summary>
    private long EndOf(DiskRoom shortage) => LimitOf(shortage) / 4 * 5;
}
