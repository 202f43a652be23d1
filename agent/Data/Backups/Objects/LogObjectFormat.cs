using System.Buffers.Binary;
using System.IO.Compression;
using System.Text.Json;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// The content of a <see cref="LogObject"/>: the length of its head (4 bytes, little-endian), the head as JSON, the events (Brotli).
/// </summary>
internal static class LogObjectFormat
{
    /// <summary>The maximum size of an object's events, in bytes. A larger transaction is divided into several objects.</summary>
    public const int MaxBytes = 16 << 20;

    private const int MaxHeadBytes = 8 << 20;

    public static byte[] Write(LogObject log)
    {
        var head = JsonSerializer.SerializeToUtf8Bytes(log.Head, BackupJson.Default.LogHead);
        Span<byte> length = stackalloc byte[4];
        var mostPacked = BrotliEncoder.GetMaxCompressedLength(log.Events.Length);
        using var all = new MemoryStream(length.Length + head.Length + mostPacked);
        BinaryPrimitives.WriteInt32LittleEndian(length, head.Length);
        all.Write(length);
        all.Write(head);
        using (var packed = new BrotliStream(all, CompressionLevel.Fastest, leaveOpen: true))
        {
            packed.Write(log.Events);
        }

        return all.ToArray();
    }

    /// <param name="name">The object's name, for messages. Throws <see cref="BackupDamagedException"/>.</param>
    /// <param name="content">The bytes that <see cref="Write"/> returned.</param>
    public static LogObject Read(string name, byte[] content)
    {
        var head = ReadHead(name, content, out var events);
        var afterHead = new MemoryStream(content, events, content.Length - events);
        using var packed = new BrotliStream(afterHead, CompressionMode.Decompress);
        using var all = new MemoryStream(content.Length);
        var part = new byte[1 << 16];
        try
        {
            while (packed.Read(part) is > 0 and var count)
            {
                all.Write(part.AsSpan(0, count));
                if (all.Length > 2L * MaxBytes)
                {
                    throw new BackupDamagedException(
                        name, $"exceeds the maximum size of a log object, {2L * MaxBytes} bytes");
                }
            }
        }
        catch (Exception e) when (e is InvalidDataException or InvalidOperationException or IOException)
        {
            var place = $"its events begin at byte {events}, and only {all.Length} bytes came out";
            throw new BackupDamagedException(name, $"cannot be unpacked: {place}");
        }

        return new LogObject(head, all.ToArray());
    }

    /// <summary>Reads only the head, without decompressing the events.</summary>
    public static LogHead ReadHead(string name, byte[] content) => ReadHead(name, content, out _);

    private static LogHead ReadHead(string name, byte[] content, out int events)
    {
        var length = content.Length >= 4 ? BinaryPrimitives.ReadInt32LittleEndian(content) : -1;
        if (length is <= 0 or > MaxHeadBytes || length > content.Length - 4)
        {
            var fault = content.Length < 4
                ? $"it has only {content.Length} bytes"
                : $"it has {content.Length} bytes, and byte 0 announces a header of {length}";
            throw new BackupDamagedException(name, $"is not a log object: {fault}");
        }

        events = 4 + length;
        try
        {
            var json = content.AsSpan(4, length);
            var head = JsonSerializer.Deserialize(json, BackupJson.Default.LogHead);
            if (head is not { Format: 1 })
            {
                throw new BackupDamagedException(
                    name,
                    $"has format {head?.Format}; this program reads format 1:"
                    + " use the version that wrote it");
            }

            return head;
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            var fault = PlainText.OneLine(e.Message);
            throw new BackupDamagedException(name, $"has a header that cannot be read: {fault}");
        }
    }
}
