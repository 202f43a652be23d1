using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json.Serialization;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Core;

/// <summary>The agent reads nullability from the serialiser's metadata. Reflection must give the same result.</summary>
public sealed class MissingPropertiesTests
{
    [Fact]
    public void Each_property_of_a_message_or_log_entry_is_checked_as_its_type_declares()
    {
        var types = new HashSet<Type>();
        Array.ForEach([typeof(PeerMessage), typeof(ClusterCommand), typeof(ClusterState)], root => Collect(root, types));
        var nullability = new NullabilityInfoContext();

        var declared = types.SelectMany(type => Written(type)
            .Where(p => !p.PropertyType.IsValueType || p.PropertyType.Name == typeof(ImmutableArray<>).Name)
            .Select(p => Line(type, p.Name, nullability.Create(p).WriteState == NullabilityState.Nullable)));
        var examined = types.SelectMany(type => MissingProperties.PropertiesOf(type).Select(p => Line(type, p.Name, p.IsSetNullable)));

        Assert.Contains(typeof(MemberReport), types);
        Assert.Empty(declared.Except(examined));
        Assert.Empty(examined.Except(declared));
    }

    [Fact]
    public void A_missing_string_or_array_is_reported_at_any_depth()
    {
        var report = new MemberReport { Node = default, ClusterId = "c", Stamp = default, BootId = "b", Mysqld = MysqldState.Running };

        Assert.Null(MissingProperties.In(new ReportFrame(report)));
        Assert.Equal("MemberReport.Problems", MissingProperties.In(new ReportFrame(report with { Problems = default })));
        Assert.Equal("Reason.Text", MissingProperties.In(new ReportFrame(report with { Problems = [new Reason("code", null!)] })));
    }

    /// <summary>The simulator has to remove the same properties, in <c>Sent.PartOf</c>. No report sets the last one.</summary>
    [Fact]
    public void The_encoding_of_messages_leaves_out_only_properties_that_no_peer_needs()
    {
        var types = new HashSet<Type>();
        Collect(typeof(PeerMessage), types);

        var leftOut = types.SelectMany(type => type.GetProperties().Where(p => p.CanWrite).Except(Written(type)));

        string[] local =
        [
            nameof(MysqldStatus.ApplierTable), nameof(OperatorAnswer.ToolLogins), nameof(MysqldStatus.UnderWay),
            nameof(JobProgress.WaitsFor),
        ];
        Assert.Equal(local, leftOut.Select(p => p.Name).Order());
    }

    private static string Line(Type type, string name, bool mayBeNull) => $"{type.Name}.{name.ToUpperInvariant()} {mayBeNull}";

    private static IEnumerable<PropertyInfo> Written(Type type) => type.GetProperties(BindingFlags.Instance | BindingFlags.Public)
        .Where(p => p.CanWrite && p.GetCustomAttribute<JsonIgnoreAttribute>() is not { Condition: JsonIgnoreCondition.Always });

    private static void Collect(Type type, HashSet<Type> types)
    {
        Array.ForEach(type.GenericTypeArguments, argument => Collect(argument, types));
        if (type.IsClass && type.Namespace!.StartsWith("MySqlHa.", StringComparison.Ordinal)
            && !type.IsDefined(typeof(JsonConverterAttribute)) && types.Add(type))
        {
            var derived = type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false).Select(d => d.DerivedType);
            foreach (var part in Written(type).Select(p => p.PropertyType).Concat(derived))
            {
                Collect(part, types);
            }
        }
    }
}
