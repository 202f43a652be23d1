using System.Text.Json;
using System.Text.Json.Nodes;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>
/// Checks that the current writer's bytes mean the same to a released reader as the release's own: the same header, followed by JSON with
/// every property unchanged. A new property is allowed if the reader ignores unknown properties in that object.
/// </summary>
/// <param name="known">Paths of the properties that the release had, in any sample of the kind.</param>
/// <param name="closed">Paths of objects that allow no new properties: maps, and objects that the release parses strictly.</param>
internal sealed class JsonDrift(IReadOnlySet<string> known, IReadOnlySet<string> closed)
{
    /// <summary>Type discriminators, which System.Text.Json requires to be the first property.</summary>
    private static readonly string[] Discriminators = ["t", "verb"];

    public static (byte[] Head, JsonNode? Json) Split(byte[] bytes)
    {
        var start = Array.IndexOf(bytes, (byte)'{');
        return start < 0 ? (bytes, null) : (bytes[..start], JsonNode.Parse(bytes.AsSpan(start)));
    }

    public IEnumerable<string> Between(byte[] sample, byte[] today)
    {
        var (then, now) = (Split(sample), Split(today));
        return then.Head.AsSpan().SequenceEqual(now.Head)
            ? Between(then.Json, now.Json, "")
            : [$"it begins with '{ReadableBytes.ToText(now.Head)}' instead of '{ReadableBytes.ToText(then.Head)}'"];
    }

    /// <summary>The objects and the properties of a value, each with its path: members.*.address, epochs[].</summary>
    public static IEnumerable<(string Place, JsonNode? Node)> Walk(
        JsonNode? node, IReadOnlySet<string> maps, string place = "") => node switch
        {
            JsonObject all => all.SelectMany(p => Walk(p.Value, maps, Below(place, p.Key, maps))).Prepend((place, node)),
            JsonArray all => all.SelectMany(e => Walk(e, maps, place + "[]")).Prepend((place, node)),
            _ => [(place, node)],
        };

    private static string Below(string place, string name, IReadOnlySet<string> maps) =>
        (place.Length == 0 ? "" : place + ".") + (maps.Contains(place) ? "*" : name);

    private IEnumerable<string> Between(JsonNode? then, JsonNode? now, string place) => (then, now) switch
    {
        (JsonObject a, JsonObject b) => Objects(a, b, place),
        (JsonArray a, JsonArray b) when a.Count == b.Count => a.SelectMany((e, i) => Between(e, b[i], place + "[]")),
        _ when JsonNode.DeepEquals(then, now) => [],
        (JsonValue a, JsonValue b) when DecodeNested(a) is { } inner && DecodeNested(b) is { } other =>
            new JsonDrift(Places(inner), Nothing).Between(inner, other, ""),
        _ => [$"{place} is {Shown(now)} instead of {Shown(then)}"],
    };

    private IEnumerable<string> Objects(JsonObject then, JsonObject now, string place)
    {
        foreach (var (name, value) in then)
        {
            var below = Below(place, name, closed);
            if (!now.TryGetPropertyValue(name, out var there))
            {
                yield return $"{below} is missing, and was {Shown(value)}";
                continue;
            }

            foreach (var drift in Between(value, there, below))
            {
                yield return drift;
            }
        }

        foreach (var (name, value) in now.Where(p => !then.ContainsKey(p.Key)))
        {
            var below = Below(place, name, closed);
            if (known.Contains(below) || closed.Contains(place))
            {
                yield return $"{below} is {Shown(value)}, and was not there";
            }
        }

        if (then.FirstOrDefault().Key is { } first && Discriminators.Contains(first) && now.FirstOrDefault().Key != first)
        {
            yield return $"{Below(place, first, closed)} is not the first property any more";
        }
    }

    private static readonly IReadOnlySet<string> Nothing = new HashSet<string>();

    private static HashSet<string> Places(JsonNode node) => [.. Walk(node, Nothing).Select(p => p.Place)];

    /// <summary>Entries and snapshots of the log carry JSON as base64.</summary>
    public static JsonNode? DecodeNested(JsonValue value)
    {
        if (value.GetValueKind() != JsonValueKind.String || !value.GetValue<string>().StartsWith("eyJ", StringComparison.Ordinal))
        {
            return null;
        }

        try
        {
            return JsonNode.Parse(Convert.FromBase64String(value.GetValue<string>()));
        }
        catch (Exception e) when (e is FormatException or JsonException)
        {
            return null;
        }
    }

    private static string Shown(JsonNode? node) => node?.ToJsonString() is { } text ? text.Length > 80 ? text[..80] + "…" : text : "null";
}
