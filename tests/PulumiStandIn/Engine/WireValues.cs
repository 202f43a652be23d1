using System.Collections;
using System.Collections.Immutable;
using Google.Protobuf.WellKnownTypes;

namespace Pulumi;

/// <summary>Converts between serialized values and the engine's, in which fixed texts mark unknowns, secrets and assets.</summary>
internal static class WireValues
{
    private const string Unknown = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";
    private const string Kind = "4dabf18193072939515e22adb298388d";
    private const string Secret = "1b47061264138c4ac30d75fd1eb44270";
    private const string AssetKind = "c44067f5952c0a294b673a41bacd8c17";

    public static Struct Of(IEnumerable<KeyValuePair<string, OutputData>> values) => Map(
        values.Where(p => p.Value is { Known: false } or { Value: not null })
            .Select(p =>
                (p.Key, !p.Value.Known ? Of(Unknown) : p.Value.Secret ? Marked(Secret, "value", p.Value.Value) : Of(p.Value.Value))));

    public static OutputData Read(Value value)
    {
        var all = OutputData.Plain(null);
        var plain = Plain(value);
        return all with { Value = plain };

        object? Plain(Value part)
        {
            var kind = part.StructValue?.Fields.GetValueOrDefault(Kind)?.StringValue;
            all = all with { Known = all.Known && part.StringValue != Unknown, Secret = all.Secret || kind == Secret };
            return part switch
            {
                { StructValue.Fields: var fields } when kind == Secret => Plain(fields["value"]),
                { StructValue.Fields: var fields } when kind == AssetKind => fields.TryGetValue("path", out var path)
                    ? new FileAsset(path.StringValue)
                        : throw new InvalidOperationException("The SDK refuses an asset without its content."),
                { StructValue.Fields: var fields } => fields.ToImmutableDictionary(p => p.Key, p => Plain(p.Value)!),
                { ListValue.Values: var items } => items.Select(item => Plain(item)!).ToImmutableArray(),
                { HasStringValue: true } => part.StringValue,
                { HasBoolValue: true } => part.BoolValue,
                { HasNumberValue: true } => part.NumberValue,
                _ => null,
            };
        }
    }

    private static Value Of(object? value) => value switch
    {
        null => Value.ForNull(),
        string text => Value.ForString(text),
        bool flag => Value.ForBool(flag),
        double number => Value.ForNumber(number),
        Asset asset => Marked(AssetKind, asset.PropName, asset.Value),
        IReadOnlyDictionary<string, object> map => Value.ForStruct(Map(map.Select(p => (p.Key, Of(p.Value))))),
        _ => Value.ForList([.. ((IEnumerable)value).Cast<object?>().Select(Of)]),
    };

    private static Value Marked(string kind, string name, object? value) => Value.ForStruct(Map([(Kind, Of(kind)), (name, Of(value))]));

    private static Struct Map(IEnumerable<(string, Value)> fields) => new() { Fields = { fields.ToDictionary() } };
}
