using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>--grace</c> and <c>--force</c>: what happens to busy clients of a server whose sessions are about to end.</summary>
internal static class BusyClientOptions
{
    private const string Allowed = "0s to 1h, like 30s or 5m";

    private static readonly Option<string?> Grace = new("--grace")
    {
        Description = "How long clients may take to end their statements and transactions, "
            + $"{Allowed}; then the change is dropped. "
            + "Default: a change of leader waits 10s for statements that write; all else is ended",
        HelpName = "TIME",
    };

    public static Option<bool> Force { get; } = new("--force")
    {
        Description = "End sessions that block the change; with --grace, only after that time",
    };

    public static Option<bool> WritersOnly { get; } = new("--writers-only")
    {
        Description = "With --grace: a change of leader gives only a second to idle transactions "
            + "on port 6450 that have only read, "
            + "and to sessions that cannot move",
    };

    /// <summary>Adds the options to the command.</summary>
    public static Command With(Command command)
    {
        command.Options.Add(Grace);
        command.Options.Add(Force);
        command.Validators.Add(Validate);
        return command;
    }

    /// <summary>As <see cref="With"/>, and adds <see cref="WritersOnly"/>.</summary>
    public static Command WithLeaderChange(Command command)
    {
        _ = With(command);
        command.Options.Add(WritersOnly);
        command.Validators.Add(result =>
        {
            if (result.GetValue(WritersOnly) && result.GetValue(Grace) is null)
            {
                result.AddError(
                    "--writers-only says who gets the time of --grace; add --grace TIME");
            }
        });
        return command;
    }

    public static bool AreGiven(CommandResult result) =>
        result.GetValue(Force) || result.GetValue(Grace) is not null;

    public static long? Milliseconds(ParseResult parse) =>
        parse.GetValue(Grace) is { } text ? (long)TimeOf(text)!.Value.TotalMilliseconds : null;

    private static void Validate(CommandResult result)
    {
        if (result.GetValue(Grace) is { } text && TimeOf(text) is null)
        {
            result.AddError($"--grace: '{PlainText.OneLine(text)}' is not allowed; allowed: {Allowed}");
        }
    }

    private static TimeSpan? TimeOf(string text)
    {
        if (text is "0" or "0s")
        {
            return TimeSpan.Zero;
        }

        return Times.TryParse(text, out var time) && time <= TimeSpan.FromHours(1) ? time : null;
    }
}
