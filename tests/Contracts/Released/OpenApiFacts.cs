using System.Text.Json.Nodes;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>
/// An OpenAPI document without its prose. In lists that may grow (enum values, required response properties), each element is a fact. A
/// request's required properties are one fact, so adding one is a breaking change.
/// </summary>
internal static class OpenApiFacts
{
    private static readonly string[] Prose = ["description", "summary", "info", "servers", "openapi", "tags", "x-mysqlha-command"];

    public static IEnumerable<string> Of(JsonNode? node, string place = "", bool inRequest = false) => node switch
    {
        JsonObject all => all.Where(p => !Prose.Contains(p.Key) || place.EndsWith(".properties", StringComparison.Ordinal))
            .SelectMany(p => Of(p.Value, $"{place}.{p.Key}".TrimStart('.'), inRequest || p.Key == "requestBody"))
            .Concat(inRequest && IsObject(all) && !all.ContainsKey("required") ? [Facts.Of($"{place}.required", "[]")] : []),
        JsonArray all when place.EndsWith(".parameters", StringComparison.Ordinal) =>
            all.SelectMany(p => Of(p, $"{place} {p!["name"]}")),
        JsonArray all when all.All(e => e is JsonValue) && MayGrow(place, inRequest) => all.Select(e => Facts.Of($"{place} {e}", "there")),
        JsonArray all => [Facts.Of(place, all.ToJsonString())],
        _ => [Facts.Of(place, node?.ToJsonString() ?? "null")],
    };

    private static bool IsObject(JsonObject schema) => schema["type"] is JsonValue type && type.ToString() == "object";

    private static bool MayGrow(string place, bool inRequest) =>
        place.EndsWith(".enum", StringComparison.Ordinal) || (!inRequest && place.EndsWith(".required", StringComparison.Ordinal));
}
