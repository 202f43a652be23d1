using System.Collections.Immutable;
using System.Globalization;

namespace MySqlHa.Backups;

/// <summary>The backups that a restore can use, without their data.</summary>
/// <param name="Copies">The base copies, in any order.</param>
/// <param name="Log">The log objects, in the order in which their transactions were committed.</param>
/// <param name="Unusable">Objects that exist but cannot be opened. They count as missing.</param>
internal sealed record Archive(
    ImmutableArray<StoredCopy> Copies,
    ImmutableArray<ArchivedObject> Log,
    ImmutableArray<UnusableObject> Unusable);

/// <param name="Id">The id in the names of the copy's objects.</param>
/// <param name="Copy">Its manifest.</param>
/// <param name="MissingParts">The numbers of missing or damaged parts. The copy can be restored only if there are none.</param>
public sealed record StoredCopy(string Id, BaseCopy Copy, ImmutableArray<int> MissingParts);

/// <summary>An object of the archived log: its head, and what only its events show.</summary>
/// <param name="Name">The name in the vault.</param>
/// <param name="Head">As it was written.</param>
/// <param name="Latest">The latest commit time in the object; null: no transaction ends in it.</param>
/// <param name="Length">The size of its events, in bytes.</param>
public sealed record ArchivedObject(string Name, LogHead Head, DateTimeOffset? Latest, long Length)
{
    /// <summary>
    /// Set if this stands for a run of objects that were not read, and says how many; 0: the rest of the epoch. The head is then derived
    /// from the objects around the run, <see cref="Latest"/> is an upper bound, and <see cref="Length"/> an estimate.
    /// </summary>
    public long? Unread { get; init; }

    public long Count => Unread ?? 1;

    internal IEnumerable<(long Epoch, long Number)> Places =>
        Enumerable.Range(0, (int)Count).Select(n => (Head.Epoch, Head.Number + n));
}

/// <param name="Name">The name in the vault.</param>
/// <param name="Why">A whole sentence that includes the name.</param>
internal sealed record UnusableObject(string Name, string Why);

/// <summary>One transaction of the log.</summary>
/// <param name="Source">"uuid" or "uuid:tag".</param>
/// <param name="Number">The number within the source.</param>
/// <param name="Committed">The commit time, by the clock of the leader that first committed it.</param>
public sealed record LoggedTransaction(string Source, long Number, DateTimeOffset Committed)
{
    public string Gtid => string.Create(CultureInfo.InvariantCulture, $"{Source}:{Number}");

    public override string ToString() => $"{Gtid}, committed at {RestorePoint.TextOf(Committed)}";
}
