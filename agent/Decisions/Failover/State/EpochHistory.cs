using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// How much history the replicated state keeps. Every member stores it, and a new member receives it in one message. Whatever decisions
/// need is always kept, so agents that keep more decide alike.
/// </summary>
internal static class EpochHistory
{
    /// <summary>Epochs kept for the history. Those back to the last established one are kept whatever their number.</summary>
    public const int MaxEpochs = ClusterState.HistoryLimit;

    /// <summary>The limit for first sets that are kept only for display: 256 Ki characters.</summary>
    public const int MaxText = 256 * 1024;

    /// <summary>Trims the history. Call it after adding an epoch.</summary>
    public static ImmutableArray<EpochRecord> Bounded(
        ImmutableArray<EpochRecord> epochs, IReadOnlyDictionary<NodeId, MemberInfo> members)
    {
        var established = LastEstablished(epochs);
        var surplus = Math.Min(epochs.Length - MaxEpochs, established);
        var kept = WithoutDuplicates(surplus > 0 ? epochs.RemoveRange(0, surplus) : epochs);
        return WithFewerSets(kept, members);
    }

    /// <summary>The index of the last established epoch; 0 if there is none.</summary>
    private static int LastEstablished(ImmutableArray<EpochRecord> epochs)
    {
        var last = epochs.Length - 1;
        while (last > 0 && !epochs[last].Established)
        {
            last--;
        }

        return Math.Max(0, last);
    }

    /// <summary>
    /// Epochs that were never established have to be covered by the next leader. If several have the same leader and the same ackers, the
    /// newest one is enough. The last two are always kept, because one may have taken over from the other.
    /// </summary>
    private static ImmutableArray<EpochRecord> WithoutDuplicates(ImmutableArray<EpochRecord> epochs)
    {
        for (var i = 1; i < epochs.Length - 2 && epochs.Length > MaxEpochs; i++)
        {
            var epoch = epochs[i];
            if (!epoch.Established
                && epochs.Skip(i + 1).Any(later => NeedsSamePromises(later, epoch)))
            {
                epochs = epochs.RemoveAt(i);
                i--;
            }
        }

        return epochs;
    }

    private static bool NeedsSamePromises(EpochRecord later, EpochRecord epoch) =>
        !later.Established
        && later.Leader == epoch.Leader
        && later.AcksNeeded == epoch.AcksNeeded
        && later.FirstSetUnknown == epoch.FirstSetUnknown
        && later.Ackers.SetEquals(epoch.Ackers);

    /// <summary>
    /// A GTID set may be megabytes long, and each epoch has one. Needed are the sets of epochs that have to be covered, and that of the
    /// last epoch that each member led: with it, a member that comes back knows what to cut off (R10).
    /// </summary>
    private static ImmutableArray<EpochRecord> WithFewerSets(
        ImmutableArray<EpochRecord> epochs, IReadOnlyDictionary<NodeId, MemberInfo> members)
    {
        var text = 0L;
        var led = new HashSet<NodeId>();
        var next = epochs.ToBuilder();
        var covered = LastEstablished(epochs);
        for (var i = epochs.Length - 1; i >= 0; i--)
        {
            var epoch = epochs[i];
            var isLastOfItsLeader = led.Add(epoch.Leader);
            var needed = isLastOfItsLeader && members.ContainsKey(epoch.Leader);
            if (epoch.FirstSetUnknown || needed || i >= covered)
            {
                continue;
            }

            text += epoch.FirstSet.ToString().Length;
            if (text > MaxText)
            {
                next[i] = epoch with { FirstSet = GtidSet.Empty, FirstSetUnknown = true };
            }
        }

        return next.ToImmutable();
    }
}
