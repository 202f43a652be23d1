using System.Collections.Immutable;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>What a base copy is made from, and the conditions for it.</summary>
internal sealed record CopyOrder
{
    /// <summary>This node's name, for messages.</summary>
    public required string Node { get; init; }

    /// <summary>This node's own server, a running follower.</summary>
    public required MysqldOptions Mysqld { get; init; }

    public required ServerAccess Agent { get; init; }

    /// <summary>The cluster's account for cloning.</summary>
    public required MysqlAccount Cloning { get; init; }

    /// <summary>
    /// A folder that nothing else uses, on a disk with room for all of the data. It exists only while a copy is made. What a killed agent
    /// left in it is removed.
    /// </summary>
    public required string Scratch { get; init; }

    /// <summary>The rate limit in MiB per second, for reading the data and for writing to the backups; 0: no limit.</summary>
    public int Rate { get; init; }

    /// <summary>The limit is raised if the copy would take longer than this; null: never.</summary>
    public TimeSpan? Longest { get; init; }

    /// <summary>The work steps back while this is seen; null: there are no clients.</summary>
    public ClientStrain? Strain { get; init; }

    /// <summary>Null: the copy gets no name.</summary>
    public CopyName? Name { get; init; }

    /// <summary>See <see cref="BaseCopy.Record"/>.</summary>
    public SettingsRecord? Record { get; init; }

    /// <summary>
    /// Returns what the leader of an established epoch reports as executed; null: unknown at the moment. The copy may contain only these
    /// transactions, because a follower may have applied others that are undone later.
    /// </summary>
    public required Func<CancellationToken, Task<GtidSet?>> Acknowledged { get; init; }

    /// <summary>See <see cref="BaseCopy.StopWords"/>.</summary>
    public Func<CancellationToken, Task<ImmutableArray<TableStopWords>>> LackingStopWords { get; init; } =
        _ => Task.FromResult(ImmutableArray<TableStopWords>.Empty);

    /// <summary>
    /// The transactions that the cluster had when archiving began. The copy has to contain them, because the archived log does not.
    /// </summary>
    public GtidSet ArchivedFrom { get; init; } = GtidSet.Empty;

    /// <summary>How long <see cref="Acknowledged"/> may lack transactions of the copy.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Returns how many bytes are free on a folder's disk.</summary>
    internal Func<string, long> Free { get; init; } = ScratchSpace.FreeIn;

    /// <summary>Returns how many bytes of memory are available; null: unknown.</summary>
    internal Func<long?> Memory { get; init; } = () => MachineMemory.Available();

    internal int PartLength { get; init; } = 16 << 20;

    /// <summary>The rate limit for this amount of data, which is read twice.</summary>
    internal int RateFor(long bytes) => Pace.RateFor(Rate, Longest, bytes);
}
