using System.Text.Json.Serialization;

namespace MySqlHa.Tests.Runner;

/// <summary>From best to worst.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<Outcome>))]
internal enum Outcome
{
    Passed,
    Skipped,
    Failed,
}

/// <summary>How a case ended.</summary>
/// <param name="Message">The first line of the failure, or the reason for a skip.</param>
internal sealed record Result(string Test, Outcome Outcome, double Seconds = 0, string Message = "")
{
    /// <summary>The files and lines of a failure's stack trace, innermost first. A driver's message alone names no statement.</summary>
    public string Places { get; init; } = "";

    public string Commit { get; init; } = "";

    public DateTimeOffset At { get; init; }
}
