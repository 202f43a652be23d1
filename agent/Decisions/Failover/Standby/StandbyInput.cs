using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>An operator's request, and how far it is.</summary>
/// <param name="Generation">The <see cref="PrimaryTerm.Generation"/> when it arrived.</param>
public sealed record StandbyCall(StandbyRequest Request, long Generation)
{
    /// <summary>The end of the primary's archive before the primary was asked; null: it was not asked yet.</summary>
    public ArchivePosition? CaughtUp { get; init; }

    /// <summary>The number of the turn that asks; 0: none.</summary>
    public long Asked { get; init; }

    /// <summary>A record or a turn that fulfils the request is on its way.</summary>
    public bool IsBegun { get; init; }
}

/// <summary>What the leader of an established epoch knows when it decides about standbys.</summary>
/// <param name="Seen">The newest turn that this node has read.</param>
public sealed record StandbyInput(ClusterState State, StandbyRecord Record, PrimaryTerm Seen)
{
    /// <summary>For how long that has been the newest one.</summary>
    public TimeSpan SeenFor { get; init; }

    /// <summary>The last attempt to read the turns has succeeded.</summary>
    public bool ReachesBackups { get; init; }

    /// <summary>This run of the leader's agent has logged the record in this epoch, so no other proposal can still be applied.</summary>
    public bool OwnsRecord { get; init; }

    public required GtidSet Executed { get; init; }

    /// <summary>The cluster's own backups have a base copy.</summary>
    public bool HasBaseCopy { get; init; }

    public DateTimeOffset WallClock { get; init; }

    public StandbyCall? Call { get; init; }

    public StandbyRules Rules { get; init; } = StandbyRules.All;

    public string Self => State.ClusterId;

    /// <summary>The record may be newer than what this node has read.</summary>
    public PrimaryTerm Newest => Seen.Number >= Record.Turn.Number ? Seen : Record.Turn;
}

/// <summary>What the leader does next. It has a record or a step, or neither.</summary>
public sealed record StandbyMove
{
    public static readonly StandbyMove None = new();

    /// <summary>The record to log.</summary>
    public StandbyRecord? Record { get; init; }

    public StandbyStep? Step { get; init; }

    /// <summary>The turn to append.</summary>
    public PrimaryTerm? Turn { get; init; }

    /// <summary>The step is repeated for as long as nothing changes, so it runs with pauses.</summary>
    public bool IsRoutine { get; init; }

    /// <summary>The new state of the request.</summary>
    public StandbyCall? Call { get; init; }

    /// <summary>It ends the request.</summary>
    public OperatorAnswer? Answer { get; init; }

    internal static StandbyMove Log(StandbyRecord record) => new() { Record = record };

    internal static StandbyMove Run(StandbyStep step) => new() { Step = step };

    internal static StandbyMove Repeat(StandbyStep step) => new() { Step = step, IsRoutine = true };

    internal static StandbyMove Append(PrimaryTerm turn) => new() { Step = StandbyStep.Append, Turn = turn };

    internal static StandbyMove Refuse(Reason why, PromotionView? data = null) =>
        new() { Answer = new OperatorAnswer(OperatorOutcome.Refused, why) { Promotion = data } };

    internal static StandbyMove Refuse(string why) => Refuse(new Reason(RequestCodes.Standby, why));

    internal static StandbyMove Done(string text, PromotionView? data = null) =>
        new() { Answer = new OperatorAnswer(OperatorOutcome.Done, new Reason(RequestCodes.Standby, text)) { Promotion = data } };
}
