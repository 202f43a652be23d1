using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>A node that belongs to no cluster and asks to join this one.</summary>
/// <param name="HasData">Its data directory is not empty, and that data does not belong to this cluster.</param>
public sealed record Newcomer(MemberInfo Info, bool HasData);
