using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace MySqlHa.Model;

/// <summary>API tokens as text: their names, and the lines by which nodes recognise tokens without storing them.</summary>
public static partial class TokenText
{
    public const string Names = "1 to 64 letters, digits, '.', '-' and '_', a letter or digit first, and not 'ring'";
    private const string Beginning = "mha_";

    /// <summary>Whether a token may have this name.</summary>
    public static bool IsName(string name) => Name().IsMatch(name) && name != Caller.Ring;

    /// <param name="secret">32 random bytes from the system.</param>
    public static string Of(ReadOnlySpan<byte> secret) => Beginning + Convert.ToHexStringLower(secret);

    /// <summary>The token of the nodes' session proxies. The ring's token cannot be derived from it.</summary>
    public static string OfProxies(string ringToken) => Derived(ringToken, "proxy"u8);

    /// <summary>The ring's token with the role read. The ring's other tokens cannot be derived from it.</summary>
    public static string OfReaders(string ringToken) => Derived(ringToken, "read"u8);

    /// <summary>The line for the token file. The token cannot be derived from it.</summary>
    public static string Line(string name, string role, string token) =>
        $"{name} {role} sha256:{Convert.ToHexStringLower(Digest(token))}";

    /// <summary>SHA-256. A token has 256 random bits, so nothing slower is needed.</summary>
    public static byte[] Digest(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));

    private static string Derived(string ringToken, ReadOnlySpan<byte> role) =>
        Of(HMACSHA256.HashData(Encoding.UTF8.GetBytes(ringToken), role));

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]{0,63}\z")]
    private static partial Regex Name();
}
