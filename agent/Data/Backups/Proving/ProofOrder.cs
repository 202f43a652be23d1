using System.Diagnostics.CodeAnalysis;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>What a proof of the backups needs.</summary>
internal sealed record ProofOrder
{
    /// <summary>This node's name, for messages.</summary>
    public required string Node { get; init; }

    /// <summary>The server program.</summary>
    public required string Mysqld { get; init; }

    /// <summary>The time zone of this node's server. Until the cluster has recorded one, that is the machine's.</summary>
    [AllowNull]
    public string Zone { get => field ?? ServerZone.OfMachine; init; }

    /// <summary>Access to this node's own server.</summary>
    public required ServerAccess Agent { get; init; }

    /// <summary>Pauses the follower's applier; null: the server is the only one and takes writes, so its commits are paused.</summary>
    public required ApplierPause? Applier { get; init; }

    /// <summary>Of a standby that follows: its tables are compared with the primary's backups. Null: with the cluster's own.</summary>
    public StandbyRecord? Following { get; init; }

    /// <summary>False: the standby has stopped following meanwhile, so its tables may have other commits than the primary's.</summary>
    public Func<bool> IsStillValid { get; init; } = () => true;

    /// <summary>A folder that nothing else uses, on a disk with room for all of the data. It exists only while a proof runs.</summary>
    public required string Scratch { get; init; }

    /// <summary>The rate limit in MiB per second for restoring the base copy; 0: no limit.</summary>
    public int Rate { get; init; }

    /// <summary>See <see cref="CopyOrder.Longest"/>.</summary>
    public TimeSpan? Longest { get; init; }

    /// <summary>The work steps back while this is seen; null: there are no clients.</summary>
    public ClientStrain? Strain { get; init; }

    /// <summary>For this long, the follower's tables are read only half of the time.</summary>
    public TimeSpan GentleReading { get; init; }

    /// <summary>
    /// After this time no further table is begun, because the follower's server keeps the earlier versions of all rows that change.
    /// </summary>
    public TimeSpan LongestReading { get; init; } = TimeSpan.FromHours(4);

    /// <summary>
    /// How long the archive may lack transactions that the follower has. Normally the leader archives them within a second.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Returns how many bytes are free on a folder's disk.</summary>
    internal Func<string, long> Free { get; init; } = ScratchSpace.FreeIn;

    /// <summary>Returns how many bytes of memory are available; null: unknown.</summary>
    internal Func<long?> Memory { get; init; } = () => MachineMemory.Available();

    /// <summary>The number of rows in the first run of each table. The duration of a run determines the size of the next one.</summary>
    internal long FirstRows { get; init; } = 1000;
}

/// <summary>The steps of a proof.</summary>
internal enum ProofStep
{
    /// <summary>The checksums of the follower's tables are computed.</summary>
    Read,

    /// <summary>The backups are restored to the same moment.</summary>
    Restore,

    /// <summary>The restored tables are checked and compared.</summary>
    Compare,
}

/// <summary>The progress of a proof.</summary>
/// <param name="Step">The current step.</param>
/// <param name="Done">The number of tables.</param>
/// <param name="Total">0: unknown.</param>
internal sealed record ProofProgress(ProofStep Step, long Done, long Total)
{
    /// <summary>The progress within <see cref="ProofStep.Restore"/>.</summary>
    public RestoreProgress? Restore { get; init; }
}

/// <summary>The proof could not be completed, which says nothing about the backups. The message is one sentence for the operator.</summary>
internal sealed class ProofException(string sentence, Exception? inner = null)
    : Exception(sentence, inner)
{
    /// <summary>Disk or memory do not suffice, which an operator has to change.</summary>
    public bool LacksSpace { get; init; }
}
