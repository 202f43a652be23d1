using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Help;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Writes the help of a command: usage, subcommands in groups, options and examples.</summary>
internal static class CommandHelp
{
    private const int UsualWidth = 140;
    private const int NarrowestText = 30;

    /// <summary>The option as it is typed: <c>-a, --address &lt;HOST[:9631]&gt;</c>.</summary>
    public static string LabelOf(Option option)
    {
        var shortNames = option.Aliases
            .Where(alias => alias is ['-', var letter] && char.IsAsciiLetter(letter));
        var names = string.Join(", ", shortNames.Append(option.Name));
        var value = option.HelpName ?? option.Name.TrimStart('-').ToUpperInvariant();
        return NeedsValue(option) ? $"{names} <{value}>" : names;
    }

    /// <summary>The option's description, with its allowed values and its default.</summary>
    public static string DescriptionOf(Option option)
    {
        List<string> sentences = [(option.Description ?? "").TrimEnd('.')];
        var completions = option.GetCompletions(CompletionContext.Empty);
        var choices = completions.Select(choice => choice.Label).ToList();
        if (NeedsValue(option) && choices.Count > 0)
        {
            sentences.Add($"One of: {string.Join(", ", choices)}");
        }

        if (option.Required)
        {
            sentences.Add("Required");
        }

        var value = option.HasDefaultValue ? option.GetDefaultValue() : null;
        if (value is string { Length: > 0 } or int)
        {
            sentences.Add($"Default: {value}");
        }

        return string.Join(". ", sentences);
    }

    internal static void Write(Command command, TextWriter output)
    {
        var width = TerminalSize.WidthOf(output) ?? UsualWidth;
        foreach (var line in LinesOf(command).SelectMany(line => PlainText.Wrapped(line, width)))
        {
            output.WriteLine(line);
        }

        WriteSection(output, "Usage", [Usage(command)]);
        foreach (var (title, commands) in CommandGroups.Of(command))
        {
            var labelWidth = command.Subcommands.Max(below => below.Name.Length);
            var rows = commands.Select(below => (below.Name.PadRight(labelWidth), LinesOf(below)[0]));
            WriteSection(output, title, Columns(rows, width));
        }

        var parents = CommandTree.SelfAndParents(command).Skip(1);
        var inherited = parents.SelectMany(parent => parent.Options).Where(o => o.Recursive);
        var shown = command.Options.Concat(inherited).Where(o => !o.Hidden);
        var options = shown.OrderBy(o => o is HelpOption).ToList();
        var own = options.Where(option => !CommandTree.IsConnection(option));
        var arguments = command.Arguments.Select(a => ($"<{a.Name}>", a.Description ?? ""));
        var connection = ConnectionRows(command, options);
        WriteSection(output, "Arguments", Columns(arguments, width));
        WriteSection(output, "Options", Columns(own.Select(Row), width));
        WriteSection(output, "Connection options", Columns(connection, width));
        WriteSection(output, "Examples", CommandExamples.Of(command));
        if (command.Subcommands.Count > 0)
        {
            output.WriteLine(
                $"\nRun '{CommandTree.PathOf(command)} COMMAND --help' for the options and "
                + "examples of a command.");
        }
    }

    private static IEnumerable<(string, string)> ConnectionRows(
        Command command, List<Option> options)
    {
        foreach (var option in options.Where(CommandTree.IsConnection))
        {
            // A sandbox knows its addresses and its key, so its help leaves out how to pass them.
            if (!CommandTree.IsInSandbox(command) || option.Recursive)
            {
                yield return Row(option);
            }
            else if (option == ClientOptions.Address)
            {
                yield return ("-a, --address <NODE>", "Ask only this node: its number, name or address");
            }
        }
    }

    private static (string, string) Row(Option option) => (LabelOf(option), DescriptionOf(option));

    private static bool NeedsValue(Option option) => option.Arity.MinimumNumberOfValues > 0;

    private static string[] LinesOf(Command command) => (command.Description ?? "").Split('\n');

    private static string Usage(Command command)
    {
        var subcommand = command.Subcommands.Count > 0 ? " [command]" : "";
        var arguments = string.Concat(command.Arguments.Select(Usage));
        return $"{CommandTree.PathOf(command)}{subcommand}{arguments} [options]";
    }

    private static string Usage(Argument argument)
    {
        var repetition = argument.Arity.MaximumNumberOfValues > 1 ? "..." : "";
        var name = $"<{argument.Name}>{repetition}";
        return argument.Arity.MinimumNumberOfValues == 0 ? $" [{name}]" : $" {name}";
    }

    private static List<string> Columns(IEnumerable<(string Label, string Text)> rows, int width)
    {
        var all = rows.ToList();
        var indent = all.Select(row => row.Label.Length).DefaultIfEmpty().Max() + 2;
        var lines = new List<string>();
        foreach (var (label, text) in all)
        {
            var pieces = PlainText.Wrapped(text, Math.Max(NarrowestText, width - indent - 2));
            lines.Add(label.PadRight(indent) + pieces[0]);
            lines.AddRange(pieces.Skip(1).Select(piece => new string(' ', indent) + piece));
        }

        return lines;
    }

    private static void WriteSection(TextWriter output, string title, IReadOnlyList<string> lines)
    {
        if (lines.Count > 0)
        {
            output.WriteLine($"\n{title}:\n  {string.Join("\n  ", lines)}");
        }
    }
}
