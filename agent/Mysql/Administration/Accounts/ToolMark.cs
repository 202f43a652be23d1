using System.Text.Json;
using System.Text.Json.Serialization;

namespace MySqlHa.Administration;

/// <summary>The attribute <c>mysqlha</c> of a tool's account.</summary>
internal sealed record ToolMark(string For, string? Schema);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(Dictionary<string, ToolMark>))]
internal sealed partial class ToolJson : JsonSerializerContext;
