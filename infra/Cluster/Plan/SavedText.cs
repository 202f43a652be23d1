namespace MySqlHa.Infra.Plan;

/// <summary>A value from <c>pulumi config set KEY &lt; FILE</c>. Pulumi reads the file as UTF-8.</summary>
internal static class SavedText
{
    /// <summary>Removes the byte-order mark, and converts line endings to LF.</summary>
    public static string Clean(string text) => text.TrimStart('\uFEFF').ReplaceLineEndings("\n");

    /// <summary>Pulumi puts U+FFFD in place of invalid bytes, and UTF-16 has a zero beside each letter.</summary>
    public static bool WasUtf8(string text) => !text.ContainsAny('\uFFFD', '\0');
}
