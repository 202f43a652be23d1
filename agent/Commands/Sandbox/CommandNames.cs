using System.CommandLine;
using System.CommandLine.Parsing;

namespace MySqlHa.Sandbox;

/// <summary>Names of commands and options that have two of them.</summary>
public static class CommandNames
{
    /// <summary>Keeps a command working under its older name, which the help does not list.</summary>
    public static Command OlderNameOf(this Command command, string name)
    {
        command.Hidden = true;
        command.Description = $"The older name of '{name}'. {command.Description}";
        return command;
    }

    /// <summary>The option's name as the user typed it, for messages.</summary>
    public static string TypedName(this CommandResult result, Option option) =>
        result.GetResult(option)?.IdentifierToken?.Value ?? option.Name;
}
