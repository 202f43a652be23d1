namespace MySqlHa.Failover;

/// <summary>The rules for standbys. Only tests switch one off, to show that it is needed.</summary>
public sealed record StandbyRules
{
    public static readonly StandbyRules All = new();

    internal StandbyRules()
    {
    }

    /// <summary>R25: only a primary lets clients write, and runs events.</summary>
    public bool OnlyPrimaryWrites { get; internal init; } = true;

    /// <summary>R25: a primary closes when it sees that another cluster was promoted.</summary>
    public bool CloseWhenReplaced { get; internal init; } = true;

    /// <summary>R25: a primary with a standby opens only if it has just read the turn, or is cut off from the backups.</summary>
    public bool ReadTurnBeforeOpening { get; internal init; } = true;

    /// <summary>R25: a restarted agent opens nothing by an older record than the one on which it has acted.</summary>
    public bool RememberStandby { get; internal init; } = true;

    /// <summary>R25: in a planned promotion, the standby first applies the primary's final set.</summary>
    public bool ApplyFinalSet { get; internal init; } = true;

    /// <summary>R25: while its primary runs, a standby with other rows or settings is promoted only if the operator accepts that.</summary>
    public bool RefuseDifferent { get; internal init; } = true;

    /// <summary>R25: a standby opens only if no other cluster has written its turn first.</summary>
    public bool WinTurn { get; internal init; } = true;

    /// <summary>R26: a cluster whose transactions differ from those of a new primary is copied again.</summary>
    public bool CopyDivergedData { get; internal init; } = true;

    /// <summary>R26: after an accepted loss a standby's position may be ahead of its data, so it is copied again.</summary>
    public bool CopyStandbyAfterLoss { get; internal init; } = true;

    /// <summary>R26: a standby follows from a copy's position only if its leader has that copy.</summary>
    public bool RequireCopyMark { get; internal init; } = true;
}
