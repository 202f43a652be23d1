using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>A connection to a follower that runs a long statement, or has a snapshot open.</summary>
/// <param name="Host">The client's address, or its name if the server resolves names.</param>
/// <param name="Port">The client's port.</param>
/// <param name="Snapshot">Tells its snapshot from the connection's next one; null: it has none.</param>
public sealed record OpenRead(string Host, int Port, string? Snapshot);

/// <summary>A follower that is too far behind. Its readers are closed, but may end what they have begun.</summary>
/// <param name="Reads">They stay open while they are idle. Only those with a snapshot may also begin statements.</param>
public sealed record StaleServer(NodeId Node, ImmutableArray<OpenRead> Reads)
{
    public bool Equals(StaleServer? other) => other is not null && Node == other.Node && Reads.SequenceEqual(other.Reads);

    public override int GetHashCode() => HashCode.Combine(Node, Reads.Length);
}
