using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>
/// <c>--grace</c> and <c>--force</c>: what happens to busy clients of a server whose sessions are about to end. The older name of
/// <c>--grace TIME</c> is <c>--wait TIME</c>.
/// </summary>
internal static class BusyClientOptions
{
    private const string Allowed = "0s to 1h, like 30s or 5m";
    private const string Grace = "--grace";
    private const string Wait = "--wait";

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

    /// <summary>The options of long work, for a command in which <c>--wait</c> with a time means <c>--grace</c>.</summary>
    public static WaitOptions Waiting(string until, bool byDefault)
    {
        var wait = new Option<string?>(Wait)
        {
            Description = "With a time after it, this is the older name of --grace",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return new(until, byDefault, wait);
    }

    /// <summary>Adds the options to the command.</summary>
    /// <param name="waiting">From <see cref="Waiting"/>; null: the command starts no long work.</param>
    public static Command With(Command command, WaitOptions? waiting = null)
    {
        command.Options.Add(new Option<string?>(Grace, waiting is null ? [Wait] : [])
        {
            Description = "How long clients may take to end their statements and transactions, "
                + $"{Allowed}; "
                + "then the change is dropped. Default: "
                + "a change of leader waits 10s for statements that write; all else is ended",
            HelpName = "TIME",
        });
        command.Options.Add(Force);
        command.Validators.Add(Validate);
        return waiting?.AddTo(command) ?? command;
    }

    /// <summary>As <see cref="With"/>, and adds <see cref="WritersOnly"/>.</summary>
    public static Command WithLeaderChange(Command command, WaitOptions? waiting = null)
    {
        _ = With(command, waiting);
        command.Options.Add(WritersOnly);
        command.Validators.Add(result =>
        {
            if (result.GetValue(WritersOnly) && WithTime(result).Count == 0)
            {
                result.AddError(
                    "--writers-only says who gets the time of --grace; add --grace TIME");
            }
        });
        return command;
    }

    public static bool AreGiven(CommandResult result) =>
        result.GetValue(Force) || WithTime(result).Count > 0;

    public static long? Milliseconds(ParseResult parse)
    {
        if (WithTime(parse.CommandResult) is not [{ Tokens: [var time] }])
        {
            return null;
        }

        return (long)TimeOf(time.Value)!.Value.TotalMilliseconds;
    }

    /// <summary>Explains a missing member, which <c>--wait 2</c> has taken as its time.</summary>
    public static void RequireMemberBeforeWait(CommandResult result, Argument member)
    {
        var isNamed = result.GetResult(member) is { Tokens.Count: > 0 };
        if (!isNamed && WithTime(result).Exists(given => given.Option.Name == Wait))
        {
            result.AddError(
                "--wait reads the next word as a time; "
                + $"name the member first: {result.Command.Name} 2 --wait");
        }
    }

    private static void Validate(CommandResult result)
    {
        var given = WithTime(result);
        if (given.Count > 1)
        {
            result.AddError("--wait TIME is the older name of --grace TIME: pass only one of them");
        }
        else if (given is [{ Tokens: [var time] } only] && TimeOf(time.Value) is null)
        {
            var name = result.TypedName(only.Option);
            result.AddError(
                $"{name}: '{PlainText.OneLine(time.Value)}' is not allowed; allowed: {Allowed}");
        }
    }

    private static List<OptionResult> WithTime(CommandResult result)
    {
        var options = result.Children.OfType<OptionResult>();
        return [.. options.Where(given => given is { Option.Name: Grace or Wait, Tokens.Count: > 0 })];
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
