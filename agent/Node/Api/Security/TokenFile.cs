using System.Collections.Immutable;
using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// The token file: one token per line, like <c>anna admin sha256:…</c>, as printed by <c>mysqlha token new</c>; <c>#</c> begins a comment.
/// It contains no secrets, but error messages never quote an invalid line, because somebody may have put a token there.
/// </summary>
internal static partial class TokenFile
{
    private const int MaxTokens = 1000;
    private const string Form = "NAME ROLE sha256:DIGEST, as 'mysqlha token new' prints it";

    /// <summary>Throws <see cref="FormatException"/> with one sentence that names the line.</summary>
    public static ImmutableArray<TokenEntry> Parse(string text)
    {
        var entries = new Dictionary<string, TokenEntry>(StringComparer.Ordinal);
        var lines = text.ReplaceLineEndings("\n").Split('\n');
        for (var i = 0; i < lines.Length; i++)
        {
            var line = lines[i].Split('#')[0].Trim();
            if (line.Length == 0)
            {
                continue;
            }

            var number = i + 1;
            var entry = EntryOf(line, number);
            if (entries.Count == MaxTokens)
            {
                throw new FormatException($"line {number} is one too many; allowed: {MaxTokens} tokens");
            }

            if (entries.ContainsKey(entry.Name))
            {
                throw new FormatException(
                    $"line {number}: the name '{entry.Name}' appears twice; "
                    + "allowed: a unique name for each token");
            }

            entries.Add(entry.Name, entry);
        }

        return [.. entries.Values];
    }

    private static TokenEntry EntryOf(string line, int number)
    {
        if (Line().Match(line) is not { Success: true } found)
        {
            throw new FormatException($"line {number} is not a token entry; allowed: {Form}");
        }

        var name = found.Groups[1].Value;
        if (!TokenText.IsName(name))
        {
            throw new FormatException(
                $"line {number}: the name is not allowed; allowed: {TokenText.Names}");
        }

        var role = found.Groups[2].Value;
        if (role is not (Caller.Admin or Caller.Reader or Caller.Proxy))
        {
            throw new FormatException(
                $"line {number}: the role is not allowed; allowed: admin, read or proxy");
        }

        return new TokenEntry(name, role, Convert.FromHexString(found.Groups[3].Value));
    }

    [GeneratedRegex(@"\A(\S{1,64})[ \t]+(\S{1,16})[ \t]+sha256:([0-9a-fA-F]{64})\z")]
    private static partial Regex Line();
}
