using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MySqlHa.Infra.Plan;
using Pulumi;
using Pulumi.Utilities;

namespace MySqlHa.Provisioning;

/// <summary>Converts arguments to strings by key, like a stack's configuration, so that both get the same validation and errors.</summary>
/// <param name="Values">Lists and mappings are JSON.</param>
/// <param name="Secret">Keys whose values are secret.</param>
/// <param name="Unknown">Keys whose values come from resources that a preview does not create.</param>
internal sealed record ArgumentReader(
    IReadOnlyDictionary<string, string> Values, IReadOnlySet<string> Secret, IReadOnlyList<string> Unknown)
{
    /// <summary>The values that stand in for unknown arguments in a preview, by key (<see cref="StackKey.Placeholder"/>).</summary>
    public static IReadOnlyDictionary<string, string> Placeholders { get; } =
        StackKeys.All.Where(key => key.Placeholder is not null).ToDictionary(key => key.Name, key => key.Placeholder!);

    /// <summary>The resources from which arguments come.</summary>
    public IReadOnlyList<Resource> Sources { get; private init; } = [];

    public static async Task<ArgumentReader> ReadAsync(MySqlClusterArgs args)
    {
        var values = new Dictionary<string, string>();
        var secret = new HashSet<string>();
        var (unknown, sources) = (new List<string>(), new HashSet<Resource>());
        foreach (var (key, given) in args.Given())
        {
            if (given is null)
            {
                continue;
            }

            var text = TextOf(key, given);
            sources.UnionWith(await OutputUtilities.GetDependenciesAsync(text));
            if (!await OutputUtilities.GetIsKnownAsync(text))
            {
                unknown.Add(key);
            }
            else if (await OutputUtilities.GetValueAsync(text) is { } value)
            {
                values[key] = value;
                if (await Output.IsSecretAsync(text))
                {
                    _ = secret.Add(key);
                }
            }
        }

        return new ArgumentReader(values, secret, unknown) { Sources = [.. sources] };
    }

    /// <summary>Null if the input resolves to no value.</summary>
    private static Output<string?> TextOf(StackKey key, object given) => given switch
    {
        Input<string> text => text.Apply(value => (string?)value),
        Input<int> number => number.Apply(value => (string?)value.ToString(CultureInfo.InvariantCulture)),
        Input<bool> choice => choice.Apply(value => (string?)(value ? "true" : "false")),
        InputList<string> list => list.Apply(values => values.IsDefault ? null : JsonSerializer.Serialize(values.AsEnumerable())),
        InputMap<string> map => map.Apply(values => Json(values, text => key == StackKeys.Agent ? Parsed(text) : text)),
        InputMap<NodeTagsArgs> map => map.Apply(values => Json(values, tags => tags.ToJson())),
        _ => throw new InvalidOperationException($"{key} has an unsupported type: {given.GetType()}"),
    };

    private static string? Json<T>(ImmutableDictionary<string, T>? values, Func<T, JsonNode?> node) => values is null
        ? null
        : new JsonObject(values.Select(pair => KeyValuePair.Create(pair.Key, node(pair.Value)))).ToJsonString();

    /// <summary>Pulumi's hosts for other languages pass only string maps, so nested values arrive as JSON.</summary>
    private static JsonNode? Parsed(string text)
    {
        try
        {
            return text.TrimStart() is ['{' or '[', ..] ? JsonNode.Parse(text) : text;
        }
        catch (JsonException)
        {
            return text;
        }
    }
}
