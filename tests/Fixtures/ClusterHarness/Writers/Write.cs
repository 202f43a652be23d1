namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>The result of a write, as the client saw it.</summary>
internal enum WriteOutcome
{
    /// <summary>The write is committed.</summary>
    Acknowledged,

    /// <summary>The write failed with an error that mysqld returns before it writes anything.</summary>
    Refused,

    /// <summary>No reply, a broken connection or any other error. The row may or may not exist.</summary>
    Unknown,
}

/// <summary>A client's record of its single attempt to write.</summary>
/// <param name="Node">The node that answered, if the client keeps track of that.</param>
/// <param name="Session">A number that is unique to the connection.</param>
/// <param name="Sent">When the write was sent, as a timestamp of <see cref="System.Diagnostics.Stopwatch"/>, like its end.</param>
internal sealed record Write(long Id, int Node, long Session, long Sent, long Ended, WriteOutcome Outcome)
{
    /// <summary>The client's number in its group.</summary>
    public int Writer { get; init; }

    /// <summary>By the wall clock, for comparisons with the times that agents report.</summary>
    public DateTimeOffset SentAt { get; init; }

    /// <inheritdoc cref="SentAt"/>
    public DateTimeOffset EndedAt { get; init; }
}

/// <summary>The final rows of a node.</summary>
/// <param name="Rows">Ordered by the auto-increment column, which is the order in which leaders accepted them.</param>
/// <param name="Checksum">The table checksum computed by mysqld.</param>
internal sealed record HeldRows(int Node, IReadOnlyList<(long Count, long Id)> Rows, string Checksum);
