using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>
/// The agent.yaml keys that are passed through unchanged. The stack neither sets them nor depends on them: its requests to port 9631 never
/// need a token or TLS. The agent validates the values on each machine before they take effect.
/// </summary>
internal static partial class AgentKeys
{
    private const string Allowed =
        "use hooks, log-level, proxy (max-connections, threads, max-lag, close-lag, wait, lost-lock), telemetry, webhooks,"
        + " audit or api (read, tls, tokens)";

    private static readonly string[] PassedThrough = ["api", "audit", "hooks", "log-level", "proxy", "telemetry", "webhooks"];

    // The allowed subkeys. The others are set by the stack, or refer to files that it does not install.
    private static readonly Dictionary<string, string[]> Parts = new()
    {
        ["proxy"] = ["max-connections", "threads", "max-lag", "close-lag", "wait", "lost-lock"],
        ["api"] = ["read", "tls", "tokens"],
    };

    private static readonly Dictionary<string, string[]> OfApi = new() { ["read"] = ["open", "token"], ["tls"] = ["offered", "required"] };
    private static readonly string[] Switches = ["nofailover", "nosync", "clonefrom", "noload"];
    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Lines of YAML (a superset of JSON), by key.</summary>
    /// <param name="withoutToken">The stack's key withoutToken, which agent.yaml has below api.</param>
    public static IReadOnlyDictionary<string, string> Agent(ValueReader read, string withoutToken)
    {
        var stackKey = StackKeys.Agent;
        var lines = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["api"] = $"api: {ApiValue([], withoutToken)}" };
        if (!read.Has(stackKey) || read.Mapping(stackKey, "use a mapping of keys of agent.yaml to their values") is not { } map)
        {
            return lines;
        }

        foreach (var property in map.EnumerateObject())
        {
            var parts = Parts.GetValueOrDefault(property.Name);
            var of = parts is not null && property.Value.ValueKind == JsonValueKind.Object
                ? property.Value.EnumerateObject().Select(p => p.Name).FirstOrDefault(name => !parts.Contains(name))
                : null;
            if (!PassedThrough.Contains(property.Name) || (parts is not null && property.Value.ValueKind != JsonValueKind.Object))
            {
                read.Refuse($"{stackKey}.{property.Name}", "is not supported", Allowed);
            }
            else if (of is not null)
            {
                read.Refuse($"{stackKey}.{property.Name}.{of}", "is not supported", Allowed);
            }
            else if (property.Name != "api" || property.Value.EnumerateObject().All(one => CheckApiKey(read, one)))
            {
                var value = property.Name == "api"
                    ? ApiValue(property.Value.EnumerateObject(), withoutToken)
                    : JsonSerializer.Serialize(property.Value, Plain);
                lines[property.Name] = $"{property.Name}: {YamlLine.Of(value)}";
            }
        }

        return lines;
    }

    /// <summary>A line of YAML by the node's name.</summary>
    public static IReadOnlyDictionary<string, string> Tags(ValueReader read, int nodes)
    {
        var stackKey = StackKeys.Tags;
        var lines = new SortedDictionary<string, string>(StringComparer.Ordinal);
        if (!read.Has(stackKey) || read.Mapping(stackKey, "use a mapping of nodes to their tags, like {\"node3\": {\"nofailover\": true}}")
            is not { } map)
        {
            return lines;
        }

        foreach (var node in map.EnumerateObject())
        {
            var name = $"{stackKey}.{node.Name}";
            if (!Enumerable.Range(1, nodes).Any(n => node.Name == $"node{n.ToString(CultureInfo.InvariantCulture)}"))
            {
                read.Refuse(name, "is not a node", $"use node1 to node{nodes}");
            }
            else if (node.Value.ValueKind != JsonValueKind.Object)
            {
                read.Refuse(name, $"'{node.Value.GetRawText()}'", "use a mapping of tags, like {\"nofailover\": true}");
            }
            else if (node.Value.EnumerateObject().Count(tag => CheckTag(read, name, tag)) is var good && good > 0)
            {
                lines[node.Name] = $"tags: {YamlLine.Of(JsonSerializer.Serialize(node.Value, Plain))}";
            }
        }

        return lines;
    }

    /// <summary>The lines that <c>mysqlha token new</c> prints, for a file of their own on each machine; none: an empty text.</summary>
    public static string Tokens(ValueReader read) => ApiKey(read, "tokens") is { } tokens && AreTokens(tokens)
        ? string.Concat(tokens.EnumerateArray().Select(t => t.GetString() + "\n"))
        : "";

    public static bool ReadNeedsToken(ValueReader read) => ApiKey(read, "read")?.ToString() == "token";

    private static JsonElement? ApiKey(ValueReader read, string name) =>
        read.Raw(StackKeys.Agent) is { } text && ValueReader.Json(text) is { ValueKind: JsonValueKind.Object } map
            && map.TryGetProperty("api", out var api) && api.ValueKind == JsonValueKind.Object
            && api.TryGetProperty(name, out var value)
            ? value
            : null;

    /// <summary>The tokens are in a file, which always has the one of <see cref="PageToken"/>.</summary>
    private static string ApiValue(IEnumerable<JsonProperty> given, string withoutToken)
    {
        var api = given.Where(p => p.Name != "tokens").ToDictionary(p => p.Name, p => p.Value.GetString()!);
        api["tokens"] = Paths.Tokens;
        api["without-token"] = withoutToken;
        return JsonSerializer.Serialize(api, Plain);
    }

    private static bool AreTokens(JsonElement tokens) => tokens.ValueKind == JsonValueKind.Array
        && tokens.EnumerateArray().All(t => t.ValueKind == JsonValueKind.String && TokenLine().IsMatch(t.GetString()!));

    [GeneratedRegex(@"\A(?!" + PageToken.Name + @" )[A-Za-z0-9][A-Za-z0-9._-]{0,63} (admin|read|proxy) sha256:[0-9a-f]{64}\z")]
    private static partial Regex TokenLine();

    private static bool CheckApiKey(ValueReader read, JsonProperty one) => one.Name == "tokens"
        ? AreTokens(one.Value) || Refused(
            read, "agent.api.tokens", "is invalid",
            $"use a list of the lines that 'mysqlha token new' prints, with other names than {PageToken.Name}")
        : (one.Value.ValueKind == JsonValueKind.String && OfApi[one.Name].Contains(one.Value.GetString()))
        || Refused(read, $"agent.api.{one.Name}", "is invalid", $"use {string.Join(" or ", OfApi[one.Name])}");

    private static bool CheckTag(ValueReader read, string node, JsonProperty tag)
    {
        var (name, value) = ($"{node}.{tag.Name}", tag.Value);
        if (tag.Name == "priority")
        {
            return (value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out var number) && number is >= 0 and <= 1000)
                || Refused(read, name, $"'{value.GetRawText()}'", "use a whole number from 0 to 1000");
        }

        return Switches.Contains(tag.Name)
            ? value.ValueKind is JsonValueKind.True or JsonValueKind.False
                || Refused(read, name, $"'{value.GetRawText()}'", "use true or false")
            : Refused(read, name, "is not a tag", $"use {string.Join(", ", Switches)} or priority");
    }

    private static bool Refused(ValueReader read, string key, string value, string allowed)
    {
        read.Refuse(key, value, allowed);
        return false;
    }
}
