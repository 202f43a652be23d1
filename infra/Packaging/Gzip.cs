using System.IO.Compression;

namespace MySqlHa.Packaging;

/// <summary>Reproducible gzip, without a timestamp or operating system id.</summary>
internal static class Gzip
{
    public static byte[] Of(ReadOnlySpan<byte> content)
    {
        using var packed = new MemoryStream();
        using (var zip = new GZipStream(packed, CompressionLevel.SmallestSize, leaveOpen: true))
        {
            zip.Write(content);
        }

        var bytes = packed.ToArray();
        const int operatingSystem = 9, unknown = 255;
        bytes[operatingSystem] = unknown;
        return bytes;
    }
}
