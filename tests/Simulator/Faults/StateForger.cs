using System.Collections.Immutable;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// Changes the replicated state after a step, as if a faulty controller had decided otherwise. The first node that applies an entry decides
/// for all, so that the nodes agree, and only the checker of the fault has something to find.
/// </summary>
internal sealed class StateForger(CoreFaults faults)
{
    private const string AckersChange = "the set of acknowledging followers changes";

    /// <summary>The ackers that an epoch has from an index of the log on.</summary>
    private readonly SortedDictionary<(long Epoch, long Index), ImmutableSortedSet<NodeId>> _ackers = [];

    public ClusterState Forge(NodeContext node, ClusterState before, long indexBefore)
    {
        var state = node.State;
        if (ReferenceEquals(state, before) || state.Members.IsEmpty)
        {
            return state;
        }

        var appliedTenthEntry = node.AppliedIndex == indexBefore + 1 && node.AppliedIndex % 10 == 0;
        if (faults.SkipsCommands && appliedTenthEntry && node.Self == state.Members.Keys.First())
        {
            return before;
        }

        if (faults.ReusesEpochNumbers && state.Epochs is [.. var older, { Closed: true } closed, { HandedOver: false } next])
        {
            return state with { Epochs = [.. older, next with { Number = closed.Number }] };
        }

        if (faults.PromisersAck && state.Current is { Number: > 1, HandedOver: false } opened)
        {
            var promisers = opened.Ackers.Where(acker => node.Reports.Of(acker)?.StandingPromise(opened.Number - 1) is not null);
            _ = _ackers.TryAdd((opened.Number, 0), [.. promisers]);
        }

        if (faults.ChangesAckersInPlace && node.Switchover.Current is { } change && IsForAckers(change))
        {
            var wanted = ControllerPolicy.Ackers(node.Observer.Observe(), state.Current!.Leader);
            _ = _ackers.TryAdd((change.Epoch, node.Switchover.Index), wanted);
            state = state with { Switchover = null };
        }

        var epochs = state.Epochs.Select(epoch => WithCounts(WithAckers(epoch, node.AppliedIndex))).ToImmutableArray();
        return epochs.SequenceEqual(state.Epochs) ? state : state with { Epochs = epochs };
    }

    private static bool IsForAckers(Switchover switchover) => switchover.Reason.StartsWith(AckersChange, StringComparison.Ordinal);

    private EpochRecord WithAckers(EpochRecord epoch, long index) =>
        _ackers.LastOrDefault(one => one.Key.Epoch == epoch.Number && one.Key.Index <= index).Value is { } ackers
            ? epoch with { Ackers = ackers, AcksNeeded = ControllerPolicy.AcksNeeded(ackers) }
            : epoch;

    /// <summary>The promises that a failover needs follow from W. The controller would correct the W of an open epoch.</summary>
    private EpochRecord WithCounts(EpochRecord epoch) => epoch switch
    {
        { Closed: false } => epoch,
        { AcksNeeded: > 1 } when faults.NeedsOneAck => epoch with { AcksNeeded = 1 },
        _ when faults.NeedsOnePromiseLess => epoch with { AcksNeeded = ControllerPolicy.AcksNeeded(epoch.Ackers) + 1 },
        _ => epoch,
    };
}
