using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MySqlHa.Api;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Cli;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>
/// Fills the parts of a page between the comments "generated: NAME" and "end" from the code.
/// The text around them is written by hand.
/// </summary>
internal static partial class ReferenceGenerator
{
    public static IReadOnlyDictionary<string, Func<string>> Parts { get; } = new Dictionary<string, Func<string>>
    {
        ["commands"] = () => Mysqlha.Groups(),
        ["shared options"] = () => Mysqlha.SharedOptions(),
        ["connection options"] = () => Mysqlha.ConnectionOptions(),
        ["hidden commands"] = () => Mysqlha.HiddenCommands(),
        ["sandbox commands"] = () => Sandbox.Groups(),
        ["sandbox options"] = () => Sandbox.SharedOptions(),
        ["keys"] = Keys,
        ["stack keys"] = StackPage.Keys,
        ["stack outputs"] = StackPage.Outputs,
        ["mysqld defaults"] = MysqldSettingList.Changeable,
        ["fixed mysqld settings"] = MysqldSettingList.Fixed,
        ["cluster events"] = () => Events(EventScope.Cluster),
        ["node events"] = () => Events(EventScope.Node),
        ["exit codes"] = Exits,
        ["reason codes"] = () => Markup.Paragraphs(ReasonCodes.Groups.Select(Reasons)),
        ["metrics"] = MetricsByKind,
        ["requests"] = Requests,
        ["other paths"] = OtherPaths,
    };

    private static CommandPage Mysqlha => CommandPage.Of(CommandLineRun.Root);

    private static CommandPage Sandbox =>
        CommandPage.Of(CommandLineRun.Root.Subcommands.Single(c => c.Name == SandboxCommand.Name));

    public static IEnumerable<string> PartsIn(string page) =>
        Part().Matches(page).Select(part => part.Groups[1].Value);

    public static string Fill(string page) => Part().Replace(page, part =>
    {
        var name = part.Groups[1].Value;
        return $"<!-- generated: {name} -->\n\n{Parts[name]()}\n\n<!-- end -->";
    });

    private static string Keys() => Markup.Table(
        ["key", "default", "allowed", "meaning"],
        from key in ConfigurationKeys.All
        let allowed = ListOfNames().Replace(ConfigurationTable.Keys.Single(k => k.Key == key.Path).Allowed, "")
        select new[] { $"`{key.Path}`", key.Default, Markup.Text(allowed), Markup.Linked(key.Meaning, key.Page) });

    private static string Events(EventScope scope) => Markup.Terms(
        from one in EventCodes.Descriptions
        where one.Scope == scope
        select (one.Code, Markup.Linked(one.Meaning, one.Page)));

    private static string Exits() =>
        Markup.Table(["code", "meaning"], ExitCodes.Meanings.Select(e => new[] { $"{e.Code}", e.Meaning }));

    private static string Reasons(ReasonGroup listed) => $"### {listed.Title}\n\n" + Markup.Table(
        ["code", "meaning", "remedy"],
        from reason in listed.Reasons
        select new[] { Markup.Codes(reason.Codes), reason.Meaning, Markup.Linked(reason.Remedy, reason.Page) });

    private static string MetricsByKind() => Markup.Paragraphs(
        from metric in MetricList.Read()
        let labels = metric.Labels.Length == 0 ? "" : $"{{{string.Join(',', metric.Labels)}}}"
        group (metric.Name + labels, Markup.Text(metric.Help)) by metric.Kind into kind
        select $"## {char.ToUpperInvariant(kind.Key[0])}{kind.Key[1..]}s\n\n{Markup.Terms(kind)}");

    /// <summary>Lists the operations that the routes and the OpenAPI description are made from.</summary>
    private static string Requests() => Markup.Table(
        ["request", "purpose", "parameters or body"],
        from operation in V1.All
        let query = operation.Query.Select(p => $"`?{p.Name}`{Choices(p.Schema)}")
        let body = (operation.Body ?? []).Where(p => p != BodyProperty.SeenEpoch).Select(Property)
        select new[] { $"`{operation.Method} {operation.Path}`", operation.Summary, string.Join(", ", query.Concat(body)) });

    private static string Property(BodyProperty property) =>
        (property.Needed ? $"**`{property.Name}`**" : $"`{property.Name}`") + Choices(property.Schema);

    private static string Choices(string schema) =>
        JsonNode.Parse(schema)?["enum"] is JsonArray values ? $" ({string.Join(", ", values.OfType<JsonNode>())})" : "";

    private static string OtherPaths() => Markup.Terms(
        from path in IndexEndpoint.Document.Resources
        where !path.Key.StartsWith("/v1", StringComparison.Ordinal)
        select (path.Key, Markup.Text(path.Value)));

    [GeneratedRegex("<!-- generated: ([a-z ]+) -->.*?<!-- end -->", RegexOptions.Singleline)]
    private static partial Regex Part();

    // The reader's messages list a mapping's keys and all events, which have their own rows.
    [GeneratedRegex("(?<=a mapping) with .*|(?<=codes of events):.*")]
    private static partial Regex ListOfNames();
}
