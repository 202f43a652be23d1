using System.CommandLine;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha explain-code</c>. A code can name a reason, an event, or both.</summary>
internal static class ExplainCodeCommand
{
    public static Command Build()
    {
        const string Description = "Explains the code of a reason or an event, and what to do";
        var code = new Argument<string>("CODE")
        {
            Description = "A code from a message or an alert",
        };
        var command = new Command("explain-code", Description) { code, ClientOptions.Json };
        command.SetAction(parse => Run(parse, parse.GetRequiredValue(code)));
        return command;
    }

    private static int Run(ParseResult parse, string code)
    {
        var reason = ReasonCodes.Find(code);
        var happened = EventCodes.Find(code);
        if (reason is null && happened is null)
        {
            parse.InvocationConfiguration.Error.WriteLine(Unknown(code));
            return ExitCodes.Usage;
        }

        var page = reason?.Page ?? happened?.Page;
        (string Name, string? Text)[] fields =
        [
            ("code", code),
            ("meaning", reason?.Meaning),
            ("remedy", reason?.Remedy),
            ("event", happened?.Meaning),
            ("page", page is null ? null : $"docs/{page}"),
        ];
        var text = parse.GetValue(ClientOptions.Json) ? AsJson(fields) : AsText(fields);
        parse.InvocationConfiguration.Output.WriteLine(text);
        return ExitCodes.Ok;
    }

    private static string Unknown(string code)
    {
        var nearest = NearestWord.Of(code, [.. ReasonCodes.All.Union(EventCodes.All)]);
        var advice = nearest is null ? "see docs/reference/codes.md" : $"try '{nearest}'";
        return $"mysqlha: this version has no code '{PlainText.OneLine(code)}'; {advice}";
    }

    private static string AsJson((string Name, string? Text)[] fields)
    {
        var document = new JsonObject();
        foreach (var (name, text) in fields)
        {
            document[name] = text;
        }

        return document.ToString();
    }

    private static string AsText((string Name, string? Text)[] fields) => string.Join(
        '\n', fields.Where(f => f.Text is not null).Select(f => $"{f.Name + ":",-9}{f.Text}"));
}
