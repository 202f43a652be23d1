namespace MySqlHa.Model;

/// <summary>Which nodes publish an event.</summary>
public enum EventScope
{
    /// <summary>Only the node that saw or caused it.</summary>
    Node,

    /// <summary>Every member, once, because it is about a committed log entry.</summary>
    Cluster,
}

/// <summary>Something that happened, once.</summary>
/// <param name="Code">Lower-case words joined by hyphens, never changed once published: <c>epoch-opened</c>.</param>
/// <param name="Text">One sentence.</param>
/// <param name="Node">The node that it is about; null: none.</param>
/// <param name="Epoch">The epoch it is about; 0: none.</param>
public sealed record ClusterEvent(string Code, string Text, EventScope Scope, NodeId? Node = null, long Epoch = 0)
{
    /// <summary>
    /// Increases from one event of a node to the next, also after restarts of its agent if its wall clock does not go back; 0: not
    /// published yet.
    /// </summary>
    public long Id { get; init; }

    /// <summary>When this node learned of it, by its wall clock.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>The index of the log entry that it is about, the same on every node. 0: it is an event of this node only.</summary>
    public long Index { get; init; }

    public override string ToString() => Text;
}

/// <summary>The events of one node, as far as they are kept. Called from many threads.</summary>
public interface IEventSource
{
    /// <summary>The kept events with a greater id, oldest first; all of them for 0, or for an id that this node never used.</summary>
    IReadOnlyList<ClusterEvent> After(long id);

    /// <summary>The same, but waits until there is one. Throws <see cref="OperationCanceledException"/> if cancelled.</summary>
    Task<IReadOnlyList<ClusterEvent>> WaitAsync(long id, CancellationToken cancellation);
}
