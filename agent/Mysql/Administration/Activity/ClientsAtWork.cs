using System.Collections.Immutable;

namespace MySqlHa.Administration;

/// <summary>The busy sessions of a leader's clients.</summary>
/// <param name="Commit">The largest commit under way, and how many rows it changed; null: none is large.</param>
/// <param name="Prepared">Prepared XA transactions, named as XA COMMIT takes them.</param>
public sealed record ClientsAtWork(
    ImmutableArray<ServerSession> Sessions,
    (ServerSession Session, long Rows)? Commit,
    ImmutableArray<(string Xid, long Milliseconds)> Prepared)
{
    /// <summary>Threads that apply or roll back a long transaction of a link, a primary or the former leader.</summary>
    public ImmutableArray<ServerSession> Appliers { get; init; } = [];
}
