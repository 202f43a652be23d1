using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Explains a command line that cannot be parsed.</summary>
internal static class UsageErrors
{
    /// <summary>Shorter words get no suggestions, because they resemble too many others.</summary>
    private const int ShortestTypo = 4;

    public static string Hint(string program) =>
        $"Run '{program} --help' for usage, or add --help to a command.";

    /// <summary>The word that stands in the place of a subcommand and is none; null: there is no such word.</summary>
    public static string? UnknownCommand(ParseResult parse)
    {
        var hasSubcommands = parse.CommandResult.Command.Subcommands.Count > 0;
        var word = parse.UnmatchedTokens is [var first, ..] ? first : null;
        return hasSubcommands && word is not ['-', ..] ? word : null;
    }

    /// <summary>The parser gives an unknown option to an argument. Returns the error for that; null: there is none.</summary>
    public static string? UnknownOption(ParseResult parse)
    {
        var beforeDashes = parse.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash);
        var hasSurplusWords = parse.UnmatchedTokens.Count > 0;
        var options =
            from given in parse.CommandResult.Children.OfType<ArgumentResult>()
            from token in given.Tokens.Intersect(beforeDashes)
            where LooksLikeOption(token.Value)
            where hasSurplusWords || !MayBeValue(given.Argument, token.Value)
            select token.Value;
        if (options.FirstOrDefault() is not { } option)
        {
            return null;
        }

        return $"'{option}' is not an option of this command; leave it out\n"
            + "If it is meant as an argument, write -- before it.\n"
            + Hint(CommandTree.ProgramOf(parse));
    }

    /// <summary>Other words may hold a password, as -pSECRET does, and are not shown.</summary>
    private static bool LooksLikeOption(string word) => word switch
    {
        ['-', var letter] => char.IsAsciiLetter(letter),
        ['-', '-', _, ..] => word.All(sign => sign == '-' || char.IsAsciiLetterLower(sign)),
        _ => false,
    };

    /// <summary>
    /// Scripts pass such values without <c>--</c>. No member, host, group, setting, code or id begins with a dash.
    /// </summary>
    private static bool MayBeValue(Argument argument, string word) => argument.Name switch
    {
        "SERVICE" or "CANDIDATE" or "SCHEMA" or "SCHEMA[.TABLE]" => true,
        "NAME" => true, // of a MySQL account
        "target" => true, // './sandbox mysql' passes it to the client
        "FILE" or "DUMP" => Path.Exists(word),
        _ => false,
    };

    public static string Describe(ParseResult parse)
    {
        var word = UnknownCommand(parse);
        var text = word is null ? ParserReport(parse) : DescribeUnknown(parse, word);
        return $"{text.Trim()}\n{Hint(CommandTree.ProgramOf(parse))}";
    }

    private static string DescribeUnknown(ParseResult parse, string word)
    {
        var command = parse.CommandResult.Command;
        var root = parse.RootCommandResult.Command;
        if (CommandTree.IsSandbox(command) && root.Subcommands.Any(other => other.Name == word))
        {
            return $"'{word}' does not apply to a sandbox; "
                + $"on a machine of your own, run 'mysqlha {word}'.";
        }

        // The word is parsed alone, so that the words after it get no suggestions.
        var path = CommandTree.SelfAndParents(command).Reverse().Skip(1).Select(c => c.Name);
        var alone = root.Parse([.. path, word]);
        var suggestions = ParserReport(alone);
        foreach (var error in alone.Errors)
        {
            suggestions = suggestions.Replace(error.Message, "", StringComparison.Ordinal);
        }

        return $"'{PlainText.OneLine(word)}' is not a command of "
            + $"'{CommandTree.PathOf(command)}'.\n{suggestions.Trim()}";
    }

    /// <summary>The parser's errors, and its suggestions for mistyped words.</summary>
    private static string ParserReport(ParseResult parse)
    {
        using var report = new StringWriter();
        if (parse.Action is ParseErrorAction action)
        {
            action.ShowHelp = false;
            var areLong = parse.UnmatchedTokens.All(token => token.Length >= ShortestTypo);
            action.ShowTypoCorrections = areLong;
            _ = parse.Invoke(new InvocationConfiguration { Output = report, Error = report });
        }

        return report.ToString();
    }
}
