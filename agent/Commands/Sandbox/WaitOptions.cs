using System.CommandLine;
using System.CommandLine.Parsing;

namespace MySqlHa.Sandbox;

/// <summary><c>--wait</c> and <c>--no-wait</c>, for a command that starts work which the cluster continues by itself.</summary>
public sealed class WaitOptions
{
    private readonly bool _byDefault;

    /// <param name="until">The end of the work: "the copy is complete".</param>
    /// <param name="wait">The command's own <c>--wait</c>, if that has another meaning with a value.</param>
    public WaitOptions(string until, bool byDefault, Option? wait = null)
    {
        const string Default = " (default)";
        _byDefault = byDefault;
        Wait = wait ?? new Option<bool>("--wait") { Arity = ArgumentArity.Zero };
        Wait.Description = $"Wait until {until}{(byDefault ? Default : "")}. {Wait.Description}".TrimEnd(' ', '.');
        NoWait = new Option<bool>("--no-wait") { Description = $"Return when the work has begun{(byDefault ? "" : Default)}" };
    }

    public Option Wait { get; }

    public Option<bool> NoWait { get; }

    public Command AddTo(Command command)
    {
        command.Options.Add(Wait);
        command.Options.Add(NoWait);
        command.Validators.Add(result =>
        {
            if (IsGiven(result) && result.GetValue(NoWait))
            {
                result.AddError("--wait and --no-wait: pass only one of them");
            }
        });
        return command;
    }

    public bool Waits(ParseResult parse) => _byDefault ? !parse.GetValue(NoWait) : IsGiven(parse.CommandResult);

    private bool IsGiven(CommandResult result) => result.GetResult(Wait) is { Implicit: false, Tokens: [] };
}
