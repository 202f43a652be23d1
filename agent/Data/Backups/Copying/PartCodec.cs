using System.IO.Compression;
using System.Security.Cryptography;
using ZstdSharp;

namespace MySqlHa.Backups;

/// <summary>
/// Compresses parts with Zstandard, decompresses them as <see cref="BaseCopy.Format"/> says, and computes the SHA-256 of the uncompressed
/// bytes. Zstandard decompresses at least twice as fast as Brotli, and that limits a restore.
/// </summary>
internal static class PartCodec
{
    private const int Level = 1;

    public static int MaxPacked(int length) => Compressor.GetCompressBound(length);

    /// <summary>Compresses the bytes to <paramref name="into"/>, and returns the compressed length.</summary>
    public static int Pack(ReadOnlySpan<byte> plain, Span<byte> into)
    {
        using var compressor = new Compressor(Level);
        return compressor.Wrap(plain, into);
    }

    /// <summary>Returns false if this is not a compressed part, or if it does not have the length of <paramref name="into"/>.</summary>
    public static bool TryUnpack(int format, ReadOnlySpan<byte> packed, Span<byte> into)
    {
        if (format == BaseCopy.WithBrotli)
        {
            var isUnpacked = BrotliDecoder.TryDecompress(packed, into, out var length);
            return isUnpacked && length == into.Length;
        }

        try
        {
            using var decompressor = new Decompressor();
            return decompressor.Unwrap(packed, into) == into.Length;
        }
        catch (ZstdException)
        {
            return false;
        }
    }

    public static string Hash(ReadOnlySpan<byte> plain) =>
        Convert.ToHexStringLower(SHA256.HashData(plain));
}
