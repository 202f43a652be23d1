using System.Text.Json;
using System.Text.Json.Serialization;

namespace MySqlHa.Installation;

/// <summary>The result of an installation. Scripts rely on it, so properties are added but never changed.</summary>
/// <param name="Outcome">done, unchanged (all was there), possible (a dry run), refused (nothing was changed) or failed.</param>
/// <param name="Cluster">The cluster's name, such as mysql.default.</param>
/// <param name="Leader">The name of the leader's machine; null: not known.</param>
/// <param name="Problems">One sentence each.</param>
public sealed record InstallReport(
    string Outcome, string Cluster, string? Leader, IReadOnlyList<InstalledHost> Hosts, IReadOnlyList<string> Problems)
{
    public const string Done = "done", Unchanged = "unchanged", Possible = "possible", Refused = "refused", Failed = "failed";

    public string ToJson() => JsonSerializer.Serialize(this, InstallJson.Default.InstallReport);
}

/// <summary>One machine of an <see cref="InstallReport"/>.</summary>
/// <param name="Host">The machine as it was named on the command line.</param>
/// <param name="Changes">What was changed, or has to be: mysql, agent, ring-key, configuration, start.</param>
public sealed record InstalledHost(string Host, string Name, string? Address, IReadOnlyList<string> Changes);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true)]
[JsonSerializable(typeof(InstallReport))]
internal sealed partial class InstallJson : JsonSerializerContext;
