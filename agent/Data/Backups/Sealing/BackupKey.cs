using System.Security.Cryptography;

namespace MySqlHa.Backups;

/// <summary>Encrypts and decrypts backups. Anyone with the key can read them. Without it they are unreadable.</summary>
public sealed class BackupKey
{
    public const int Length = 32;
    public const int IdLength = 8;

    public BackupKey(ReadOnlySpan<byte> secret)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(secret.Length, Length);
        Secret = secret.ToArray();
        IdBytes = SHA256.HashData([.. "mysqlha backup key id"u8, .. secret])[..IdLength];
    }

    /// <summary>
    /// Identifies the key without revealing anything about it. Every object that is encrypted with the key contains this id.
    /// </summary>
    public string Id => Convert.ToHexStringLower(IdBytes);

    internal byte[] IdBytes { get; }

    internal byte[] Secret { get; }

    public static BackupKey Make() => new(RandomNumberGenerator.GetBytes(Length));
}
