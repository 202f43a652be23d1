using System.Text.Json;

namespace MySqlHa.Backups;

/// <summary>Writes the manifests of base copies, and deletes copies.</summary>
internal static class CopyManifests
{
    /// <summary>Whether the copy has a manifest, even one that cannot be read.</summary>
    public static async Task<bool> ExistsAsync(
        BackupVault vault, string copyId, CancellationToken cancellation) =>
        await vault.FindAsync([ObjectNames.Manifest(copyId)], cancellation) is [_];

    /// <summary>Deletes a copy. The manifest is deleted first, so that there is never a manifest without its parts.</summary>
    public static async Task DeleteAsync(
        BackupVault vault, string copyId, CancellationToken cancellation)
    {
        await vault.DeleteAsync(ObjectNames.Manifest(copyId), cancellation);
        var parts = vault.ListAsync($"{ObjectNames.Copies}{copyId}/", "", cancellation);
        _ = await vault.DeleteAsync(parts, cancellation);
    }

    /// <summary>Writes the manifest, after all parts of the copy were written.</summary>
    internal static async Task WriteAsync(
        BackupVault vault, string copyId, BaseCopy copy, CancellationToken cancellation)
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(copy, BackupJson.Default.BaseCopy);
        var name = ObjectNames.Manifest(copyId);
        _ = Parse(content, name);
        await StorageRetry.RunAsync(now => vault.WriteAsync(name, content, now), cancellation);
    }

    /// <summary>
    /// Throws <see cref="BackupDamagedException"/> if the manifest is invalid, also if a file would be outside the data directory.
    /// </summary>
    internal static BaseCopy Parse(ReadOnlySpan<byte> content, string name)
    {
        try
        {
            var copy = JsonSerializer.Deserialize(content, BackupJson.Default.BaseCopy)
                ?? throw new BackupDamagedException(name, "is empty");
            _ = CopyLayout.Of(copy, name);
            return copy;
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            throw new BackupDamagedException(
                name, $"is not a manifest of a base copy: {e.Message}");
        }
    }
}
