using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// A simulated transaction: its GTID, content and server_id. Two different transactions with one GTID are a corruption that MySQL would not
/// detect.
/// </summary>
/// <param name="Content">The row; 0: it changes no data by itself.</param>
/// <param name="Xa">Set if this is a step of an XA transaction.</param>
internal sealed record Transaction(string Source, long Number, long Content, int ServerId, XaStep? Xa = null)
{
    public GtidSet Gtid { get; } = GtidSet.Of(Source, Number);

    /// <summary>Null unless this is DDL. DDL has a content number like a row, so the checkers track it in the same way.</summary>
    public Ddl? Ddl { get; init; }

    /// <summary>Null: it is so small that it takes no time of its own.</summary>
    public TransactionSize? Size { get; init; }

    /// <summary>The id of the proxy's connection that committed it; 0: another client did.</summary>
    public uint Connection { get; init; }

    /// <summary>When the source of a link committed it; null: it began in the cluster.</summary>
    public Instant? OriginalCommit { get; init; }
}

/// <summary>How long a large transaction takes to send and to apply. Rows without a key are quick to send, and slow to apply.</summary>
internal sealed record TransactionSize(TimeSpan Sending, TimeSpan Applying);

/// <param name="Commit">Null: XA PREPARE.</param>
internal sealed record XaStep(string Branch, bool? Commit);
