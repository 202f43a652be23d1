namespace MySqlHa.Model;

/// <summary>The names that operators give to base copies.</summary>
public static class CopyNames
{
    public const string Allowed = "up to 64 letters, digits, '-', '.' and '_', with a letter first, like release-42; not latest or now";

    /// <summary>A hundred years.</summary>
    public const int MostDays = 36_600;

    /// <summary>No name can be mistaken for another kind of moment to restore.</summary>
    public static bool IsValid(string text) =>
        text.Length is > 0 and <= 64
        && char.IsAsciiLetter(text[0])
        && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_')
        && text.ToUpperInvariant() is not ("LATEST" or "NOW")
        && !Guid.TryParseExact(text, "D", out _);
}
