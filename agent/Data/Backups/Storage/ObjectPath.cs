namespace MySqlHa.Backups;

/// <summary>The parts of an object's name, between its slashes.</summary>
internal static class ObjectPath
{
    /// <summary>
    /// Whether the text has only letters, digits, '-', '.' and '_', and does not begin with a dot. That excludes '..' and hidden files.
    /// </summary>
    public static bool IsPart(string text) =>
        text.Length > 0
        && text[0] != '.'
        && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_');
}
