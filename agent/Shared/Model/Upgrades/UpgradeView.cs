using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

[JsonConverter(typeof(CamelCaseEnum<UpgradePhase>))]
public enum UpgradePhase
{
    /// <summary>Each node checks the new program, and one rehearses the upgrade.</summary>
    Checking,

    /// <summary>Only a check was requested, and it found no obstacle.</summary>
    Checked,

    /// <summary>The check found obstacles, or was cancelled. No node was changed.</summary>
    Refused,
    Rolling,

    /// <summary>One node stays in the old series, as the way back.</summary>
    Kept,
    Finishing,
    Finished,
    Returning,
    Returned,
}

/// <summary>What one node has found out about a new program.</summary>
/// <param name="For">The upgrade, by the time at which it began.</param>
public sealed record UpgradeCheck(long For)
{
    /// <summary>What the node is doing; null: the check is complete.</summary>
    public string? Doing { get; init; }

    /// <summary>The program's version; empty: unknown.</summary>
    public string Version { get => field ?? ""; init; }

    public ImmutableArray<string> Obstacles { get => field.IsDefault ? [] : field; init; }

    public ImmutableArray<string> Notes { get => field.IsDefault ? [] : field; init; }
}

/// <summary>The upgrade of MySQL that is under way, or the last one.</summary>
/// <param name="Revision">Grows with each step.</param>
/// <param name="Mysqld">The new program.</param>
/// <param name="To">Its version; empty: not known yet.</param>
/// <param name="Rehearser">The node that tries the upgrade on a copy of its data; null: none.</param>
/// <param name="Doing">The present step, or the result.</param>
/// <param name="Problem">Why it cannot go on without an operator; null: it can.</param>
public sealed record UpgradeView(
    long Revision, DateTimeOffset BegunAt, UpgradePhase Phase, string Mysqld, string From, string To, NodeId? Rehearser, string Doing,
    string? Problem, ImmutableArray<string> Obstacles, ImmutableArray<string> Notes)
{
    /// <summary>The node that is out of service for its change of program; null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NodeId? Changing { get; init; }
}
