using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;

namespace MySqlHa.Backups;

/// <summary>
/// The text format of backup keys: one line for each key, with its id and its secret. The first key encrypts new backups. '#' begins a
/// comment.
/// </summary>
public static partial class BackupKeyText
{
    /// <summary>The beginning of each key's line.</summary>
    public const string Format = "MYSQLHA-BACKUP-KEY-";

    private const string Start = $"{Format}1";

    /// <summary>Returns the keys as text, with their secrets.</summary>
    public static string Of(BackupKeys keys) =>
        string.Concat(keys.All.Select(LineOf));

    /// <summary>Throws <see cref="FormatException"/> with a message that quotes nothing of the text, because it may be secret.</summary>
    public static BackupKeys Parse(string text)
    {
        var keys = ImmutableArray.CreateBuilder<BackupKey>();
        var number = 0;
        foreach (var line in text.TrimStart('\uFEFF').ReplaceLineEndings("\n").Split('\n'))
        {
            number++;
            if (line.Split('#', 2)[0].Trim() is { Length: > 0 } content)
            {
                var key = ParseLine(content, number);
                if (keys.All(k => k.Id != key.Id))
                {
                    keys.Add(key);
                }
            }
        }

        if (keys.Count == 0)
        {
            throw new FormatException($"the file has no key; a key line begins with '{Start}'");
        }

        return new BackupKeys(keys.ToImmutable());
    }

    private static string LineOf(BackupKey key) =>
        $"{Start} {key.Id} {Convert.ToBase64String(key.Secret)}\n";

    private static BackupKey ParseLine(string line, int number)
    {
        var words = Spaces().Split(line);
        if (!words[0].StartsWith(Format, StringComparison.Ordinal))
        {
            throw new FormatException(
                $"line {number} is not a backup key: a key line begins with '{Start}'");
        }

        if (words[0] != Start)
        {
            throw new FormatException(
                $"line {number} has a key of another format; this program reads '{Start}'");
        }

        if (words.Length != 3)
        {
            throw new FormatException(
                $"line {number} has {words.Length} words instead of 3: format, id and key");
        }

        var secret = new byte[BackupKey.Length + 3];
        var isSecret = Convert.TryFromBase64String(words[2], secret, out var length)
            && length == BackupKey.Length;
        var key = isSecret ? new BackupKey(secret.AsSpan(0, length)) : null;
        if (key is null || !key.Id.Equals(words[1], StringComparison.OrdinalIgnoreCase))
        {
            throw new FormatException(
                $"the key in line {number} is damaged: it does not belong to the id before it");
        }

        return key;
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
