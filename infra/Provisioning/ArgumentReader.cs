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
    private const string Later = SettingsReader.Placeholder;
    private const string Groups = """["sg-00000000"]""";
    private const string Key = "-----BEGIN PRIVATE KEY-----";

    /// <summary>
    /// Values for unknown arguments that decide about no resource's existence. Each differs from any real one, so a preview shows the
    /// resources that the real value will change.
    /// </summary>
    public static IReadOnlyDictionary<string, string> Placeholders { get; } = new Dictionary<string, string>
    {
        ["sshFrom"] = Groups,
        ["censusFrom"] = Groups,
        ["ringFrom"] = Groups,
        ["clientsFrom"] = Groups,
        ["securityGroupIds"] = Groups,
        ["instanceProfile"] = Later,
        ["placementGroup"] = Later,
        ["namePrefix"] = Later,
        ["alarmsTo"] = $"arn:aws:sns:{Later}:000000000000:{Later}",
        ["linkFrom"] = $"user@{Later}.invalid",
        ["linkPassword"] = Later,
        ["linkCa"] = "-----BEGIN CERTIFICATE-----",
        ["standbyOf"] = StandbySource.UnknownPlace,
        ["standbyKey"] = StandbySource.KeyStart + Later,
        ["image"] = "ami-00000000",
        ["jumpHost"] = $"user@{Later}.invalid",
        ["jumpHostKey"] = "ssh-ed25519 AAAA",
        ["jumpHostPrivateKey"] = Key,
        ["sshPublicKey"] = "ssh-ed25519 AAAA",
        ["sshPrivateKey"] = Key,
        ["resourceTags"] = $$"""{"{{Later}}": ""}""",
        ["mysqlSettings"] = """{"known_after_up": "1"}""",
    };

    /// <summary>The resources from which arguments come.</summary>
    public IReadOnlyList<Resource> Sources { get; private init; } = [];

    public static async Task<ArgumentReader> ReadAsync(MySqlClusterArgs args)
    {
        var values = new Dictionary<string, string>();
        var secret = new HashSet<string>();
        var (unknown, sources) = (new List<string>(), new HashSet<Resource>());
        foreach (var (name, property) in InputNames.Of(typeof(MySqlClusterArgs)))
        {
            if (InputNames.Given(args, property) is not { } given)
            {
                continue;
            }

            var text = TextOf(name, given);
            sources.UnionWith(await OutputUtilities.GetDependenciesAsync(text));
            if (!await OutputUtilities.GetIsKnownAsync(text))
            {
                unknown.Add(name);
            }
            else if (await OutputUtilities.GetValueAsync(text) is { } value)
            {
                values[name] = value;
                if (await Output.IsSecretAsync(text))
                {
                    _ = secret.Add(name);
                }
            }
        }

        return new ArgumentReader(values, secret, unknown) { Sources = [.. sources] };
    }

    /// <summary>Null if the input resolves to no value.</summary>
    private static Output<string?> TextOf(string name, object given) => given switch
    {
        Input<string> text => text.Apply(value => (string?)value),
        Input<int> number => number.Apply(value => (string?)value.ToString(CultureInfo.InvariantCulture)),
        Input<bool> choice => choice.Apply(value => (string?)(value ? "true" : "false")),
        InputList<string> list => list.Apply(values => values.IsDefault ? null : JsonSerializer.Serialize(values.AsEnumerable())),
        InputMap<string> map => map.Apply(values => Json(values, text => name == "agent" ? Parsed(text) : text)),
        InputMap<NodeTagsArgs> map => map.Apply(values => Json(values, TagsOf)),
        _ => throw new InvalidOperationException($"{name} has an unsupported type: {given.GetType()}"),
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

    private static JsonObject TagsOf(NodeTagsArgs tags)
    {
        var node = new JsonObject();
        foreach (var (name, property) in InputNames.Of(typeof(NodeTagsArgs)))
        {
            if (property.GetValue(tags) is { } value)
            {
                node[name] = JsonSerializer.SerializeToNode(value);
            }
        }

        return node;
    }
}
