namespace MySqlHa.Model;

/// <summary>Commands that are printed for a person to copy.</summary>
public static class ShellWords
{
    private const string Plain = "%+,-./:=@_";

    /// <summary>Quotes words so that a POSIX shell reads them unchanged.</summary>
    public static string Of(params string[] words) => string.Join(' ', words.Select(Quoted));

    private static string Quoted(string word) => word.Length > 0 && word.All(c => char.IsAsciiLetterOrDigit(c) || Plain.Contains(c))
        ? word
        : $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
