using System.CommandLine;

namespace MySqlHa.Sandbox;

/// <summary>
/// <c>--no-wait</c> and its opposite, the default, for a command that starts work which the cluster continues by itself.
/// </summary>
/// <param name="until">The end of the work: "the copy is complete".</param>
public sealed class WaitOptions(string until)
{
    public Option<bool> Wait { get; } = new("--wait") { Description = $"Wait until {until} (default)", Arity = ArgumentArity.Zero };

    public Option<bool> NoWait { get; } = new("--no-wait") { Description = "Return when the work has begun" };

    public Command AddTo(Command command)
    {
        command.Options.Add(Wait);
        command.Options.Add(NoWait);
        command.Validators.Add(result =>
        {
            if (result.GetValue(Wait) && result.GetValue(NoWait))
            {
                result.AddError("--wait and --no-wait: pass only one of them");
            }
        });
        return command;
    }

    public bool Waits(ParseResult parse) => !parse.GetValue(NoWait);
}
