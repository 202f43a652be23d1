using System.Text.Json.Serialization;

namespace MySqlHa.Supervision;

/// <summary>The JSON files beside a mysqld and its archives. A file with a missing or null required field is rejected.</summary>
[JsonSourceGenerationOptions(WriteIndented = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ArchiveManifest))]
[JsonSerializable(typeof(DataDirectory.Mark))]
[JsonSerializable(typeof(MysqldProcess.ProcessRecord))]
internal sealed partial class SupervisionJson : JsonSerializerContext;
