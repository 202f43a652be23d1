using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>What the leader last saw of the link.</summary>
public sealed record LinkProgress
{
    /// <summary>Shares from 0 to 1. Until they reach 1 they rest on MySQL's estimates of the tables' sizes.</summary>
    public double? Copied { get; init; }
    public double? Compared { get; init; }

    /// <summary>How long the copy or the comparison will still take.</summary>
    public double? SecondsLeft { get; init; }

    /// <summary>The end of the last comparison, if it found everything equal.</summary>
    public DateTimeOffset? EqualAt { get; init; }

    /// <summary>How far the side that follows is behind; null: not known.</summary>
    public double? LagSeconds { get; init; }

    /// <summary>The transaction that cannot be applied.</summary>
    public string? StoppedAt { get; init; }

    public string? Problem { get; init; }

    /// <summary>What prevents a switch, or after it the way back.</summary>
    public ImmutableArray<string> WaitsFor { get => field.IsDefault ? [] : field; init; }

    /// <summary>The copy stands still for the reason in <see cref="WaitsFor"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsBlocked { get; init; }
}

/// <summary>The link, for people and scripts.</summary>
/// <param name="ReadOnly">The link keeps clients from writing on the cluster.</param>
/// <param name="WaitsFor">Empty: nothing is known that prevents a switch, or after it the way back.</param>
public sealed record LinkView(LinkPhase Phase, string Source, bool ReadOnly, string Summary, ImmutableArray<string> WaitsFor)
{
    public double? Copied { get; init; }
    public double? Compared { get; init; }
    public double? SecondsLeft { get; init; }
    public DateTimeOffset? EqualAt { get; init; }
    public double? LagSeconds { get; init; }
    public string? StoppedAt { get; init; }
    public string? Problem { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsBlocked { get; init; }

    /// <summary>Null: there is no link.</summary>
    public static LinkView? Of(LinkRecord? link, LinkProgress? seen) => link is null or { Phase: LinkPhase.Ended } ? null
        : new LinkView(
            link.Phase, link.Source.ToString(), link.KeepsClusterReadOnly(), SummaryOf(link),
            seen?.WaitsFor ?? ["the leader has not reported on the link yet"])
        {
            Copied = seen?.Copied,
            Compared = seen?.Compared,
            SecondsLeft = seen?.SecondsLeft,
            EqualAt = seen?.EqualAt,
            LagSeconds = seen?.LagSeconds,
            StoppedAt = seen?.StoppedAt,
            Problem = seen?.Problem,
            IsBlocked = seen?.IsBlocked == true,
        };

    public static string SummaryOf(LinkRecord link) => link.Phase switch
    {
        LinkPhase.Starting or LinkPhase.Copying => $"{link.Source} takes the writes, and is being copied",
        LinkPhase.Following when link.Locks is null => $"{link.Source} takes the writes, and the cluster is its replica",
        LinkPhase.Following or LinkPhase.Returning => $"writes are paused while they return to {link.Source}",
        LinkPhase.Switching => $"writes are paused while they move from {link.Source} to the cluster",
        LinkPhase.Leading => $"the cluster takes the writes, and {link.Source} is {(link.Shared is null ? "locked" : "its replica")}",
        _ => $"the link to {link.Source} has ended",
    };
}

/// <summary>The result of <see cref="LinkAction.Check"/>. Each sentence has its remedy.</summary>
/// <param name="Obstacles">What prevents the start.</param>
/// <param name="BeforeSwitch">What prevents only the switch.</param>
/// <param name="WayBack">What keeps the source from following after the switch.</param>
public sealed record LinkFindings(
    ImmutableArray<string> Obstacles,
    [property: JsonPropertyName("beforeSwitch")] ImmutableArray<string> BeforeSwitch, // a refusal would otherwise use snake case
    [property: JsonPropertyName("wayBack")] ImmutableArray<string> WayBack,
    ImmutableArray<string> Notes);
