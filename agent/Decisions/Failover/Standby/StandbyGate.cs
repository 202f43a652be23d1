using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R25: when a leader keeps its clients from writing, because another cluster may take writes.</summary>
public static class StandbyGate
{
    /// <summary>A restarted agent may not have applied the revision yet on which it has acted.</summary>
    public static bool IsBehind(ClusterState state, LocalRecord local) => (state.Standby?.Revision ?? 0) < local.StandbyRevision;

    /// <summary>A cluster without a record has never heard of a standby.</summary>
    public static StandbyRecord RecordOf(ClusterState state) => state.Standby ?? StandbyRecord.OfFirstPrimary(state.ClusterId);

    /// <summary>Whether a leader must not open.</summary>
    internal static bool KeepsReadOnly(MysqldInput input)
    {
        var rules = input.StandbyRules;
        var record = input.State.Standby;
        var isNotPrimary = record?.KeepsReadOnly() == true && rules.OnlyPrimaryWrites;
        var phaseIsUnknown = IsBehind(input.State, input.Local) && rules.RememberStandby;
        var mayBeReplaced = record is { Turn.Standbys.IsEmpty: false } && !input.PrimaryTermIsChecked && rules.ReadTurnBeforeOpening;
        return isNotPrimary || phaseIsUnknown || mayBeReplaced || IsReplaced(input);
    }

    /// <summary>Whether an open leader has to close at once. In a planned promotion a step closes it, which may fail.</summary>
    internal static bool MustClose(MysqldInput input)
    {
        var isStandby = input.State.Standby is { Phase: not (StandbyPhase.Primary or StandbyPhase.Closing) }
            && input.StandbyRules.OnlyPrimaryWrites;
        return (isStandby || IsReplaced(input)) && !IsBehind(input.State, input.Local);
    }

    /// <summary>This needs no log entry, so it also works before the first record.</summary>
    private static bool IsReplaced(MysqldInput input) => input.Turn is { } seen
        && seen.Primary != input.State.ClusterId
        && StandbyPolicy.Supersedes(seen, RecordOf(input.State))
        && input.StandbyRules.CloseWhenReplaced;
}
