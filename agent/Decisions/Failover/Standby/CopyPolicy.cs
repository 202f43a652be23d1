using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// R26: how a complete copy becomes a standby's data. The leader that has made it ends its epoch, exchanges its data directory, and leads
/// the next epoch. The others are cloned from it. If it fails before, they go on with the old data.
/// </summary>
internal static class CopyPolicy
{
    public static MysqldAction? Stop(MysqldInput input) => Due(input) is null
        ? null
        : Fencing.Kill(RequestCodes.Standby, "a new copy of the primary's data replaces that of this node");

    /// <summary>While mysqld is down.</summary>
    public static MysqldAction? Install(MysqldInput input)
    {
        var lost = input.State.Standby?.Lost?.Transactions ?? GtidSet.Empty;
        return Due(input) is { } copy
            ? new MysqldAction.InstallCopy(copy.Mark, lost, new Reason(RequestCodes.Standby, "the new copy becomes this node's data"))
            : null;
    }

    /// <summary>Null: the next leader is chosen as usual.</summary>
    public static ControllerDecision? ChooseHolder(ControllerInput input, EpochRecord closed)
    {
        if (input.State.Standby?.Staged is not { } copy || input.LossAccepted is not null)
        {
            return null;
        }

        if (input.ReportOf(copy.Node) is not { CannotStart: false, DiskFull: false } holder || !input.Voters.Contains(copy.Node))
        {
            return null;
        }

        if (!LeaderSelection.CanLeadWithLoss(holder, closed))
        {
            // R10: a holder that has crashed in a later epoch stays down until its successor is known.
            var awaitsSuccessor = closed.Number > input.State.Standby.Epoch && holder.Mysqld != MysqldState.Running;
            var why = new Reason(RequestCodes.Standby, $"{input.NameOf(copy.Node)} starts with the new copy");
            return awaitsSuccessor ? null : ControllerDecision.Wait(why);
        }

        var next = ControllerPolicy.NewEpoch(input, closed.Number + 1, holder, "a new copy of the primary's data is complete");
        return holder.Status!.Executed.Contains(copy.Mark) ? ControllerDecision.Propose(new OpenEpoch(next)) : null;
    }

    /// <summary>For a follower. Only the node with the copy archives what the old data had beyond it.</summary>
    /// <param name="first">What the leader held when the epoch began.</param>
    public static MysqldAction? CloneOldData(MysqldInput input, EpochRecord open, GtidSet first)
    {
        GtidSet?[] marks = [input.State.Standby?.Staged?.Mark, input.State.Standby?.Mark];
        var lacksCopy = marks.Any(mark => mark is not null && first.Contains(mark) && !input.Mysqld.Status!.Holds.Contains(mark));
        return lacksCopy
            ? ClonePolicy.Reseed(
                input, open, GtidSet.Empty, new Reason(RequestCodes.Standby, "the leader has a new copy of the primary's data"))
            : null;
    }

    private static StagedCopy? Due(MysqldInput input)
    {
        if (input.State.Standby is not { Staged: { } copy } record || StandbyGate.IsBehind(input.State, input.Local))
        {
            return null;
        }

        var isOwn = copy.Node == input.Self && record.Epoch == input.State.Current?.Number;
        return isOwn && !copy.Mark.Equals(input.Local.InstalledCopy) ? copy : null;
    }
}
