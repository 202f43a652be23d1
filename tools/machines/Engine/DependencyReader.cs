using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using Pulumi;
using Pulumi.Utilities;

namespace MySqlHa.Machines.Engine;

/// <summary>Finds the resources that a resource's arguments depend on. The SDK reports them to its engine but not to mocks.</summary>
internal static class DependencyReader
{
    private const BindingFlags All = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ConcurrentDictionary<Type, IReadOnlyList<(string Name, Func<object, object?> Get)>> Members = new();
    private static readonly ConcurrentDictionary<Type, MethodInfo?> Readers = new();

    /// <summary>Dependencies by input name. Each input has resolved by now, or stays unknown in this run.</summary>
    public static async Task<IReadOnlyDictionary<string, HashSet<Resource>>> OfInputsAsync(ResourceArgs args)
    {
        var all = new Dictionary<string, HashSet<Resource>>();
        foreach (var (name, get) in MembersOf(args.GetType()))
        {
            var found = new HashSet<Resource>(ReferenceEqualityComparer.Instance);
            await ReadAsync(get(args), found);
            if (found.Count > 0)
            {
                all[name] = found;
            }
        }

        return all;
    }

    private static async Task ReadAsync(object? value, HashSet<Resource> found)
    {
        if (value is null or string or bool or double or int or AssetOrArchive or Resource)
        {
            return;
        }

        var type = value.GetType();
        if (Readers.GetOrAdd(type, ReaderOf) is { } reader)
        {
            var (resources, inner) = await (Task<(IEnumerable<Resource>, object?)>)reader.Invoke(null, [value])!;
            found.UnionWith(resources);
            await ReadAsync(inner, found);
        }
        else if (MembersOf(type) is { Count: > 0 } members)
        {
            foreach (var (_, get) in members)
            {
                await ReadAsync(get(value), found);
            }
        }
        else if (value is IDictionary map)
        {
            foreach (var key in map.Keys)
            {
                await ReadAsync(map[key], found);
            }
        }
        else if (value is IEnumerable list && type.GetProperty("IsDefault")?.GetValue(value) is not true)
        {
            foreach (var item in list)
            {
                await ReadAsync(item, found);
            }
        }
    }

    /// <summary>Null: neither an input nor an output.</summary>
    private static MethodInfo? ReaderOf(Type type)
    {
        for (var level = type; level is not null; level = level.BaseType)
        {
            var kind = level.IsGenericType ? level.GetGenericTypeDefinition() : null;
            var reader = kind == typeof(Input<>) ? nameof(OfInputAsync) : kind == typeof(Output<>) ? nameof(OfOutputAsync) : null;
            if (reader is not null)
            {
                const BindingFlags Own = BindingFlags.Static | BindingFlags.NonPublic;
                return typeof(DependencyReader).GetMethod(reader, Own)!.MakeGenericMethod(level.GetGenericArguments());
            }
        }

        return null;
    }

    private static Task<(IEnumerable<Resource> Resources, object? Value)> OfInputAsync<T>(Input<T> input) =>
        OfOutputAsync(input.ToOutput());

    private static async Task<(IEnumerable<Resource> Resources, object? Value)> OfOutputAsync<T>(Output<T> output) => (
        await OutputUtilities.GetDependenciesAsync(output),
        await OutputUtilities.GetIsKnownAsync(output) ? await OutputUtilities.GetValueAsync(output) : null);

    private static IReadOnlyList<(string Name, Func<object, object?> Get)> MembersOf(Type type) => Members.GetOrAdd(type, of =>
    [
        .. from member in of.GetMembers(All)
           where member is PropertyInfo or FieldInfo
           let input = member.GetCustomAttribute<InputAttribute>()
           where input is not null
           // Name is internal, so use reflection.
           let name = (string)typeof(InputAttribute).GetProperty("Name", All)!.GetValue(input)!
           select (name, Getter(member)),
    ]);

    private static Func<object, object?> Getter(MemberInfo member) =>
        member is PropertyInfo property ? property.GetValue : ((FieldInfo)member).GetValue;
}
