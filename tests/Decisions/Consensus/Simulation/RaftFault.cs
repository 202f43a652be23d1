namespace MySqlHa.Tests.Decisions.Consensus.Simulation;

/// <summary>Bugs that do more than omit a rule. <see cref="RaftSaboteur"/> plants them, so the agent does not contain them.</summary>
internal enum RaftFault
{
    None,

    /// <summary>A read is answered before a majority has confirmed the leader.</summary>
    AnswersReadsAtOnce,

    /// <summary>A confirmation from before the request counts.</summary>
    ReusesConfirmation,

    /// <summary>The log is cut after the entries of a message, although nothing differs.</summary>
    CutsAfterMessage,

    /// <summary>A follower commits further than the message proved its log to be equal.</summary>
    CommitsBeyondProof,
}
