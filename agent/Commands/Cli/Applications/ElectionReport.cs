using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Administration;

namespace MySqlHa.Cli;

/// <summary>The output of <c>mysqlha election status --json</c>.</summary>
internal sealed record ElectionReport(IReadOnlyList<ServiceLease> Services);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true)]
[JsonSerializable(typeof(ElectionReport))]
[JsonSerializable(typeof(ForcedLeader))]
internal sealed partial class ElectionJson : JsonSerializerContext;
