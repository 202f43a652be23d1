using System.Text.Json.Serialization;

namespace MySqlHa.Backups;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(LogHead))]
[JsonSerializable(typeof(BaseCopy))]
[JsonSerializable(typeof(ProofRecord))]
[JsonSerializable(typeof(Model.PrimaryTerm))]
[JsonSerializable(typeof(ClusterNote))]
[JsonSerializable(typeof(KeptNote))]
internal sealed partial class BackupJson : JsonSerializerContext;
