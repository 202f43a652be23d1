using System.Collections.Immutable;
using System.Reflection;

namespace Pulumi;

/// <summary>Arguments: members with <see cref="InputAttribute"/>, by the name given there.</summary>
public abstract class InputArgs
{
    /// <param name="whole">True for top-level arguments: errors then include the property's name, as in the SDK.</param>
    internal async Task<OutputData> SerializeAsync(bool whole = false)
    {
        var each = await EachAsync(whole).ConfigureAwait(false);

        // Omit unknown and null values, as the SDK does for mocks.
        var values = each.Where(p => p.Value is { Known: true, Value: not null }).ToImmutableDictionary(p => p.Key, p => p.Value.Value!);
        return each.Values.Aggregate(OutputData.Plain(values), (all, one) => all.With(one, values));
    }

    internal async Task<Dictionary<string, OutputData>> EachAsync(bool whole = true)
    {
        var values = new Dictionary<string, OutputData>();
        foreach (var (name, required, value) in Members())
        {
            if (required && value is null)
            {
                throw new ArgumentNullException(name, $"[Input] {GetType().FullName}.{name} is required but was not given a value");
            }

            try
            {
                values[name] = await Serializer.SerializeAsync(value).ConfigureAwait(false);
            }
            catch (Exception e) when (whole)
            {
                throw new InvalidOperationException($"error serializing property \"{name}\": {e.Message}", e);
            }
        }

        return values;
    }

    private IEnumerable<(string Name, bool Required, object? Value)> Members()
    {
        const BindingFlags All = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        var properties = GetType().GetProperties(All).Select(p => (Member: (MemberInfo)p, Value: (Func<object?>)(() => p.GetValue(this))));
        var fields = GetType().GetFields(All).Select(f => (Member: (MemberInfo)f, Value: (Func<object?>)(() => f.GetValue(this))));
        return from member in properties.Concat(fields)
               let input = member.Member.GetCustomAttribute<InputAttribute>()
               where input is not null
               select (input.Name, input.IsRequired, member.Value());
    }
}

/// <summary>Arguments of a resource, or of a part of one.</summary>
public abstract class ResourceArgs : InputArgs
{
    private sealed class EmptyArgs : ResourceArgs;

    public static ResourceArgs Empty { get; } = new EmptyArgs();
}

/// <summary>Arguments of a call to a provider.</summary>
public abstract class InvokeArgs : InputArgs;
