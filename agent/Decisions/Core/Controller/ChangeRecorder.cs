using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>How many changes of leader there were, and how long each phase of the last one took.</summary>
internal sealed class ChangeRecorder(NodeContext node) : NodePart
{
    private readonly PhaseClock _phases = new();
    private readonly LeaderChangeCounters _counters = new();

    public LeaderChanges Counts => _counters.Counts;

    public void Restored(ClusterState before) => _counters.Restored(before, node.State);

    public void Applied(ClusterState before, ClusterCommand command, bool isNews) => _counters.Applied(before, command, isNews);

    public override void Advance()
    {
        if (node.Log.CaughtUpWithStart)
        {
            var asked = node.IsController && node.Operators.Failover?.Epoch == node.State.Current?.Number;
            _phases.Observe(node.Now, node.State, node.IsController && node.Leases.Lapsed, asked, node.Reports.All);
        }
    }

    /// <summary>
    /// On the controller: the phases of the change to the current epoch, once all are known or no more are expected. Null: not yet.
    /// </summary>
    public ClusterCommand? PhasesToNote()
    {
        if (node.State.Current is not { Closed: false, Established: true, Phases: null } current
            || _phases.Of(current.Number) is not { } phases
            || (phases is { Clients: null } && !_phases.EstablishedBefore(node.Now - (node.Timing.Lease * 2))))
        {
            return null;
        }

        return new NotePhases(current.Number, phases);
    }
}
