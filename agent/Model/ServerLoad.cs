namespace MySqlHa.Model;

/// <summary>What the statements of one server cost, and which sessions wait for others.</summary>
/// <param name="Since">
/// When MySQL began to count: when mysqld started, or when the counters were reset. Null: nothing was counted yet.
/// </param>
public sealed record ServerLoad(DateTimeOffset? Since, IReadOnlyList<StatementCost> Statements, IReadOnlyList<BlockedSession> Blocked)
{
    /// <summary>The possible orders of the statements.</summary>
    public static readonly IReadOnlyList<string> Orders = ["total", "mean", "count", "rows"];

    public const int MaxStatements = 100;
}

/// <summary>Statements that differ only in their values.</summary>
/// <param name="Schema">The session's default schema; null: it had none.</param>
/// <param name="Text">The statement without values.</param>
/// <param name="Share">Their share of the time of all statements, 0 to 1.</param>
/// <param name="SlowMilliseconds">95 % of them were not slower than this.</param>
/// <param name="WithoutIndex">How many of them read a table without an index.</param>
public sealed record StatementCost(
    string? Schema,
    string Text,
    long Count,
    double Share,
    double TotalMilliseconds,
    double SlowMilliseconds,
    long RowsExamined,
    long RowsSent,
    long Errors,
    long WithoutIndex)
{
    public double MeanMilliseconds => Count == 0 ? 0 : TotalMilliseconds / Count;
}

/// <summary>A session that waits for another session's lock.</summary>
/// <param name="On">The table, or whatever else is locked.</param>
public sealed record BlockedSession(SessionView Waits, SessionView Blocks, string On);

/// <param name="Doing">Its statement without values, or that it is idle.</param>
/// <param name="Milliseconds">How long the session has been in that state.</param>
public sealed record SessionView(long Id, string Account, string Doing, long Milliseconds);
