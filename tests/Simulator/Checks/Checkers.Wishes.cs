using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>R13: operator preferences are honoured if that is safe.</summary>
internal sealed partial class Checkers
{
    // Per node: its last applied log index and the state at that index.
    private readonly Dictionary<SimNode, (long Index, ClusterState State)> _pausedBy = [];

    /// <summary>
    /// R13: a paused cluster never replaces its leader automatically. Operator requests still complete, and a leader that released its
    /// epoch for a dropped switchover cannot undo that. Checked only if a node applied exactly one entry in a step.
    /// </summary>
    private void NothingWhilePaused(SimNode node, NodeCore core)
    {
        var (index, before) = _pausedBy.GetValueOrDefault(node);
        _pausedBy[node] = (core.AppliedIndex, core.State);
        if (core.AppliedIndex == index + 1
            && before is { Paused: true, Switchover: null, SwitchoverDropped.Length: 0, Current: { Closed: false, Established: true } open }
            && core.State.Epochs.FirstOrDefault(e => e.Number == open.Number) is { Closed: true } closed
            && !closed.CloseReason.StartsWith("an operator", StringComparison.Ordinal))
        {
            Fail("NothingWhilePaused", $"epoch {open.Number} was closed during a pause: {closed.CloseReason}");
        }
    }

    private string? WhyPreferencesAreUnmet(ClusterState state, EpochRecord open)
    {
        NodeTags TagsOf(NodeId node) => world.Node(node).Tags;
        return !state.Maintenance.IsEmpty ? "a node is still in maintenance"
            : state.Paused ? "the cluster is still paused"
            : state.Members.Values.FirstOrDefault(m => m.Tags != TagsOf(m.Id)) is { } other ? $"the tags of {other.Name} are not known"
            : TagsOf(open.Leader).NoFailover && open.Ackers.Any(a => !TagsOf(a).NoFailover)
                ? $"n{world.Node(open.Leader).Number} is tagged nofailover and leads"
            : open.Ackers.Any(a => TagsOf(a).NoSync) && open.Ackers.Any(a => !TagsOf(a).NoSync)
                ? "a node tagged nosync acknowledges"
            : null;
    }
}
