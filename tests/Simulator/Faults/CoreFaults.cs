namespace MySqlHa.Tests.Simulator;

/// <summary>Bugs of the core that do more than omit a rule. <see cref="Saboteur"/> plants them, so the agent lacks their code.</summary>
internal sealed record CoreFaults
{
    public static readonly CoreFaults None = new();

    /// <summary>The first member ignores each tenth entry of the log.</summary>
    public bool SkipsCommands { get; init; }

    /// <summary>A snapshot lacks the cluster's settings.</summary>
    public bool DropsSettingsFromSnapshots { get; init; }

    /// <summary>A new epoch gets the number of the closed one.</summary>
    public bool ReusesEpochNumbers { get; init; }

    /// <summary>New ackers are written into the open epoch.</summary>
    public bool ChangesAckersInPlace { get; init; }

    /// <summary>The ackers of a new epoch are only the voters that have promised.</summary>
    public bool PromisersAck { get; init; }

    /// <summary>R9: commits and failovers count on one acknowledgement, however many ackers there are.</summary>
    public bool NeedsOneAck { get; init; }

    /// <summary>R2: a failover is content with one promise less than it needs.</summary>
    public bool NeedsOnePromiseLess { get; init; }

    /// <summary>R1: promises are not on the disk.</summary>
    public bool ForgetsPromises { get; init; }

    /// <summary>R1: a leader releases a closed epoch although its mysqld still runs.</summary>
    public bool ReleasesUnfenced { get; init; }

    /// <summary>R8: a restarted agent releases its epoch if it finds mysqld read-only.</summary>
    public bool ReleasesUnproven { get; init; }

    /// <summary>A lease is granted before a majority has confirmed the controller.</summary>
    public bool GrantsWithoutQuorum { get; init; }

    /// <summary>A lease begins when the answer arrives.</summary>
    public bool CountsLeaseFromAnswer { get; init; }

    /// <summary>A mysqld that is slow to answer is killed.</summary>
    public bool KillsSlowServers { get; init; }

    /// <summary>R9: a leader whose commits need no acknowledgement cuts them off before a start.</summary>
    public bool CutsTailOfSingleNode { get; init; }

    /// <summary>Without a leader, clients are sent to the last one.</summary>
    public bool KeepsLastWriter { get; init; }

    /// <summary>The servers for readers never change.</summary>
    public bool KeepsFirstReaders { get; init; }

    /// <summary>A setting that is unset keeps its value.</summary>
    public bool KeepsUnsetValues { get; init; }

    /// <summary>R25: a primary that has released its turn opens again without writing a later one.</summary>
    public bool ReopensWithoutTurn { get; init; }
}
