using MySqlHa.Backups;

namespace MySqlHa.Sandbox;

/// <summary>The values of these keys below <c>backup</c> in agent.yaml. Paths are absolute; null: the default.</summary>
public sealed record BackupAccess(string? Key = null, string? Endpoint = null, string? Region = null, string? Credentials = null)
{
    public S3Options ToS3() => new(Endpoint is null ? null : new Uri(Endpoint), Region, Credentials);
}
