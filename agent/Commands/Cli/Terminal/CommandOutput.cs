using System.CommandLine;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Prints results as text or JSON. With <c>--json</c>, standard output gets nothing but one JSON document.</summary>
internal static class CommandOutput
{
    private static readonly JsonSerializerOptions Format = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Where text for people goes.</summary>
    public static TextWriter Messages(ParseResult parse) => parse.GetValue(ClientOptions.Json)
        ? parse.InvocationConfiguration.Error
        : parse.InvocationConfiguration.Output;

    public static string TextOf(JsonNode json) => json.ToJsonString(Format);

    public static void Print(ParseResult parse, string text, JsonNode json)
    {
        var result = parse.GetValue(ClientOptions.Json) ? TextOf(json) : text;
        parse.InvocationConfiguration.Output.WriteLine(result);
    }

    public static Task PrintErrorAsync(ParseResult parse, string message) =>
        parse.InvocationConfiguration.Error.WriteLineAsync($"mysqlha: {PlainText.OneLine(message)}");

    /// <summary>Prints the document only with <c>--json</c>.</summary>
    public static void PrintIfJson(ParseResult parse, JsonNode json)
    {
        if (parse.GetValue(ClientOptions.Json))
        {
            Print(parse, "", json);
        }
    }

    /// <summary>Prints a success that has no more data than one sentence, and returns the exit code.</summary>
    public static int Done(ParseResult parse, string sentence)
    {
        Print(parse, sentence, new JsonObject { ["outcome"] = "done", ["message"] = sentence });
        return ExitCodes.Ok;
    }

    public static JsonArray ArrayOf(IEnumerable<string> texts) =>
        new([.. texts.Select(text => (JsonNode)text)]);
}
