using System.IO.Compression;
using System.Text.Json;
using MySqlHa.Backups;

namespace MySqlHa.Auditing;

/// <summary>The content of an <see cref="AuditObject"/>: a JSON array of batches in their order, compressed with gzip.</summary>
internal static class AuditFormat
{
    public static byte[] Write(List<AuditBatch> batches)
    {
        using var bytes = new MemoryStream();
        using (var packing = new GZipStream(bytes, CompressionLevel.Optimal, leaveOpen: true))
        {
            JsonSerializer.Serialize(packing, batches, AuditJson.Default.ListAuditBatch);
        }

        return bytes.ToArray();
    }

    /// <summary>Throws <see cref="BackupDamagedException"/>.</summary>
    public static List<AuditBatch> Read(string name, byte[] content)
    {
        try
        {
            using var unpacking = new GZipStream(new MemoryStream(content), CompressionMode.Decompress);
            return JsonSerializer.Deserialize(unpacking, AuditJson.Default.ListAuditBatch) ?? throw new JsonException();
        }
        catch (Exception e) when (e is JsonException or InvalidDataException)
        {
            throw new BackupDamagedException(name, "has a format that this program does not read: use the version that wrote it");
        }
    }
}
