using System.Globalization;
using MySqlHa.Tests.Support;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace MySqlHa.Tests.Fixtures.Containers;

/// <summary>A service of docs/compose.yaml. Only the keys that the file uses are supported; any other key is an error.</summary>
/// <param name="Waits">Services that must be healthy before this one starts.</param>
internal sealed record ComposeService(
    string Name,
    string Image,
    string? Host,
    IReadOnlyList<string> Entrypoint,
    IReadOnlyList<string> Command,
    IReadOnlyDictionary<string, string> Environment,
    IReadOnlyList<string> Volumes,
    IReadOnlyList<string> Ports,
    IReadOnlyList<string> Waits)
{
    // The restart policy and the profiles matter only to users; tests ignore them.
    private static readonly string[] Known =
    [
        "image", "hostname", "entrypoint", "command", "environment", "volumes", "ports", "depends_on", "restart", "profiles", "healthcheck",
    ];

    public bool IsNode => Command is ["node"];

    public static IReadOnlyList<ComposeService> All { get; } = Read(File.ReadAllText(Path.Combine(Repository.Root, "docs/compose.yaml")));

    private static IReadOnlyList<ComposeService> Read(string text)
    {
        var parser = new MergingParser(new Parser(new StringReader(text)));
        var file = new DeserializerBuilder().Build().Deserialize<Dictionary<object, object>>(parser);
        return [.. Map(file["services"]).Select(s => Of(s.Key, Map(s.Value)))];
    }

    private static ComposeService Of(string name, Dictionary<string, object> keys)
    {
        var unknown = keys.Keys.Except(Known).ToList();
        return unknown.Count > 0
            ? throw new InvalidOperationException($"docs/compose.yaml: {name} has {string.Join(", ", unknown)}, which no test reads")
            : new ComposeService(
                name,
                Text(keys["image"]),
                keys.TryGetValue("hostname", out var host) ? Text(host) : null,
                Texts(keys.GetValueOrDefault("entrypoint")),
                Texts(keys.GetValueOrDefault("command")),
                Map(keys.GetValueOrDefault("environment")).ToDictionary(e => e.Key, e => Text(e.Value)),
                Texts(keys.GetValueOrDefault("volumes")),
                Texts(keys.GetValueOrDefault("ports")),
                [.. Map(keys.GetValueOrDefault("depends_on")).Select(d => Map(d.Value)["condition"] is "service_healthy"
                    ? d.Key
                    : throw new InvalidOperationException($"docs/compose.yaml: {name} waits for {d.Key}, but not until it is healthy"))]);
    }

    private static Dictionary<string, object> Map(object? value) =>
        ((Dictionary<object, object>?)value ?? []).ToDictionary(p => Text(p.Key), p => p.Value);

    private static IReadOnlyList<string> Texts(object? value) =>
        value is null ? [] : value is List<object> list ? [.. list.Select(Text)] : [Text(value)];

    /// <summary>Converts a value to text and unescapes "$$", Compose's notation for a literal dollar sign.</summary>
    private static string Text(object value) =>
        Convert.ToString(value, CultureInfo.InvariantCulture)!.Replace("$$", "$", StringComparison.Ordinal);
}
