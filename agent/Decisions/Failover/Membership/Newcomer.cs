using System.Text.Json.Serialization;

namespace MySqlHa.Failover;

/// <summary>A node that belongs to no cluster and asks to join this one.</summary>
/// <param name="HasData">Its data directory is not empty, and that data does not belong to this cluster.</param>
public sealed record Newcomer(MemberInfo Info, bool HasData)
{
    /// <summary>The controller adds it from gossip; null: not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AgentVersion { get; init; }

    /// <summary>Only members report what they understand (<see cref="MemberReport.Oldest"/>), so a newcomer's version decides.</summary>
    internal bool IsOlder() => Version.TryParse(AgentVersion?.Split('-', '+')[0], out var version) && version < new Version(0, 6);
}
