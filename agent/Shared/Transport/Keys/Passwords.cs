using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace MySqlHa.Transport;

/// <summary>
/// Derives the passwords of the cluster's own accounts from the cluster's secret, so that every member knows them and none is stored. They
/// do not depend on the ring key, which can be changed without changing any account.
/// </summary>
public static class Passwords
{
    private const int Bytes = 24;

    /// <summary>
    /// Returns 32 characters of <c>A-Z a-z 0-9 - _</c>. The first one is a letter, and there is at least one of each kind, as MySQL's
    /// validate_password requires at MEDIUM. The same secret and purpose always give the same password. One password reveals nothing about
    /// another. Throws <see cref="ArgumentException"/> if the secret has less than 16 bytes, or if the purpose is empty.
    /// </summary>
    public static string Derive(ReadOnlySpan<byte> clusterSecret, string purpose)
    {
        if (clusterSecret.Length < 16)
        {
            throw new ArgumentException($"a cluster secret has at least 16 bytes, not {clusterSecret.Length}", nameof(clusterSecret));
        }

        ArgumentException.ThrowIfNullOrWhiteSpace(purpose);
        Span<byte> bytes = stackalloc byte[Bytes];
        // About half of all candidates are valid, so 1,000 invalid ones in a row are not chance.
        for (var attempt = 0; attempt < 1000; attempt++)
        {
            var info = Encoding.UTF8.GetBytes($"mysqlha password 1\0{purpose}\0{attempt}");
            HKDF.DeriveKey(HashAlgorithmName.SHA256, clusterSecret, bytes, salt: [], info);
            var password = Base64Url.EncodeToString(bytes);
            if (HasEveryKind(password))
            {
                return password;
            }
        }

        throw new CryptographicException("no password came out of the key derivation");
    }

    private static bool HasEveryKind(string password) =>
        char.IsAsciiLetter(password[0])
        && password.Any(char.IsAsciiLetterUpper)
        && password.Any(char.IsAsciiLetterLower)
        && password.Any(char.IsAsciiDigit)
        && password.Any(c => c is '-' or '_');
}
