using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using MessagePack;
using MySqlHa.Tests.Infra.Cli.Terraform;

namespace MySqlHa.Tests.Infra.Cli;

/// <summary>Converts between Pulumi's values and Terraform's, which have snake case, singular names for blocks, and every field.</summary>
internal static class TerraformValues
{
    public static string Snake(string name) => JsonNamingPolicy.SnakeCaseLower.ConvertName(name);

    public static Packed Pack(JsonNode? value, Schema schema) => new()
    {
        Data = ByteString.CopyFrom(MessagePackSerializer.ConvertFromJson(Fit(value, TypeOf(schema.Block))?.ToJsonString() ?? "null")),
    };

    /// <summary>The state that a configuration asks for: computed fields that it leaves out keep their values.</summary>
    public static Packed Proposed(Packed before, Packed configuration, Schema schema)
    {
        var old = Raw(before);
        var proposed = Raw(configuration);
        foreach (var field in schema.Block.Fields.Where(field => field.Computed))
        {
            proposed[field.Name] ??= old[field.Name]?.DeepClone();
        }

        return new Packed { Data = ByteString.CopyFrom(MessagePackSerializer.ConvertFromJson(proposed.ToJsonString())) };
    }

    /// <summary>The value with Terraform's names.</summary>
    public static JsonNode Raw(Packed value) => JsonNode.Parse(MessagePackSerializer.ConvertToJson(value.Data.Span))!;

    /// <summary>A list appears under its singular and its plural name.</summary>
    public static JsonObject? Unpack(Packed value) =>
        Renamed(JsonNode.Parse(MessagePackSerializer.ConvertToJson(value.Data.Span)))?.AsObject();

    private static JsonNode? Renamed(JsonNode? value) => value switch
    {
        JsonObject map => new JsonObject(
            (from field in map
             where field.Value is not null
             let name = string.Concat(field.Key.Split('_').Select((word, n) => n == 0 ? word : char.ToUpperInvariant(word[0]) + word[1..]))
             from each in field.Value is JsonArray ? [name, $"{name}s"] : new[] { name }
             select KeyValuePair.Create(each, Renamed(field.Value))).DistinctBy(field => field.Key)),
        JsonArray list => new JsonArray([.. list.Select(Renamed)]),
        _ => value?.DeepClone(),
    };

    private static JsonArray TypeOf(Block block) => new("object", new JsonObject(
        block.Fields.Select(field => KeyValuePair.Create(field.Name, JsonNode.Parse(field.Type.Span))).Concat(block.Blocks.Select(inner =>
            KeyValuePair.Create<string,
                JsonNode?>(inner.Name, inner.Nesting == 1 ? TypeOf(inner.Block) : new JsonArray("blocks", TypeOf(inner.Block)))))));

    private static JsonNode? Fit(JsonNode? value, JsonNode type)
    {
        switch (value, (string?)(type as JsonArray)?[0] ?? $"{type}")
        {
            case (null, var kind):
                return kind == "blocks" ? new JsonArray() : null;
            case (_, "list" or "set" or "blocks"):
                return new JsonArray([.. (value is JsonArray all ? all.AsEnumerable() : [value]).Select(item => Fit(item, type[1]!))]);
            case (JsonObject map, "object"):
                var fields = type[1]!.AsObject();
                var given = map.ToDictionary(p => NameIn(fields, Snake(p.Key)), p => p.Value);
                return new JsonObject(fields.Select(f => KeyValuePair.Create(f.Key, Fit(given.GetValueOrDefault(f.Key), f.Value!))));
            case (_, "string"):
                return $"{value}";
            default:
                return value.DeepClone();
        }
    }

    /// <summary>Pulumi also shortens alarm_name and topic_arn.</summary>
    private static string NameIn(JsonObject fields, string name) =>
        new[] { name, name[..^1], $"alarm_{name}", $"{name}_arn" }.FirstOrDefault(fields.ContainsKey)
        ?? throw new InvalidOperationException($"the provider has no input {name}");
}
