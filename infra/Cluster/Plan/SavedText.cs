namespace MySqlHa.Infra.Plan;

/// <summary>Normalises text from a file. Windows editors and shells may write byte-order marks, CRLF and UTF-16.</summary>
public static class SavedText
{
    /// <summary>The character that Pulumi substitutes for invalid UTF-8.</summary>
    public const char Lost = '\uFFFD';

    private const char Mark = '\uFEFF';

    /// <summary>Removes the byte-order mark and converts line endings to LF. Clean text is unchanged.</summary>
    public static string Clean(string text)
    {
        // UTF-16 read as UTF-8: an undecodable byte-order mark, then a zero next to each letter.
        var plain = text.Contains('\0', StringComparison.Ordinal) ? text.Replace("\0", "", StringComparison.Ordinal).TrimStart(Lost) : text;
        return plain.TrimStart(Mark).Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
    }
}
