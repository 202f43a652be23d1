namespace MySqlHa.Model;

/// <summary>The load and the space of one node. Rates are means of the last ten seconds. Null: unknown.</summary>
public sealed record NodeUsage
{
    /// <summary>Sessions of its mysqld, without those of agents and replication.</summary>
    public int? Clients { get; init; }

    /// <summary>Rows per second that queries returned to clients.</summary>
    public double? Reads { get; init; }

    /// <summary>The share of all the node's processors that mysqld used, 0 to 1.</summary>
    public double? Cpu { get; init; }

    /// <summary>Resident memory of mysqld, in bytes.</summary>
    public long? Memory { get; init; }

    /// <summary>Memory of the machine, or the limit of the container, in bytes.</summary>
    public long? MemorySize { get; init; }

    /// <summary>Bytes of that which a process can still get without swapping.</summary>
    public long? MemoryAvailable { get; init; }

    /// <summary>Free bytes on the machine's root disk, and its size.</summary>
    public long? RootFree { get; init; }
    public long? RootSize { get; init; }

    /// <summary>Bytes per second that mysqld read from disks, without hits in the page cache.</summary>
    public long? IoRead { get; init; }
    public long? IoWritten { get; init; }

    /// <summary>Free bytes on the disk with the data.</summary>
    public long DiskFree { get; init; }

    /// <summary>The size of tables, indexes and undo logs.</summary>
    public long DataBytes { get; init; }
    public long BinlogBytes { get; init; }

    /// <summary>Bytes by which the disk's content grows in a day, without binary logs. It is known after an hour.</summary>
    public long? GrowthPerDay { get; init; }

    /// <summary>When that growth will have used the free space; infinite: there is no growth.</summary>
    public double? FullInSeconds() =>
        GrowthPerDay <= 0 ? double.PositiveInfinity : (double)DiskFree / GrowthPerDay * TimeSpan.SecondsPerDay;
}
