using System.CommandLine;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>--wait</c> and <c>--force</c>: what happens to busy clients of a server whose sessions are about to end.</summary>
internal static class BusyClientOptions
{
    private const string Allowed = "0s to 1h, like 30s or 5m";

    public static Option<string?> Wait { get; } = new("--wait")
    {
        Description = $"How long clients may take to end their statements and transactions, {Allowed}; "
            + "then the change is dropped. Default: a change of leader waits 10s for statements that write; all else is ended",
        HelpName = "TIME",
    };

    public static Option<bool> Force { get; } = new("--force")
    {
        Description = "End sessions that block the change; with --wait, only after that time",
    };

    /// <summary>Adds both options to the command.</summary>
    public static Command With(Command command)
    {
        command.Options.Add(Wait);
        command.Options.Add(Force);
        command.Validators.Add(result =>
        {
            if (result.GetValue(Wait) is { } text && TimeOf(text) is null)
            {
                result.AddError($"--wait: '{text}' is not allowed; allowed: {Allowed}");
            }
        });
        return command;
    }

    public static long? Milliseconds(ParseResult parse) =>
        parse.GetValue(Wait) is { } text ? (long)TimeOf(text)!.Value.TotalMilliseconds : null;

    private static TimeSpan? TimeOf(string text) =>
        text is "0" or "0s" ? TimeSpan.Zero : Times.TryParse(text, out var time) && time <= TimeSpan.FromHours(1) ? time : null;
}
