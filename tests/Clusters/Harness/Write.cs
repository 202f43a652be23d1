namespace MySqlHa.Tests.Clusters.Harness;

/// <summary>The result of a write, as the client saw it.</summary>
internal enum WriteStatus
{
    /// <summary>The write is committed.</summary>
    Done,

    /// <summary>The write failed with an error that mysqld returns before it writes anything.</summary>
    Refused,

    /// <summary>No reply, a broken connection or any other error. The row may or may not exist.</summary>
    Unknown,
}

/// <summary>A client's record of its single attempt to write a row.</summary>
/// <param name="Session">A number that is unique to the connection.</param>
/// <param name="Sent">When the write was sent, on the same clock as its end.</param>
internal sealed record Write(long Id, int Node, long Session, long Sent, long Ended, WriteStatus WriteStatus);

/// <summary>The final rows of a node.</summary>
/// <param name="Rows">Ordered by the auto-increment column, which is the order in which leaders accepted them.</param>
/// <param name="Checksum">The table checksum computed by mysqld.</param>
internal sealed record HeldRows(int Node, IReadOnlyList<(long Count, long Id)> Rows, string Checksum);
