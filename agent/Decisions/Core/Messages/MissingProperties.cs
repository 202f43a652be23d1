using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json.Serialization.Metadata;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>
/// Finds missing properties in a decoded message. System.Text.Json leaves null in a property that was not sent, even if its type does not
/// allow null. So a property that a later version adds needs a default for messages of older versions, as in <c>get => field ?? ""</c>.
/// It reads the serialiser's generated metadata, because reflection would keep megabytes of unused code in the native program.
/// </summary>
internal static class MissingProperties
{
    private static readonly ConcurrentDictionary<Type, ImmutableArray<JsonPropertyInfo>> Known = [];

    /// <summary>The first property, within <paramref name="value"/>, that is null and must not be; null: there is none.</summary>
    public static string? In(object value)
    {
        foreach (var property in Known.GetOrAdd(value.GetType(), PropertiesOf))
        {
            var found = property.Get!(value);
            if (found is null || (property.PropertyType.IsValueType && IsDefaultArray(found)))
            {
                if (!property.IsSetNullable)
                {
                    return $"{value.GetType().Name}.{char.ToUpperInvariant(property.Name[0])}{property.Name[1..]}";
                }
            }
            else if (Within(found) is { } gap)
            {
                return gap;
            }
        }

        return null;
    }

    private static string? Within(object found) => found switch
    {
        string or GtidSet or byte[] => null,
        IDictionary map => map.Values.Cast<object?>().Select(Element).FirstOrDefault(gap => gap is not null),
        IEnumerable list => list.Cast<object?>().Select(Element).FirstOrDefault(gap => gap is not null),
        ValueType => null,
        _ => In(found),
    };

    private static string? Element(object? element) => element is null ? "an element of a list" : Within(element);

    private static bool IsArray(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>);

    /// <summary>Without its type argument, an immutable array reveals only by an exception that it was never initialised.</summary>
    private static bool IsDefaultArray(object array)
    {
        try
        {
            return ((ICollection)array).Count < 0;
        }
        catch (InvalidOperationException)
        {
            return true;
        }
    }

    /// <summary>The properties to check. A type with its own converter has none, because the converter creates the whole value.</summary>
    internal static ImmutableArray<JsonPropertyInfo> PropertiesOf(Type type) =>
    [
        .. from property in (PeerJson.Default.GetTypeInfo(type) ?? FailoverJson.Default.GetTypeInfo(type))?.Properties ?? []
           where property is { Get: not null, Set: not null } && (IsArray(property.PropertyType) || !property.PropertyType.IsValueType)
           select property,
    ];
}
