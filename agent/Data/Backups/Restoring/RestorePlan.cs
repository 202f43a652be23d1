using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>What a restore will do, decided before anything is written.</summary>
/// <param name="Copy">The base copy that is restored first.</param>
/// <param name="Log">
/// The log objects that are replayed, in this order. Only those of their transactions are applied that the copy lacks and
/// <paramref name="Transactions"/> contains.
/// </param>
/// <param name="Transactions">Exactly the transactions that the restored data will contain.</param>
public sealed record RestorePlan(
    StoredCopy Copy, ImmutableArray<ArchivedObject> Log, GtidSet Transactions)
{
    /// <summary>Room for temporary files and InnoDB's own logs.</summary>
    private const long Reserve = 1L << 30;

    /// <summary>The last transaction that is restored; null: unknown, because it is older than the archived log.</summary>
    public LoggedTransaction? Last { get; init; }

    /// <summary>The first transaction that is left out; null: nothing later was archived.</summary>
    public LoggedTransaction? Next { get; init; }

    /// <summary>The archive is complete up to this time; null: there is no archived log.</summary>
    public DateTimeOffset? ArchiveEnds { get; init; }

    /// <summary>The last such statement that is replayed; null: none is known.</summary>
    public NumberedRows? Numbered { get; init; }

    /// <summary>Remarks to show to the operator.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    public GtidSet Replayed => Transactions.Minus(Copy.Copy.Transactions);

    /// <summary>The newest version of MySQL that wrote the copy or the log. A restore needs its series or a later one.</summary>
    public Version NewestServer =>
        Log.Select(one => one.Head.Server).Append(Copy.Copy.Server).Select(MysqlVersions.Of).Max() ?? new Version(0, 0);

    public long CopyBytes => Copy.Copy.Files.Sum(f => f.Length);

    public long LogBytes => Log.Sum(p => p.Length);

    public long LogObjects => Log.Sum(p => p.Count);

    /// <summary>The <see cref="Replication.DataSettings"/> at the restored moment.</summary>
    public ImmutableSortedDictionary<string, string> DataSettings =>
        Log.LastOrDefault()?.Head.Settings
        ?? Copy.Copy.DataSettings
        ?? ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The free space with which a restore begins. How much the log lets the data grow is known only afterwards.</summary>
    public long NeededBytes => CopyBytes + Math.Min(LogBytes, 2 * LogReplay.BatchBytes) + Reserve;
}

/// <summary>
/// The restore was refused, and nothing was written. The message says what is missing, and which are the nearest moments that can be
/// restored.
/// </summary>
public sealed class RestoreRefusedException(string sentence) : Exception(sentence)
{
    /// <summary>The wanted transactions that the backups do not contain.</summary>
    public GtidSet Missing { get; init; } = GtidSet.Empty;

    /// <summary>The backups are of a newer series of MySQL than the program.</summary>
    public bool NeedsNewerServer { get; init; }

    /// <summary>Unlike other refusals, it came after the replay. The fetched files stay for a restore with other options.</summary>
    public bool AwaitsDecision { get; init; }

    /// <summary>The place has the backups of several clusters.</summary>
    public bool IsAmbiguous { get; init; }

    /// <summary>
    /// The last moment before the wanted one that can be restored; null: there is none, or the restore was refused for another reason.
    /// </summary>
    public LoggedTransaction? Earlier { get; init; }

    /// <summary>The first moment after the wanted one that can be restored; null: as for <see cref="Earlier"/>.</summary>
    public LoggedTransaction? Later { get; init; }
}
