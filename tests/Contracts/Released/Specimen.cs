using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Consensus;
using MySqlHa.Failover;
using MySqlHa.Gossip;
using MySqlHa.Model;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>
/// Generates a value of any stored or sent type by reflection, so that no new kind can be forgotten. A type always gives the same value.
/// Each property gets a different value, so that swapped properties are detected.
/// </summary>
/// <param name="full">If true, every property is set; otherwise as few as the type allows.</param>
internal sealed class Specimen(bool full)
{
    private const string Uuid = "11111111-aaaa-11ef-8000-000000000001";

    /// <summary>Fixed values for properties that readers cross-check or parse.</summary>
    private static readonly Dictionary<string, object> Numbers = new()
    {
        ["Term"] = 9L, ["LastTerm"] = 7L, ["LastIndex"] = 8L, ["PrevIndex"] = 4L, ["PrevTerm"] = 3L, ["SeenEpoch"] = 0L,
    };

    private static readonly Dictionary<string, string> Texts = new()
    {
        ["Host"] = "127.0.61.9", ["SourceHost"] = "127.0.61.8", ["ServerUuid"] = Uuid, ["ClusterId"] = "c0ffee00c0ffee00c0ffee00c0ffee00",
        ["Group"] = "production", ["BootId"] = "22222222-bbbb-4444-8888-000000000002", ["AgentVersion"] = "0.1.0",
        ["Secret"] = "c2FtcGxlIHNhbXBsZSBzYW1wbGUgc2FtcGxlIHNhbXA=", ["ClusterSecret"] = "c2FtcGxlIHNhbXBsZSBzYW1wbGUgc2FtcGxlIHNhbXA=",
    };

    private static readonly Type?[] NoOther = [null];
    private Type? _within;
    private int _enumIndex;
    private bool _zero;
    private NodeId? _node;

    public static T Of<T>(bool full) => (T)new Specimen(full).Make(typeof(T), typeof(T).Name)!;

    /// <summary>The concrete subclasses of an abstract type, sorted by name, or the type itself if it is concrete.</summary>
    public static IReadOnlyList<Type> KindsOf(Type family) => !family.IsAbstract ? [family] :
    [
        .. family.Assembly.GetTypes().Where(t => t.IsSubclassOf(family) && !t.IsAbstract).OrderBy(t => t.Name, StringComparer.Ordinal),
    ];

    /// <summary>One value of every kind. A kind that wraps another family gets one per nested kind: RaftFrame TimeoutNow.</summary>
    /// <param name="word">Which value each enumeration has, counted from its end.</param>
    /// <param name="about">The value of every node id. If null, ids of non-existent nodes are used.</param>
    public static IEnumerable<(string Kind, object Value)> Every(Type family, bool full, int word = 0, NodeId? about = null) =>
        from kind in KindsOf(family)
        let carried = kind.GetProperties().Select(p => p.PropertyType).FirstOrDefault(t => t.IsAbstract && t.IsClass && t != typeof(Type))
        from within in carried is null ? NoOther : (IReadOnlyList<Type?>)KindsOf(carried)
        let specimen = new Specimen(full) { _within = within, _enumIndex = word, _node = about }
        select (within is null ? kind.Name : $"{kind.Name} {within.Name}", specimen.Make(kind, kind.Name)!);

    /// <summary>Every kind with 0, false and the first enum value throughout, which serialisers tend to omit.</summary>
    public static IEnumerable<object> Zeroed(Type family) =>
        KindsOf(family).Select(kind => new Specimen(full: true) { _zero = true }.Make(kind, kind.Name)!);

    /// <param name="name">The name of the property that receives the value.</param>
    public object? Make(Type type, string name)
    {
        if (Nullable.GetUnderlyingType(type) is { } inner)
        {
            return full ? Make(inner, name) : null;
        }

        return type == typeof(string) ? Texts.GetValueOrDefault(name, $"the {name}")
            : type == typeof(bool) ? full && !_zero
            : _zero && (type.IsEnum || type.IsPrimitive) ? Activator.CreateInstance(type)
            : type == typeof(long) ? Numbers.GetValueOrDefault(name, NumberOf(name))
            : type == typeof(int) ? (int)NumberOf(name)
            : type == typeof(double) ? NumberOf(name) + 0.5
            : type == typeof(DateTimeOffset) ? DateTimeOffset.UnixEpoch.AddDays(NumberOf(name))
            : type == typeof(NodeId) ? _node ?? NodeId.Parse(NumberOf(name).ToString("x32", CultureInfo.InvariantCulture))
            : type == typeof(GtidSet) ? GtidSet.Parse($"{Uuid}:1-{NumberOf(name)}")
            : type == typeof(byte[]) ? Encoding.UTF8.GetBytes($"the {name}")
            : type == typeof(ReadOnlyMemory<byte>) ? StateBytes(full)
            : type == typeof(ImmutableArray<LogEntry>) ? Entries(full)
            : type.IsEnum ? EnumValue(Enum.GetValues(type))
            : type.IsGenericType ? Collection(type, name)
            : type.IsAbstract ? Make(_within ?? KindsOf(type)[0], name)
            : Record(type);
    }

    private object? EnumValue(Array all) => all.GetValue(full ? all.Length - 1 - (_enumIndex % all.Length) : 1);

    private object Record(Type type)
    {
        if (type == typeof(LogEntry))
        {
            return Entries(full)[_enumIndex % 3];
        }

        if (type == typeof(StateExchange))
        {
            var kind = (ExchangeKind)EnumValue(Enum.GetValues<ExchangeKind>())!;
            var members = (ImmutableArray<MemberRecord>)Make(typeof(ImmutableArray<MemberRecord>), "Members")!;
            return new StateExchange(kind, members, kind is ExchangeKind.Compare or ExchangeKind.Difference ? [17] : default);
        }

        var constructor = type.GetConstructors().Where(c => !IsCopy(c, type)).MaxBy(c => c.GetParameters().Length)!;
        var given = constructor.GetParameters();
        var made = constructor.Invoke(
            [.. given.Select(p => full || !p.HasDefaultValue ? Make(p.ParameterType, p.Name!, IsNullable(p)) : p.DefaultValue)]);
        foreach (var property in type.GetProperties(BindingFlags.Instance | BindingFlags.Public))
        {
            var wanted = full || property.IsDefined(typeof(System.Runtime.CompilerServices.RequiredMemberAttribute));
            if (wanted && property.CanWrite && !IsLeftOut(property) && given.All(p => p.Name != property.Name))
            {
                property.SetValue(made, Make(property.PropertyType, property.Name));
            }
        }

        return made;
    }

    private object? Make(Type type, string name, bool mayBeNull) => mayBeNull && !full ? null : Make(type, name);

    private static bool IsNullable(ParameterInfo parameter) =>
        !parameter.ParameterType.IsValueType && new NullabilityInfoContext().Create(parameter).WriteState == NullabilityState.Nullable;

    /// <summary>Whether the serialiser ignores the property.</summary>
    private static bool IsLeftOut(PropertyInfo property) =>
        property.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always };

    private static bool IsCopy(ConstructorInfo constructor, Type type) =>
        constructor.GetParameters() is [var one] && one.ParameterType == type;

    /// <summary>Creates a collection with one element, even for a minimal value, because readers may require one.</summary>
    private object Collection(Type type, string name)
    {
        var inside = type.GetGenericArguments();
        var elements = inside.Select((t, i) => Make(t, i == 0 && inside.Length > 1 ? $"{name} key" : name)).ToArray();
        if (type.IsInterface)
        {
            var list = Array.CreateInstance(inside[0], 1);
            list.SetValue(elements[0], 0);
            return list;
        }

        var builder = type.Name.Split('`')[0] switch
        {
            nameof(ImmutableArray) => typeof(ImmutableArray),
            nameof(ImmutableList) => typeof(ImmutableList),
            nameof(ImmutableSortedSet) => typeof(ImmutableSortedSet),
            nameof(ImmutableSortedDictionary) => typeof(ImmutableSortedDictionary),
            _ => throw new NotSupportedException($"a specimen of {type}: say here how one is made"),
        };
        if (builder != typeof(ImmutableSortedDictionary))
        {
            var create = builder.GetMethods()
                .Single(m => m.Name == "Create" && m.GetParameters() is [{ ParameterType.IsGenericParameter: true }]);
            return create.MakeGenericMethod(inside).Invoke(null, elements)!;
        }

        var empty = type.GetField("Empty")!.GetValue(null)!;
        return type.GetMethod("SetItem")!.Invoke(empty, elements)!;
    }

    /// <summary>One of each kind, as a leader of term 9 sends them after entry 4.</summary>
    private static ImmutableArray<LogEntry> Entries(bool full) =>
    [
        new(5, 3, EntryKind.Noop, ReadOnlyMemory<byte>.Empty),
        new(6, 4, EntryKind.Command, JsonSerializer.SerializeToUtf8Bytes(Of<CloseEpoch>(full), FailoverJson.Default.ClusterCommand)),
        new(7, 4, EntryKind.Configuration, ConfigurationCodec.Encode(Of<RaftConfiguration>(full))),
    ];

    private static ReadOnlyMemory<byte> StateBytes(bool full) =>
        JsonSerializer.SerializeToUtf8Bytes(Of<ClusterState>(full), FailoverJson.Default.ClusterState);

    /// <summary>Derives a number from 100 to 999 from the name.</summary>
    private static long NumberOf(string name) =>
        100 + (Encoding.UTF8.GetBytes(name).Aggregate(7L, (sum, b) => ((sum * 31) + b) % 9973) % 900);
}
