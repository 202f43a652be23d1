using System.Collections.Immutable;
using System.Net;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Configuration;

/// <summary>
/// Reads a file of additional names and IP addresses at which clients reach the cluster, such as those of a load balancer or a public
/// address. One per line; <c>#</c> begins a comment.
/// </summary>
public static class ClientNames
{
    public const int Most = 100;
    private const int LongestFile = 64 * 1024;
    private const string Allowed = "a name like db.example.com, or an IP address";

    /// <summary>Throws <see cref="FormatException"/> with one sentence that names file, line and value.</summary>
    public static ImmutableArray<string> Read(string path)
    {
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read);
            var bytes = new byte[LongestFile + 1];
            var length = file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            return length > LongestFile
                ? throw new FormatException($"it is longer than {LongestFile} bytes")
                : Parse(Encoding.UTF8.GetString(bytes, 0, length));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new FormatException($"client-names: {path}: {(e is FormatException ? e.Message : FileTrouble.Of(e))}", e);
        }
    }

    /// <summary>Throws <see cref="FormatException"/> with the number of the line.</summary>
    public static ImmutableArray<string> Parse(string text)
    {
        var names = ImmutableArray.CreateBuilder<string>();
        var lines = text.ReplaceLineEndings("\n").Split('\n');
        for (var i = 0; i < lines.Length; i++)
        {
            if (lines[i].Split('#')[0].Trim() is not { Length: > 0 } name)
            {
                continue;
            }

            if (!IsName(name))
            {
                throw new FormatException($"line {i + 1}: '{PlainText.OneLine(name)}' is not valid; allowed: {Allowed}");
            }

            names.Add(names.Count < Most ? name : throw new FormatException($"line {i + 1} is one too many; allowed: {Most} names"));
        }

        return names.ToImmutable();
    }

    private static bool IsName(string text) => IPAddress.TryParse(text, out _)
        || (text.Length <= 253 && text.All(char.IsAscii) && Uri.CheckHostName(text) == UriHostNameType.Dns);
}
