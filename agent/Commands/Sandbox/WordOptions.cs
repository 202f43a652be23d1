using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Parsing;
using MySqlHa.Model;

namespace MySqlHa.Sandbox;

/// <summary>
/// Options and arguments that accept one of several words, in any letter case. The value is the word as it is written in the code.
/// </summary>
public static class WordOptions
{
    public static void TakeOneOf(this Option<string> option, params string[] words)
    {
        option.CustomParser = result => Word(result, option.Name, words);
        option.CompletionSources.Add(_ => Items(words));
    }

    public static void TakeOneOf(this Argument<string> argument, params string[] words)
    {
        argument.CustomParser = result => Word(result, argument.Name, words);
        argument.CompletionSources.Add(_ => Items(words));
    }

    /// <summary>For an option that may be left out.</summary>
    public static void MayTakeOneOf(this Option<string?> option, params string[] words)
    {
        option.CustomParser = result => Word(result, option.Name, words);
        option.CompletionSources.Add(_ => Items(words));
    }

    private static IEnumerable<CompletionItem> Items(string[] words) => words.Select(w => new CompletionItem(w));

    private static string Word(ArgumentResult result, string name, string[] words)
    {
        var given = result.Tokens is [.., var last] ? last.Value : "";
        if (words.FirstOrDefault(w => w.Equals(given, StringComparison.OrdinalIgnoreCase)) is { } word)
        {
            return word;
        }

        result.AddError($"{name}: '{PlainText.OneLine(given)}' is not allowed; allowed: {string.Join(", ", words)}");
        return given;
    }
}
