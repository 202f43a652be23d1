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

    /// <summary>The name up to its last slash, with that slash.</summary>
    public static string FolderOf(string name) => name[..(name.LastIndexOf('/') + 1)];

    /// <summary>A name after which a listing begins with this one, or shortly before it.</summary>
    public static string Before(string name) => name[^1] == '0' ? name[..^1] : name[..^1] + (char)(name[^1] - 1);
}
