using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>What the recent statements of one server cost, which ones are running, and which sessions wait for others.</summary>
/// <param name="Since">The beginning of the time that the costs are for. Null: no statement of a client ended in it.</param>
public sealed record ServerLoad(DateTimeOffset? Since, IReadOnlyList<StatementCost> Statements, IReadOnlyList<BlockedSession> Blocked)
{
    /// <summary>The possible orders of the statements.</summary>
    public static readonly IReadOnlyList<string> Orders = ["total", "mean", "count", "rows"];

    public const int MaxStatements = 100;

    /// <summary>Clients' statements under way and idle open transactions, the oldest first.</summary>
    public IReadOnlyList<SessionView>? Running { get; init; }

    /// <summary>How many there are in all; the list is limited. The same for the next one.</summary>
    public long RunningCount { get; init; }
    public long BlockedCount { get; init; }

    /// <summary>The share of the time of kinds that are known, but not in <see cref="Statements"/>.</summary>
    public double OtherShare { get; init; }

    /// <summary>The share of the time of statements whose kind is unknown.</summary>
    public double UnlistedShare { get; init; }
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
public sealed record SessionView(long Id, string Account, string Doing, long Milliseconds)
{
    /// <summary>Tells it from a session with the same number on another server, or after a restart; null: it is no client's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Stamp { get; init; }
}
