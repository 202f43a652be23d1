using System.Reflection;
using Pulumi;

namespace MySqlHa.Provisioning;

/// <summary>
/// The names that programs in other languages use. Pulumi's attribute does not expose the name, so it is read from the metadata.
/// </summary>
internal static class InputNames
{
    /// <summary>The properties of such arguments, each with its name.</summary>
    public static IEnumerable<(string Name, PropertyInfo Property)> Of(Type args) =>
        from property in args.GetProperties(BindingFlags.Public | BindingFlags.Instance)
        from attribute in property.CustomAttributes
        where attribute.AttributeType == typeof(InputAttribute)
        select ((string)attribute.ConstructorArguments[0].Value!, property);

    /// <summary>Null if unset. Reads the backing field, because a collection's getter creates it on first access.</summary>
    public static object? Given(object args, PropertyInfo property)
    {
        var name = $"_{char.ToLowerInvariant(property.Name[0])}{property.Name[1..]}";
        var field = args.GetType().GetField(name, BindingFlags.NonPublic | BindingFlags.Instance);
        return field is null ? property.GetValue(args) : field.GetValue(args);
    }
}
