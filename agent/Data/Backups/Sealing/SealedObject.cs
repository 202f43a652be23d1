using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace MySqlHa.Backups;

/// <summary>
/// The encrypted format of every object: 'MHB1', the key's id, a salt of 32 random bytes, then the content in chunks of 1 MiB, each
/// encrypted with AES-256-GCM. This is the STREAM construction: each object has its own derived key, and a chunk's nonce contains its
/// number and whether it is the last one, so chunks cannot be cut off, repeated or moved. The object's full name is authenticated with
/// them, so a renamed object cannot be decrypted.
/// </summary>
internal static class SealedObject
{
    private const int ChunkLength = 1 << 20;
    private const int TagLength = 16;
    private const int SaltLength = 32;
    private const int HeadLength = 4 + BackupKey.IdLength + SaltLength;

    private static ReadOnlySpan<byte> Magic => "MHB1"u8;

    public static byte[] Seal(BackupKeys keys, string name, ReadOnlySpan<byte> content) =>
        Seal(keys.First, name, content, RandomNumberGenerator.GetBytes(SaltLength));

    /// <summary>The length of an object with this many bytes of content.</summary>
    public static int LengthOf(int content) =>
        HeadLength + content + (ChunksOf(content) * TagLength);

    /// <summary>Writes the object to <paramref name="all"/>, which has its <see cref="LengthOf">length</see>.</summary>
    public static void Seal(
        BackupKeys keys, string name, ReadOnlySpan<byte> content, Span<byte> all) =>
        Seal(keys.First, name, content, RandomNumberGenerator.GetBytes(SaltLength), all);

    internal static byte[] Seal(
        BackupKey key, string name, ReadOnlySpan<byte> content, ReadOnlySpan<byte> salt)
    {
        var all = new byte[LengthOf(content.Length)];
        Seal(key, name, content, salt, all);
        return all;
    }

    private static int ChunksOf(int content) =>
        Math.Max(1, (content + ChunkLength - 1) / ChunkLength);

    private static void Seal(
        BackupKey key,
        string name,
        ReadOnlySpan<byte> content,
        ReadOnlySpan<byte> salt,
        Span<byte> all)
    {
        var chunks = ChunksOf(content.Length);
        Magic.CopyTo(all);
        key.IdBytes.CopyTo(all[Magic.Length..]);
        salt.CopyTo(all[(Magic.Length + BackupKey.IdLength)..]);
        var bound = AssociatedData(all, name);
        using var cipher = new AesGcm(KeyOf(key, salt), TagLength);
        Span<byte> nonce = stackalloc byte[12];
        var to = all[HeadLength..];
        for (var i = 0; i < chunks; i++)
        {
            var part = content[(i * ChunkLength)..Math.Min(content.Length, (i + 1) * ChunkLength)];
            WriteNonce(nonce, i, last: i == chunks - 1);
            cipher.Encrypt(nonce, part, to[..part.Length], to.Slice(part.Length, TagLength), bound);
            to = to[(part.Length + TagLength)..];
        }
    }

    /// <summary>Throws <see cref="BackupDamagedException"/>.</summary>
    public static byte[] Open(BackupKeys keys, string name, ReadOnlySpan<byte> all)
    {
        var copy = all.ToArray();
        return copy[..OpenInPlace(keys, name, copy)];
    }

    /// <summary>The same, but the content replaces the beginning of the object. Returns its length.</summary>
    public static int OpenInPlace(BackupKeys keys, string name, Span<byte> all)
    {
        if (all.Length < HeadLength + TagLength || !all.StartsWith(Magic))
        {
            var fault = all.StartsWith(Magic)
                ? $"it has only {all.Length} bytes"
                : $"its {all.Length} bytes do not begin with 'MHB1'";
            throw new BackupDamagedException(
                name, $"is not a backup object, or is truncated: {fault}");
        }

        var id = all.Slice(Magic.Length, BackupKey.IdLength);
        var key = keys.Find(id) ?? throw new BackupDamagedException(
            name,
            $"is sealed with the backup key {Convert.ToHexStringLower(id)}, which is not in the"
            + $" key file; the file has {string.Join(", ", keys.All.Select(k => k.Id))}");
        var salt = all.Slice(Magic.Length + BackupKey.IdLength, SaltLength);
        var bound = AssociatedData(all, name);
        var left = all[HeadLength..];
        var chunks = (left.Length + ChunkLength + TagLength - 1) / (ChunkLength + TagLength);
        var opened = 0;
        using var cipher = new AesGcm(KeyOf(key, salt), TagLength);
        Span<byte> nonce = stackalloc byte[12];
        try
        {
            for (var i = 0; i < chunks; i++)
            {
                var length = Math.Min(left.Length, ChunkLength + TagLength) - TagLength;
                WriteNonce(nonce, i, last: i == chunks - 1);
                var chunk = left[..length];
                cipher.Decrypt(nonce, chunk, left.Slice(length, TagLength), chunk, bound);
                chunk.CopyTo(all[opened..]);
                left = left[(length + TagLength)..];
                opened += length;
            }
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new BackupDamagedException(
                name,
                "failed its integrity check: damaged, truncated, forged or renamed"
                + $" (the chunk at byte {all.Length - left.Length} of {all.Length})");
        }

        return opened;
    }

    private static byte[] KeyOf(BackupKey key, ReadOnlySpan<byte> salt)
    {
        var own = new byte[BackupKey.Length];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, key.Secret, own, salt, "mysqlha backup object"u8);
        return own;
    }

    /// <summary>Returns the associated data of each chunk: the head and the object's name.</summary>
    private static byte[] AssociatedData(ReadOnlySpan<byte> all, string name) =>
        [.. all[..HeadLength], .. Encoding.UTF8.GetBytes(name)];

    private static void WriteNonce(Span<byte> nonce, int chunk, bool last)
    {
        nonce.Clear();
        BinaryPrimitives.WriteInt64BigEndian(nonce, chunk);
        nonce[11] = last ? (byte)1 : (byte)0;
    }
}
