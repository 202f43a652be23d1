using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Cloud;

/// <summary>The file in which the stack tells a machine what to do in AWS.</summary>
/// <param name="Node">The machine's name in CloudWatch.</param>
/// <param name="Data">The agent's data directory, where the data volume is mounted.</param>
/// <param name="State">A folder for what one run tells the next. It may be lost at any time.</param>
/// <param name="Cluster">The cluster's name in CloudWatch; null: nothing is reported.</param>
public sealed record WatchSettings(
    string Region, string Node, string Data, string State, string? Cluster = null, GrowthSettings? Growth = null,
    LoginSettings? Login = null)
{
    public static WatchSettings Read(string path)
    {
        try
        {
            var settings = JsonSerializer.Deserialize(File.ReadAllBytes(path), WatchJson.Default.WatchSettings);
            return settings switch
            {
                null => throw new JsonException("it holds null"),
                { Region: var region } when !IsName(region) => throw new JsonException($"'{region}' is no region"),
                { Data: "" } or { State: "" } => throw new JsonException("'data' and 'state' must name folders"),
                { Growth: { DataGb: < 1 } or { MaxGb: < 1 } or { Scratch.Gb: < 1 } } => throw new JsonException("a size is below 1"),
                _ => settings,
            };
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new WatchException($"'{path}' cannot be used: {PlainText.OneLine(e.Message)}; pass the file that 'pulumi up' wrote");
        }
    }

    private static bool IsName(string text) => text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || c == '-');
}

/// <param name="Volume">The id of the data volume.</param>
/// <param name="DataGb">Its configured size.</param>
public sealed record GrowthSettings(string Volume, int DataGb, int MaxGb, ScratchSettings? Scratch = null);

/// <param name="Gb">Its size for a data volume of the configured size.</param>
public sealed record ScratchSettings(string Volume, string Folder, int Gb);

/// <param name="Secret">The secret's ARN.</param>
/// <param name="Host">The address for applications while this node leads.</param>
public sealed record LoginSettings(string Secret, string Host);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(WatchSettings))]
internal sealed partial class WatchJson : JsonSerializerContext;
