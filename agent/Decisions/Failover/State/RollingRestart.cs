using System.Collections.Immutable;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// The last rolling restart, under way or ended. It is part of the replicated state, so that the next controller can continue it and every
/// node can show it.
/// </summary>
public sealed record RollingRestart
{
    /// <summary>Grows by one with each change, also from one rolling restart to the next.</summary>
    public required long Revision { get; init; }

    /// <summary>When it was requested. This and all other times here are Unix milliseconds by the controller's wall clock.</summary>
    public required long At { get; init; }

    /// <summary>The owner of the token that requested it; empty: no token was needed.</summary>
    public string By { get => field ?? ""; init; }

    /// <summary>Also restart members that need no restart.</summary>
    public bool All { get; init; }

    /// <summary>R28: the controller has begun it, for the members that run in another time zone.</summary>
    public bool ForZone { get; init; }

    /// <summary>Null: only the mysqlds are restarted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RebootRun? Reboot { get; init; }

    /// <summary>How each step treats busy clients; null: the operator did not say.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClientGrace? Clients { get; init; }

    /// <summary>The controller that runs it. After a change of controller the new one continues it only if this one is alive.</summary>
    public required NodeId Driver { get; init; }

    /// <summary>The request in the audit trail: the node that received it, and the number of the call there; 0: it is not there.</summary>
    public NodeId Via { get; init; }
    public long Call { get; init; }

    /// <summary>Why it ends after the current step; null: it continues.</summary>
    public Reason? Stopping { get; init; }

    /// <summary>In order; the last one may be under way.</summary>
    public ImmutableArray<RollingStep> Steps { get => field.IsDefault ? [] : field; init; }

    /// <summary>0: it is under way.</summary>
    public long EndedAt { get; init; }

    /// <summary>How it ended; null: it is under way.</summary>
    public OperatorAnswer? End { get; init; }

    public RollingStep? UnderWay => Steps is [.., { EndedAt: 0 } step] ? step : null;

    /// <summary>The members whose mysqld was restarted.</summary>
    public IEnumerable<NodeId> Done =>
        Steps.Where(s => s is { HandsOver: false, EndedAt: > 0 }).Select(s => s.Node);

    /// <summary>The command's name, for messages.</summary>
    public string Verb() => Reboot is null ? "restart" : "reboot";

    /// <summary>The reboot that keeps this member out of service; null: none.</summary>
    public RebootStep? RebootOf(NodeId node) =>
        EndedAt == 0 && UnderWay is { } step && step.Node == node ? step.Reboot : null;

    /// <summary>The step whose node ended the rolling reboot by not returning, until that node serves again.</summary>
    public RollingStep? NotReturned() =>
        Reboot is not null && End?.Reason.Is(RequestCodes.NotBack) == true ? UnderWay : null;

    public RollingRestart With(RollingStep step) =>
        this with { Steps = Steps.SetItem(Steps.Length - 1, step) };
}

/// <summary>One step: the mysqld of a member is restarted, or a leader hands over so that its mysqld can be restarted next.</summary>
public sealed record RollingStep(NodeId Node, bool HandsOver, long BeganAt)
{
    /// <summary>
    /// For a restart: the number of the order to the node's agent. For a hand-over: the epoch that it ends. 0: nothing was ordered yet.
    /// </summary>
    public long Token { get; init; }

    /// <summary>For a restart: the process id of the old mysqld.</summary>
    public int Pid { get; init; }

    /// <summary>For a restart: the version of the configuration when it was ordered. A later version may need another restart.</summary>
    public long Settings { get; init; }

    /// <summary>For a restart: which sessions it waits for, or ends; null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Clients { get; init; }

    /// <summary>0: it is under way.</summary>
    public long EndedAt { get; init; }

    /// <summary>Null: the step reboots no machine.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RebootStep? Reboot { get; init; }

    /// <summary>For a hand-over: the new leader.</summary>
    public NodeId? Leader { get; init; }
}

/// <summary>The next state of a rolling restart. It is ignored unless it follows the current revision.</summary>
/// <param name="Text">The text of the event about it; empty: there is no event.</param>
public sealed record SetRolling(RollingRestart Next, string Text) : ClusterCommand;
