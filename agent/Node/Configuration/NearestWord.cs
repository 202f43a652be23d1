using F23.StringSimilarity;

namespace MySqlHa.Configuration;

/// <summary>Finds the known word that somebody probably meant.</summary>
public static class NearestWord
{
    private static readonly Levenshtein Letters = new();

    /// <summary>Null: no word is similar enough. A third of the letters may differ, and always at least one.</summary>
    public static string? Of(string written, IEnumerable<string> known)
    {
        var word = written.Replace('_', '-').ToLowerInvariant();
        var best = known.Select(k => (Word: k, Distance: Letters.Distance(word, k))).OrderBy(c => c.Distance).FirstOrDefault();
        return best.Word is not null && best.Distance <= Math.Max(1, best.Word.Length / 3) ? best.Word : null;
    }
}
