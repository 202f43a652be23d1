using System.Text.Json.Serialization;

namespace MySqlHa.Sandbox;

/// <summary>The JSON format of the settings that a sandbox stores.</summary>
[JsonSerializable(typeof(SandboxSettings))]
internal sealed partial class SandboxJson : JsonSerializerContext;
