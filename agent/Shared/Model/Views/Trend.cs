namespace MySqlHa.Model;

/// <summary>The load of a cluster in ten seconds or in five minutes, as one node saw it. Null: not known then.</summary>
/// <param name="At">The end of that period.</param>
/// <param name="Writes">Transactions per second.</param>
/// <param name="LagSeconds">The greatest lag of a follower.</param>
/// <param name="Connections">Connections to all servers together, including those of agents and followers.</param>
/// <param name="DiskUsed">The used share of the fullest disk, 0 to 1.</param>
public sealed record Trend(DateTimeOffset At, double? Writes, double? LagSeconds, int? Connections, double? DiskUsed)
{
    /// <summary>The sum of all members, as is <see cref="Reads"/>. <see cref="NodeUsage"/> has the units.</summary>
    public double? Clients { get; init; }
    public double? Reads { get; init; }

    /// <summary>Of the busiest follower.</summary>
    public double? FollowerCpu { get; init; }

    /// <summary>Of the leader, as are memory, I/O and the sizes of data and binary logs.</summary>
    public double? Cpu { get; init; }
    public long? Memory { get; init; }
    public long? IoRead { get; init; }
    public long? IoWritten { get; init; }
    public long? DataBytes { get; init; }
    public long? BinlogBytes { get; init; }

    /// <summary>Used bytes on the answering node's disk, without binary logs. Its forecast is based on them.</summary>
    public long? OwnDiskBytes { get; init; }
}
