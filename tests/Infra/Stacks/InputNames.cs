using System.Reflection;
using Pulumi;

namespace MySqlHa.Tests.Infra.Stacks;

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
}
