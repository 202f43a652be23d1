using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>The rolling restart that is under way, or the last one. All times are by the controller's wall clock.</summary>
public sealed record RollingView
{
    /// <summary>Null: there never was one.</summary>
    public DateTimeOffset? BegunAt { get; init; }

    /// <summary>The owner of the token that requested it; empty: no token was needed.</summary>
    public string By { get => field ?? ""; init; }

    /// <summary>It also restarts members that need no restart.</summary>
    public bool All { get; init; }

    /// <summary>It reboots the machines.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Reboots { get; init; }

    /// <summary>The maintenance window has begun it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool InWindow { get; init; }

    /// <summary>What a rolling reboot does or waits for now; null: nothing, or it is between two steps.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Doing { get; init; }

    public bool UnderWay { get; init; }

    /// <summary>The controller that runs it; null: there never was one.</summary>
    public NodeId? Driver { get; init; }

    /// <summary>Why it ends after the current step; null: it does not.</summary>
    public Reason? Stopping { get; init; }

    /// <summary>In order; the last one may be under way.</summary>
    public ImmutableArray<RollingStepView> Steps { get => field.IsDefault ? [] : field; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>How it ended; null: it is under way, or there never was one. Refused: it stopped, with the reason.</summary>
    public OperatorAnswer? End { get; init; }

    /// <summary>What the same request does after an interruption: "continues with the remaining nodes".</summary>
    /// <param name="all">The request is for all members.</param>
    /// <param name="verb">"restart" or "reboot".</param>
    public static string AskedAgain(bool all, string verb) => all
        ? $"{verb}s all nodes again; without --all it continues with those that need a {verb}"
        : "continues with the remaining nodes";
}

/// <summary>One step of a rolling restart.</summary>
/// <param name="HandsOver">
/// The member leads and hands over, so that its mysqld can be restarted next; otherwise its mysqld is restarted.
/// </param>
/// <param name="EndedAt">When the member followed again; null: the step is under way, or the rolling restart ended in it.</param>
/// <param name="Leader">The new leader after the hand-over.</param>
public sealed record RollingStepView(
    NodeId Node, string Name, bool HandsOver, DateTimeOffset BeganAt, DateTimeOffset? EndedAt, string? Leader)
{
    /// <summary>Which sessions the restart waits for, or ends; null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Clients { get; init; }
}
