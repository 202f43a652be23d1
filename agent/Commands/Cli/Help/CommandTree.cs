using System.CommandLine;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>Where a command stands in the tree of commands, and how users type it.</summary>
internal static class CommandTree
{
    internal const string Program = "mysqlha";
    internal const string SandboxScript = "./sandbox";

    /// <summary>The words that run the command: <c>mysqlha backup find</c>, <c>./sandbox up</c>.</summary>
    public static string PathOf(Command command) =>
        $"{ProgramOf(command)} {WordsOf(command)}".TrimEnd();

    /// <summary>Whether this is a command of mysqlha that the sandbox passes on to its cluster.</summary>
    public static bool IsForwarded(Command command) =>
        IsInSandbox(command)
        && NamesOf(command) is [var first, ..]
        && !SandboxCommand.OwnNames.Contains(first);

    /// <summary>Whether the option says how to reach the cluster, and not what to do.</summary>
    public static bool IsConnection(Option option) =>
        option == SandboxCommand.BaseIp || ClientOptions.Connection.Contains(option);

    internal static bool IsInSandbox(Command command) => SelfAndParents(command).Any(IsSandbox);

    internal static bool IsSandbox(Command command) => command.Name == SandboxCommand.Name;

    internal static string ProgramOf(Command command) =>
        IsInSandbox(command) ? SandboxScript : Program;

    internal static string ProgramOf(ParseResult parse) => ProgramOf(parse.CommandResult.Command);

    /// <summary>The path without the program: <c>backup find</c>.</summary>
    internal static string WordsOf(Command command) => string.Join(' ', NamesOf(command));

    internal static IEnumerable<Command> SelfAndParents(Command command) =>
        command.Parents.OfType<Command>().SelectMany(SelfAndParents).Prepend(command);

    private static string[] NamesOf(Command command)
    {
        var named = SelfAndParents(command).Where(c => c is not RootCommand && !IsSandbox(c));
        return [.. named.Reverse().Select(c => c.Name)];
    }
}
