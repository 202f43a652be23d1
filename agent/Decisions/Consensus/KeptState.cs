using System.Collections.Immutable;

namespace MySqlHa.Consensus;

/// <summary>
/// The state on a disk after a sequence of <see cref="RaftOutput"/>s. Only this class combines the records, so real and simulated disks
/// load the same state. Entries always follow the snapshot without a gap; a record that would leave one throws
/// <see cref="InvalidOperationException"/>.
/// </summary>
public sealed class KeptState
{
    private readonly List<LogEntry> _entries = [];

    public KeptState(RaftPersistent start)
    {
        ArgumentNullException.ThrowIfNull(start);
        Hard = start.Hard;
        Snapshot = start.Snapshot;
        _entries.AddRange(start.Entries);
    }

    public HardState Hard { get; private set; }

    public RaftSnapshot Snapshot { get; private set; }

    public long LastIndex => Snapshot.Index + _entries.Count;

    /// <summary>Applies the durable part of an output, in the order that <see cref="RaftOutput"/> specifies.</summary>
    public void Apply(RaftOutput output)
    {
        ArgumentNullException.ThrowIfNull(output);
        if (output.Install is { } snapshot)
        {
            Install(snapshot);
        }

        foreach (var entry in output.Append)
        {
            Append(entry);
        }

        Keep(output.Hard ?? Hard);
    }

    /// <summary>
    /// A snapshot replaces the log up to its index. Later entries stay only if the log agrees with the snapshot at the snapshot's last
    /// entry; otherwise they are from another leader's history.
    /// </summary>
    public void Install(RaftSnapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        if (snapshot.Index < Snapshot.Index)
        {
            throw new InvalidOperationException($"a snapshot at {snapshot.Index} cannot replace a newer one at {Snapshot.Index}");
        }

        var agrees = TermAt(snapshot.Index) == snapshot.Term;
        _entries.RemoveRange(0, agrees ? (int)(snapshot.Index - Snapshot.Index) : _entries.Count);
        Snapshot = snapshot;
    }

    /// <summary>An entry replaces whatever was at its index and after it.</summary>
    public void Append(LogEntry entry)
    {
        ArgumentNullException.ThrowIfNull(entry);
        if (entry.Index <= Snapshot.Index || entry.Index > LastIndex + 1)
        {
            throw new InvalidOperationException(
                $"entry {entry.Index} cannot be kept: the snapshot ends at {Snapshot.Index}, the log at {LastIndex}");
        }

        var position = (int)(entry.Index - Snapshot.Index - 1);
        _entries.RemoveRange(position, _entries.Count - position);
        _entries.Add(entry);
    }

    public void Keep(HardState hard)
    {
        ArgumentNullException.ThrowIfNull(hard);
        Hard = hard;
    }

    public RaftPersistent ToPersistent() => new(Hard, Snapshot, [.. _entries]);

    /// <summary>The term of the entry at an index; null if the entry is not stored.</summary>
    public long? TermAt(long index) =>
        index == Snapshot.Index ? Snapshot.Term
        : index < Snapshot.Index || index > LastIndex ? null
        : _entries[(int)(index - Snapshot.Index - 1)].Term;
}
