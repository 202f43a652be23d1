using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>The newest entries of a server's slow query log, newest first.</summary>
/// <param name="Enabled">The server writes to <paramref name="File"/> now.</param>
/// <param name="More">The files have older entries too.</param>
public sealed record SlowLog(bool Enabled, double ThresholdSeconds, string File, IReadOnlyList<SlowStatement> Entries, bool More)
{
    /// <summary>If the command has asked all members: those without a log, or without an answer, and why. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Missing { get; init; }
}

/// <param name="At">When the statement ended.</param>
/// <param name="Schema">The last default schema that the log names; null: none.</param>
/// <param name="Text">The statement with its values. A long one is cut, and ends with an ellipsis.</param>
public sealed record SlowStatement(
    DateTimeOffset At,
    string Account,
    long Session,
    string? Schema,
    double Milliseconds,
    double LockMilliseconds,
    long RowsExamined,
    long RowsSent,
    string Text)
{
    /// <summary>The member, if the command has asked all; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Node { get; init; }
}
