using MySqlHa.Model;

namespace MySqlHa.Notifications;

/// <summary>
/// Decides which events this node sends out of the cluster: its own events always, and events of the whole cluster while it is the
/// controller. After a change of controller both nodes may send the same event, so that none is missing. Not thread-safe.
/// </summary>
/// <param name="controls">Whether this node is the controller now.</param>
internal sealed class EventDeduplicator(Func<bool> controls)
{
    /// <summary>
    /// How long an event of the cluster is kept in case this node becomes controller: longer than an election. It is unknown whether a lost
    /// controller had sent the last events that it learned of.
    /// </summary>
    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(10);

    private readonly Queue<ClusterEvent> _unsent = [];

    /// <summary>Returns the events to send now, oldest first.</summary>
    /// <param name="learned">The new events in order, each only once.</param>
    public IReadOnlyList<ClusterEvent> SelectToSend(IEnumerable<ClusterEvent> learned)
    {
        var toSend = new List<ClusterEvent>();
        var leads = controls();
        foreach (var one in learned)
        {
            while (_unsent.TryPeek(out var oldest) && one.At - oldest.At > Retention)
            {
                _ = _unsent.Dequeue();
            }

            if (one.Scope == EventScope.Node)
            {
                toSend.Add(one);
            }
            else
            {
                _unsent.Enqueue(one);
            }
        }

        if (leads)
        {
            toSend.AddRange(_unsent);
            _unsent.Clear();
        }

        return [.. toSend.OrderBy(e => e.Id)];
    }
}
