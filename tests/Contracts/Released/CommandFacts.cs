using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Help;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>The command line's syntax: commands, options, arguments and their allowed values.</summary>
internal static class CommandFacts
{
    public static IEnumerable<string> Of(Command command, string path, IEnumerable<Option> inherited)
    {
        Option[] options = [.. inherited, .. command.Options.Where(o => o is not (HelpOption or VersionOption))];
        yield return Facts.Of(path, "a command");
        foreach (var alias in command.Aliases)
        {
            yield return Facts.Of($"{path}, also {alias}", "a command");
        }

        // A new required argument or option would break existing scripts.
        string[] needed =
        [
            .. command.Arguments.Where(a => a.Arity.MinimumNumberOfValues > 0).Select((_, i) => $"argument {i + 1}"),
            .. options.Where(o => o.Required).Select(o => o.Name),
        ];
        yield return Facts.Of($"{path}, needed", needed.Length == 0 ? "nothing" : string.Join(" ", needed));
        foreach (var (argument, index) in command.Arguments.Select((a, i) => (a, i + 1)))
        {
            yield return Facts.Of($"{path}, argument {index}", DescribeArity(argument.Arity));
            foreach (var word in Words(argument))
            {
                yield return Facts.Of($"{path}, argument {index} {word}", "allowed");
            }
        }

        foreach (var option in options)
        {
            foreach (var name in option.Aliases.Prepend(option.Name).Distinct())
            {
                yield return Facts.Of($"{path} {name}", option.ValueType == typeof(bool) ? "a switch" : DescribeArity(option.Arity));
                if (option.HasDefaultValue && option.GetDefaultValue() is string { Length: > 0 } or int or long)
                {
                    yield return Facts.Of($"{path} {name}, without it", option.GetDefaultValue());
                }
            }

            foreach (var word in option.ValueType == typeof(bool) ? [] : Words(option))
            {
                yield return Facts.Of($"{path} {option.Name} {word}", "allowed");
            }
        }

        foreach (var fact in command.Subcommands.SelectMany(c => Of(c, $"{path} {c.Name}", options.Where(o => o.Recursive))))
        {
            yield return fact;
        }
    }

    private static string DescribeArity(ArgumentArity arity) =>
        arity.MaximumNumberOfValues == 1 ? "one value" : "several values";

    private static IEnumerable<string> Words(Symbol symbol) =>
        symbol.GetCompletions(CompletionContext.Empty).Select(c => c.Label).Where(w => !w.StartsWith('-') && !w.StartsWith('/'));
}
