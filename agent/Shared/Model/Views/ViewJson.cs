using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>
/// The view as JSON, for <c>/view</c> and for its readers (command line, sandbox): camelCase names, enums as camelCase words.
/// An older reader skips properties that a newer agent adds.
/// </summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    Converters =
    [
        typeof(CamelCaseEnum<ElectionStatus>), typeof(CamelCaseEnum<MemberRole>), typeof(CamelCaseEnum<MemberHealth>),
        typeof(CamelCaseEnum<MemberLiveness>), typeof(CamelCaseEnum<MysqldState>), typeof(CamelCaseEnum<OperatorOutcome>),
        typeof(CamelCaseEnum<MemberStanding>), typeof(CamelCaseEnum<PhaseZero>), typeof(CamelCaseEnum<EventScope>),
        typeof(CamelCaseEnum<LinkPhase>),
        typeof(CamelCaseEnum<StandbyPhase>),
    ])]
[JsonSerializable(typeof(ClusterView))]
[JsonSerializable(typeof(UpgradeView))]
[JsonSerializable(typeof(ImmutableArray<EpochView>))]
[JsonSerializable(typeof(ImmutableArray<MemberView>))]
[JsonSerializable(typeof(ImmutableArray<AuditView>))]
[JsonSerializable(typeof(GroupView))]
[JsonSerializable(typeof(ImmutableArray<GroupView>))]
[JsonSerializable(typeof(OperatorAnswer))]
[JsonSerializable(typeof(ComparedMember[]))]
[JsonSerializable(typeof(ClusterEvent))]
[JsonSerializable(typeof(ClusterEvent[]))]
[JsonSerializable(typeof(Explanation))]
[JsonSerializable(typeof(ConfigurationView))]
[JsonSerializable(typeof(ImmutableArray<Trend>))]
[JsonSerializable(typeof(ConnectView))]
[JsonSerializable(typeof(NodeReport))]
[JsonSerializable(typeof(RollingView))]
[JsonSerializable(typeof(Refusal))]
public sealed partial class ViewJson : JsonSerializerContext;

/// <summary>
/// Operators' requests as JSON: <c>{"verb": "switchover", "seenEpoch": 7, "to": "…"}</c>. Unknown properties are refused, because it would
/// be dangerous to carry out only a part of a request.
/// </summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    AllowOutOfOrderMetadataProperties = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(OperatorRequest))]
public sealed partial class OperatorJson : JsonSerializerContext;

/// <summary>An enum as a camelCase word: <c>noQuorum</c>. Numbers are refused.</summary>
public sealed class CamelCaseEnum<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.CamelCase, allowIntegerValues: false)
    where T : struct, Enum;
