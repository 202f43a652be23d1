using System.Text.Json.Serialization;

namespace MySqlHa.Failover;

/// <summary>A node that belongs to no cluster and asks to join this one.</summary>
/// <param name="HasData">Its data directory is not empty, and that data does not belong to this cluster.</param>
public sealed record Newcomer(MemberInfo Info, bool HasData)
{
    /// <summary>The controller adds it from gossip; null: not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AgentVersion { get; init; }

    /// <summary>Such an agent would let clients write on a standby that it leads.</summary>
    internal bool IgnoresStandbys() => Version.TryParse(AgentVersion?.Split('-', '+')[0], out var version) && version < new Version(0, 5);
}
