using System.CommandLine;
using MySqlHa.Cli;
using MySqlHa.Sandbox;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>Describes the commands of mysqlha or of ./sandbox, in the groups of their help.</summary>
internal sealed class CommandPage
{
    /// <summary>An option that is the same in so many commands is described once.</summary>
    private const int SharedFrom = 3;

    private readonly Command _program;
    private readonly List<(string Label, string Text)> _shared;

    private CommandPage(Command program)
    {
        _program = program;

        // If options of the same name differ, only the most frequent one is shared.
        _shared =
        [
            .. Commands.SelectMany(OwnOptions).GroupBy(Term)
                .Where(uses => uses.Count() >= SharedFrom)
                .OrderByDescending(uses => uses.Count())
                .DistinctBy(uses => uses.First().Name)
                .Select(uses => uses.Key)
                .OrderBy(term => term.Label, StringComparer.Ordinal),
        ];
    }

    public IEnumerable<Command> Commands => _program.Subcommands.SelectMany(Documented);

    public static CommandPage Of(Command program) => new(program);

    public static IEnumerable<Option> OptionsOf(Command command) =>
        command.Options.Where(o => !o.Hidden && o.Name is not ("--help" or "--version"));

    public string Groups() => Markup.Paragraphs(
        from listed in CommandGroups.Of(_program)
        let sections = listed.Commands.SelectMany(Documented).Select(Section).ToList()
        where sections.Count > 0
        select Markup.Paragraphs([$"## {listed.Title}", .. sections]));

    public string SharedOptions() => Markup.Terms(OptionsOf(_program).Select(Term).Concat(_shared));

    public string ConnectionOptions() =>
        Markup.Terms(Commands.SelectMany(ConnectionOptionsOf).Select(Term).Distinct());

    public string HiddenCommands() => Markup.Terms(
        from command in _program.Subcommands
        where command.Hidden && command.Name != SandboxCommand.Name
        select (CommandTree.PathOf(command), Markup.Text(command.Description)));

    /// <summary>The command and those below it that can be run, and that no other page has.</summary>
    private static IEnumerable<Command> Documented(Command command)
    {
        if (command.Hidden || command.Name == SandboxCommand.Name || CommandTree.IsForwarded(command))
        {
            return [];
        }

        var below = command.Subcommands.SelectMany(Documented);
        return command.Action is null ? below : below.Prepend(command);
    }

    private static IEnumerable<Option> ConnectionOptionsOf(Command command) =>
        OptionsOf(command).Where(CommandTree.IsConnection);

    private static IEnumerable<Option> OwnOptions(Command command) =>
        OptionsOf(command).Except(ConnectionOptionsOf(command));

    private static (string Label, string Text) Term(Option option) =>
        (CommandHelp.LabelOf(option), Markup.Text(CommandHelp.DescriptionOf(option)));

    private static (string Label, string Text) Term(Argument argument)
    {
        var name = argument.Arity.MaximumNumberOfValues > 1 ? $"{argument.Name}..." : argument.Name;
        var label = argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
        return (label, Markup.Text(argument.Description));
    }

    private string Section(Command command)
    {
        var shared = OwnOptions(command).Where(option => _shared.Contains(Term(option))).ToList();
        var arguments = command.Arguments.Where(argument => !argument.Hidden).Select(Term);
        var options = OwnOptions(command).Except(shared).Select(Term);
        var sentences = (command.Description ?? "").Split('\n', 2).Select(s => Markup.Text(s).TrimEnd('.') + ".");
        return Markup.Paragraphs(
        [
            $"### {CommandTree.PathOf(command)}",
            string.Join(' ', sentences),
            $"```sh\n{CommandExamples.Of(command)[0]}\n```",
            Markup.Terms(arguments.Concat(options)),
            shared.Count == 0 ? "" : $"[Shared](#shared-options): {Markup.Codes(shared.Select(o => o.Name))}",
        ]);
    }
}
