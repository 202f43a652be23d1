using System.IO.Compression;
using System.Text;
using MySqlHa.Model;
using ZstdSharp;

namespace MySqlHa.Importing;

/// <summary>One file of a dump. Its compression and encoding are recognised by its first bytes.</summary>
public sealed record DumpFile(string Name, long Length, Func<Stream> Open)
{
    /// <summary>Web servers sometimes compress a compressed export again.</summary>
    private const int MaxLayers = 2;

    /// <summary>The schema of a file of mydumper or MySQL Shell; null for other files.</summary>
    public string? Schema { get; init; }

    /// <summary>The settings with which the file begins.</summary>
    public DumpSettings Settings { get; init; } = DumpSettings.Default;

    /// <summary>Turns the unpacked content into SQL; null: it is SQL.</summary>
    public Func<Stream, Stream>? ToSql { get; init; }

    public uint? Crc { get; init; }

    public static bool IsUnreadable(Exception e) =>
        e is IOException or UnauthorizedAccessException or InvalidDataException or ZstdException or DecoderFallbackException;

    public static ImportException Unreadable(Place place, Exception e) => new(
        place,
        e is (IOException and not EndOfStreamException) or UnauthorizedAccessException
            ? $"it cannot be read: {FileTrouble.Of(e)}; check the path and its permissions"
            : $"the file is damaged or cut off ({FileTrouble.Of(e)}); copy or make it again");

    /// <summary>Opens the unpacked content. UTF-16 becomes UTF-8; all other bytes stay as they are.</summary>
    public (Stream Text, bool WasUtf16) Unpack(
        Action<int>? counter = null, CancellationToken cancellation = default)
    {
        PeekedStream? stream = null;
        try
        {
            stream = new PeekedStream(Open())
            {
                Counter = counter,
                Crc = Crc,
                Cancellation = cancellation,
            };
            for (var layer = 0; layer <= MaxLayers; layer++)
            {
                switch (stream.Peek())
                {
                    case [0x1f, 0x8b, ..]: // gzip
                        stream = new PeekedStream(
                            new GZipStream(stream, CompressionMode.Decompress));
                        break;
                    case [0x28, 0xb5, 0x2f, 0xfd, ..] or [>= 0x50 and <= 0x5f, 0x2a, 0x4d, 0x18, ..]: // Zstandard, or its skippable frame
                        // .NET's own ZstandardStream takes a frame with a damaged start for the end of the file.
                        stream = new PeekedStream(
                            new DecompressionStream(stream, leaveOpen: false));
                        break;
                    case var _ when ToSql is not null:
                        return (ToSql(stream), false);
                    case var head when Unsupported(head) is { } why:
                        throw new ImportException(new Place(Name), why);
                    case [0xff, 0xfe, ..] or [> 0, 0, > 0, 0, ..]:
                        return (FromUtf16(stream, bigEndian: false), true);
                    case [0xfe, 0xff, ..] or [0, > 0, 0, > 0, ..]:
                        return (FromUtf16(stream, bigEndian: true), true);
                    default:
                        return (stream, false);
                }
            }

            throw new ImportException(
                new Place(Name), $"it is compressed more than {MaxLayers} times; unpack it first");
        }
        catch (Exception e) when (e is ImportException || IsUnreadable(e))
        {
            stream?.Dispose();
            throw e as ImportException ?? Unreadable(new Place(Name), e);
        }
    }

    private static Stream FromUtf16(Stream stream, bool bigEndian) =>
        Encoding.CreateTranscodingStream(
            stream,
            new UnicodeEncoding(bigEndian, byteOrderMark: false, throwOnInvalidBytes: true),
            Encoding.UTF8);

    private static string? Unsupported(ReadOnlySpan<byte> head) => head switch
    {
        [0x50, 0x4b, 3, 4, ..] => "a zip archive cannot be read from a pipe or from another archive; pass it as a file",
        [0x42, 0x5a, 0x68, ..] => "it is compressed with bzip2; unpack it with bunzip2",
        [0xfd, 0x37, 0x7a, 0x58, ..] => "it is compressed with xz; unpack it with unxz",
        { Length: > 262 } when head[257..].StartsWith("ustar"u8) && head[99] == 0 => "it is a tar archive; unpack it, and pass the folder",
        _ when head.IndexOf("-- PostgreSQL database"u8) is >= 0 and < 8 =>
            "it is a dump of PostgreSQL; pass one of MySQL or MariaDB",
        _ => null,
    };
}
