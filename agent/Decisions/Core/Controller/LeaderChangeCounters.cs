using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Counts changes of leader, from the entries of the Raft log in order. Entries that this node has applied before are not counted again,
/// but may be needed to understand later ones.
/// </summary>
internal sealed class LeaderChangeCounters
{
    // The epoch that the present change of leader leads to, or led to, and what kind of change it is.
    private (long Epoch, ChangeKind Kind) _change;

    public LeaderChanges Counts { get; private set; } = LeaderChanges.None;

    public void Applied(ClusterState before, ClusterCommand command, bool news)
    {
        var current = before.Current;
        switch (command)
        {
            case CloseEpoch or HandOver when current is not null:
                Count(news && current is { Established: false, Number: > 1 }, KindOf(current.Number), ChangeOutcome.Abandoned);
                _change = (current.Number + 1, IntendedKind(before, current));
                break;
            case EstablishEpoch { Epoch: > 1 } established:
                Count(news, KindOf(established.Epoch), ChangeOutcome.Established);
                break;
            case DropSwitchover drop when current is not null:
                Count(news, IntendedKind(before, current), drop.Cancelled ? ChangeOutcome.Cancelled : ChangeOutcome.Dropped);
                break;
            case DropPlan drop:
                Count(news, ChangeKind.Switchover, drop.Cancelled ? ChangeOutcome.Cancelled : ChangeOutcome.Dropped);
                break;
            case NotePhases note when news:
                Count(note.Epoch, note.Phases);
                break;
        }
    }

    /// <summary>
    /// For a node that was away and restores a snapshot: epochs that it had not heard of count as new. A new member counts none.
    /// </summary>
    public void Restored(ClusterState before, ClusterState after)
    {
        if (before.Current is not { } known)
        {
            return;
        }

        foreach (var epoch in after.Epochs.Where(e => e.Number >= known.Number && e.Number > 1))
        {
            var heard = epoch.Number == known.Number;
            Count(epoch.Established && !(heard && known.Established), KindOf(epoch), ChangeOutcome.Established);
            if (epoch.Phases is { } phases && !(heard && known.Phases is not null))
            {
                Count(epoch.Number, phases);
            }
        }
    }

    private static ChangeKind IntendedKind(ClusterState before, EpochRecord current) =>
        before.Switchover?.Epoch != current.Number ? ChangeKind.Failover
        : before.Switchover.Target == current.Leader ? ChangeKind.Members
        : ChangeKind.Switchover;

    private ChangeKind KindOf(long epoch) => _change.Epoch == epoch ? _change.Kind : ChangeKind.Failover;

    private ChangeKind KindOf(EpochRecord epoch) => epoch.HandedOver ? ChangeKind.Switchover : KindOf(epoch.Number);

    private void Count(bool news, ChangeKind kind, ChangeOutcome outcome) => Counts = news ? Counts.With(kind, outcome) : Counts;

    private void Count(long epoch, EpochPhases phases)
    {
        var kind = KindOf(epoch);
        ChangeCause? cause = phases.Zero switch
        {
            _ when kind == ChangeKind.Members => null,
            PhaseZero.MysqldEnd => ChangeCause.Crash,
            PhaseZero.Known => ChangeCause.Loss,
            PhaseZero.Asked => kind == ChangeKind.Switchover ? ChangeCause.Switchover : ChangeCause.Forced,
            // If nobody saw what happened before the epoch was closed, its times cannot be compared with others.
            _ => null,
        };
        Counts = cause is { } known ? Counts.With(known, phases) : Counts;
    }
}
