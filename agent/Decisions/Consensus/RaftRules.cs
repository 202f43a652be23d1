namespace MySqlHa.Consensus;

/// <summary>
/// Rules of Raft. All are in force in a running agent. Tests switch one off at a time, to show that a checker notices.
/// </summary>
internal sealed record RaftRules
{
    public static readonly RaftRules All = new();

    /// <summary>A node votes once in a term.</summary>
    public bool VoteOnce { get; init; } = true;

    /// <summary>A vote is on the disk before it is sent.</summary>
    public bool KeepVote { get; init; } = true;

    /// <summary>A node votes for a candidate whose log is at least as new as its own.</summary>
    public bool VoteForCurrentLogs { get; init; } = true;

    /// <summary>Only entries of the leader's own term are committed by counting copies (Raft, figure 8).</summary>
    public bool CountOwnTermOnly { get; init; } = true;

    /// <summary>A leader answers reads after an entry of its own term is committed.</summary>
    public bool ReadAfterOwnCommit { get; init; } = true;

    /// <summary>A node that has just heard from a leader does not vote.</summary>
    public bool HonourLeader { get; init; } = true;

    /// <summary>A leader that no majority answers steps down.</summary>
    public bool StepDownWithoutQuorum { get; init; } = true;

    /// <summary>Entries are accepted only if the one before them matches.</summary>
    public bool CheckConsistency { get; init; } = true;

    /// <summary>Entries are on the disk before they are acknowledged.</summary>
    public bool KeepBeforeAcknowledging { get; init; } = true;

    /// <summary>Learners do not count towards a majority.</summary>
    public bool CountVotersOnly { get; init; } = true;

    /// <summary>The configuration changes only after the earlier change, and an entry of this term, are committed.</summary>
    public bool OneChangeAtATime { get; init; } = true;

    /// <summary>A configuration that was cut from the log is no longer in force.</summary>
    public bool RestoreConfiguration { get; init; } = true;

    /// <summary>A snapshot that the log already contains removes no entry after it.</summary>
    public bool KeepNewerEntries { get; init; } = true;
}
