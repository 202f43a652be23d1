using System.Security.Cryptography;
using System.Text;

namespace MySqlHa.Packets;

#pragma warning disable CA5350 // mysql_native_password is defined with SHA-1

/// <summary>What MySQL's authentication plugins send for a password.</summary>
public static class PasswordProof
{
    public static ReadOnlySpan<byte> NativePlugin => "mysql_native_password"u8;

    /// <summary>Null: no plugin has this name.</summary>
    public static byte[]? Of(ReadOnlySpan<byte> name, ReadOnlySpan<byte> nonce, byte[] password) => Encoding.ASCII.GetString(name) switch
    {
        "sha256_password" or "mysql_clear_password" => [.. password, 0],
        "caching_sha2_password" or "mysql_native_password" when password.Length == 0 => [],
        "caching_sha2_password" =>
            Mix(SHA256.HashData(password), SHA256.HashData([.. SHA256.HashData(SHA256.HashData(password)), .. nonce])),
        "mysql_native_password" => Native(nonce, SHA1.HashData(password)),
        _ => null,
    };

    /// <param name="secret">The SHA-1 of the password.</param>
    public static byte[] Native(ReadOnlySpan<byte> nonce, byte[] secret) =>
        Mix(secret, SHA1.HashData([.. nonce, .. SHA1.HashData(secret)]));

    /// <summary>The secret behind a proof, as a server finds it with an account's hash. Null: the proof is wrong.</summary>
    public static byte[]? NativeSecret(byte[] hash, byte[] nonce, byte[] proof)
    {
        var secret = Mix(proof, SHA1.HashData([.. nonce, .. hash]));
        return CryptographicOperations.FixedTimeEquals(SHA1.HashData(secret), hash) ? secret : null;
    }

    private static byte[] Mix(byte[] one, byte[] other) => [.. one.Zip(other, (a, b) => (byte)(a ^ b))];
}

/// <param name="IsNativeSecret">It is only the SHA-1 of the password, which is enough for mysql_native_password.</param>
public readonly record struct Credential(byte[] Password, bool IsNativeSecret = false);
