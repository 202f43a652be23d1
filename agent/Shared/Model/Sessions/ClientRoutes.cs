using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>A server to which clients can be connected.</summary>
public sealed record RouteTarget(NodeId Node, string Name, string Host, int Port)
{
    /// <summary>The source of a link is no node.</summary>
    public bool IsSource() => Node == default;
}

/// <summary>
/// The servers to which a node's proxy connects clients, as far as the node knows. The routes need not be right for safety: each server's
/// own agent decides whether the server accepts writes.
/// </summary>
/// <param name="Epoch">
/// The open epoch, to which connections to the leader belong; 0: there is none, or its leader has stopped for a switchover.
/// </param>
/// <param name="Writer">The leader of that epoch, if it reports that it is writable; null: not known now.</param>
/// <param name="Readers">The followers for new readers.</param>
/// <param name="Serving">All members whose mysqld serves clients. Readers keep their connections there.</param>
public sealed record ClientRoutes(
    long Epoch, RouteTarget? Writer, ImmutableArray<RouteTarget> Readers, ImmutableArray<NodeId> Serving)
{
    public static readonly ClientRoutes None = new(0, null, [], []);

    /// <summary>
    /// The leader of the open epoch, if it lets clients in but is not yet known to be writable: clients may begin to log in there.
    /// </summary>
    public RouteTarget? Next { get; init; }

    /// <summary>
    /// The next leader of a switchover for which everything is ready. New clients log in there, and some of the present leader's clients
    /// are disconnected so that they do too. Null: there is none.
    /// </summary>
    public RouteTarget? Successor { get; init; }

    /// <summary>The epoch that the successor will lead; 0: there is none.</summary>
    public long SuccessorEpoch { get; init; }

    /// <summary>
    /// The followers for readers of the binary log, in the order in which they are tried: this node's own mysqld, or the agents of
    /// other nodes. Only a server's own agent knows in time that it is promoted, so no proxy connects such a reader to another's mysqld.
    /// </summary>
    public ImmutableArray<RouteTarget> BinlogSources { get; init; } = [];

    /// <summary>The followers that are too far behind for the readers that they have.</summary>
    public ImmutableArray<StaleServer> Stale { get; init; } = [];

    public bool Equals(ClientRoutes? other) =>
        other is not null && Epoch == other.Epoch && Writer == other.Writer && Next == other.Next && Successor == other.Successor
        && SuccessorEpoch == other.SuccessorEpoch && BinlogSources.SequenceEqual(other.BinlogSources)
        && Readers.SequenceEqual(other.Readers) && Serving.SequenceEqual(other.Serving) && Stale.SequenceEqual(other.Stale);

    public override int GetHashCode() => HashCode.Combine(Epoch, Writer, Readers.Length, Serving.Length);
}
