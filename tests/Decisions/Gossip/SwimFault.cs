namespace MySqlHa.Tests.Decisions.Gossip;

/// <summary>Bugs that <see cref="SwimSaboteur"/> plants, to show that the checkers find them.</summary>
internal enum SwimFault
{
    None,

    /// <summary>An accused member does not refute the accusation.</summary>
    NoRefutation,

    /// <summary>Nobody else is asked before a member is suspected.</summary>
    NoIndirectProbes,

    /// <summary>Suspects stay suspects.</summary>
    SuspicionNeverEnds,

    /// <summary>The last update received wins, however old it is.</summary>
    OldOverwritesNew,

    /// <summary>Confirmed members and seeds are never asked again.</summary>
    NoRejoin,

    /// <summary>Somebody else's incarnation is raised when it is suspected.</summary>
    RaisesOthersIncarnation,

    /// <summary>Updates are added to a datagram without checking its size.</summary>
    IgnoresSize,

    /// <summary>Time that this node slept counts as the others' silence.</summary>
    CountsSleep,

    /// <summary>Another node's claim that a member is dead is accepted at once.</summary>
    BelievesHearsay,

    /// <summary>A member's new facts are ignored.</summary>
    KeepsOldFacts,

    /// <summary>A restarted member keeps its low incarnation though others hold a higher one.</summary>
    ForgetsFormerLife,

    /// <summary>Each member sends each update only once, however large the ring is.</summary>
    TellsOnce,

    /// <summary>Updates about other members are not forwarded.</summary>
    PassesNothingOn,

    /// <summary>Whole tables are exchanged, even if they are equal.</summary>
    ComparesNothing,

    /// <summary>Every member asks each suspect in each period, however many members there are.</summary>
    AllHearSuspects,
}
